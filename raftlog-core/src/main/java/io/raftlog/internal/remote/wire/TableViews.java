package io.raftlog.internal.remote.wire;

import com.google.protobuf.ByteString;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.KeyChanges;
import io.raftlog.internal.format.entry.KeyProgress;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.remote.proto.GroupSeek;
import io.raftlog.internal.remote.proto.Position;
import io.raftlog.internal.remote.proto.SeekIndexes;
import io.raftlog.internal.replica.tables.GroupSeeks;
import io.raftlog.internal.replica.tables.Subscribed;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Converts the parts of a position table that a member's views copy to a client. Thread-safe. */
public final class TableViews {
  private TableViews() {}

  /**
   * Encodes a subscription.
   *
   * @param known its state, or null if it was removed
   * @param sent its state in the connection's previous view, or null
   */
  public static Position encode(
      SubscriptionId id, @Nullable Subscribed known, @Nullable Subscribed sent) {
    Position.Builder to = Position.newBuilder().setName(encodeName(id));
    if (known == null) {
      return to.build();
    }
    to.setGeneration(known.generation()).setPosition(known.position()).setNonce(known.nonce());
    if (known.confirmed() != ControlRun.UNTRACKED) {
      to.setConfirmed(known.confirmed());
    }
    KeyProgress keys = known.keys();
    if (keys != null && keys.hasManyKeys()) {
      KeyProgress base = sent == null ? null : sent.keys();
      to.setKeyChanges(Messages.share(KeyChanges.between(base, keys).encode()));
    } else if (keys != null) {
      to.setKeys(Messages.share(keys.encode()));
    }
    return to.setStoreId(Objects.toString(known.storeId(), "")).build();
  }

  /**
   * Decodes a subscription's state, or returns null if the subscription was removed.
   *
   * @param received its state in the connection's previous view, or null
   */
  public static @Nullable Subscribed decode(Position position, @Nullable Subscribed received) {
    KeyProgress keys = null;
    if (!position.getKeyChanges().isEmpty()) {
      KeyChanges changes = KeyChanges.decode(position.getKeyChanges().asReadOnlyByteBuffer());
      keys = changes.applyTo(received == null ? null : received.keys());
    } else if (!position.getKeys().isEmpty()) {
      keys = KeyProgress.decode(position.getKeys().asReadOnlyByteBuffer());
    }
    // An earlier slice's mark has generation 0 if a key waits at offset 0.
    if (position.getGeneration() == 0 && keys == null) {
      return null;
    }
    return new Subscribed(
        position.getGeneration(),
        position.getNonce(),
        position.getPosition(),
        position.hasConfirmed() ? position.getConfirmed() : ControlRun.UNTRACKED,
        position.getStoreId().isEmpty() ? null : UUID.fromString(position.getStoreId()),
        keys);
  }

  /** Encodes the name of any subscription, including a slice or an internal subscription. */
  private static ByteString encodeName(SubscriptionId id) {
    ByteBuffer name = ByteBuffer.allocate(id.name().length());
    id.name().put(name);
    return Messages.share(name.array());
  }

  public static SubscriptionId decodeName(ByteString encoded) {
    ByteBuffer name = encoded.asReadOnlyByteBuffer();
    return new SubscriptionId(ProducerId.copyOf(name, name.position(), name.remaining()));
  }

  public static SeekIndexes encodeSeeks(GroupSeeks seeks) {
    SeekIndexes.Builder to =
        SeekIndexes.newBuilder().setLast(seeks.last()).setUnattributed(seeks.unattributed());
    seeks.byGroup().entrySet().stream()
        .sorted(Map.Entry.comparingByKey(Comparator.comparing(SubscriptionId::toString)))
        .forEach(
            each ->
                to.addGroups(
                    GroupSeek.newBuilder()
                        .setName(encodeName(each.getKey()))
                        .setIndex(each.getValue())));
    return to.build();
  }

  public static GroupSeeks decodeSeeks(SeekIndexes seeks) {
    Map<SubscriptionId, Long> byGroup = new HashMap<>();
    seeks
        .getGroupsList()
        .forEach(group -> byGroup.put(decodeName(group.getName()), group.getIndex()));
    return new GroupSeeks(seeks.getLast(), seeks.getUnattributed(), byGroup);
  }
}
