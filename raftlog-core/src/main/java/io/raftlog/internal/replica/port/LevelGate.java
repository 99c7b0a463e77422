package io.raftlog.internal.replica.port;

import io.raftlog.NodeId;
import io.raftlog.internal.format.message.AppendRequest;
import io.raftlog.internal.format.message.Envelope;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.stream.Stream;

/**
 * Keeps the formats of {@link FeatureLevels#OWN} from a log until the log has used that level, or
 * no member is below it. Changed by the loop thread; any thread may call {@link #waitsFor}.
 *
 * <p>Each message carries its sender's level. An append request instead carries the lowest level of
 * all members, because followers do not hear from each other. The levels are kept only in memory,
 * and a peer that has sent nothing counts as {@link FeatureLevels#LAST_RELEASE}.
 *
 * <p>A leader of the last release assumes a lower level for such a peer, and then rejects a whole
 * batch if one of its runs needs that release's own level. Under that leader the gate holds back
 * that level too, or one such run would block all appends of this node.
 */
public final class LevelGate {
  private final IntSupplier usedLevel;
  private List<NodeId> peers = List.of();
  private volatile List<NodeId> peersBelow = List.of();

  /** Whether the leader accepts only formats below {@link FeatureLevels#LAST_RELEASE}. */
  private volatile boolean isLeaderBelowLastRelease;

  /** Creates the gate of a log whose committed entries need {@code usedLevel}. */
  public LevelGate(IntSupplier usedLevel) {
    this.usedLevel = usedLevel;
  }

  /** Sets the other voters and the learners. */
  public void setPeers(List<NodeId> newPeers) {
    peersBelow = newPeers.stream().filter(peer -> isBelow(peer) || !peers.contains(peer)).toList();
    peers = newPeers;
  }

  /** Records the level in a message from the current or a later term. */
  public void received(Envelope envelope) {
    boolean isBelow = envelope.featureLevel() < FeatureLevels.OWN;
    NodeId from = envelope.from();
    if (envelope.message() instanceof AppendRequest) {
      peersBelow = isBelow ? peers : List.of();
      isLeaderBelowLastRelease = envelope.featureLevel() < FeatureLevels.LAST_RELEASE;
    } else if (isBelow != isBelow(from) && peers.contains(from)) {
      Stream<NodeId> others = peersBelow.stream().filter(peer -> !peer.equals(from));
      peersBelow = (isBelow ? Stream.concat(others, Stream.of(from)) : others).sorted().toList();
    }
  }

  private boolean isBelow(NodeId peer) {
    return peersBelow.contains(peer);
  }

  /** Whether a peer is not known to support a level. */
  public boolean mayLack(NodeId peer, int level) {
    return level > FeatureLevels.LAST_RELEASE && isBelow(peer);
  }

  /** Whether the log may use every level, so that a caller need not compute which it needs. */
  public boolean isOpen() {
    return waitsFor(FeatureLevels.OWN).isEmpty();
  }

  /** The lowest level of all members. */
  public int lowest() {
    return peersBelow.isEmpty() ? FeatureLevels.OWN : FeatureLevels.LAST_RELEASE;
  }

  /** Adds the feature level to an outgoing message. */
  public Envelope stamp(Envelope envelope) {
    if (!(envelope.message() instanceof AppendRequest)) {
      return envelope.with(envelope.message(), FeatureLevels.OWN);
    }
    isLeaderBelowLastRelease = false; // This node is the leader now.
    return envelope.with(envelope.message(), lowest());
  }

  /**
   * Returns the members that keep the log from using a level; empty if the gate is open. A follower
   * cannot tell which members they are, and returns all its peers.
   */
  public List<NodeId> waitsFor(int level) {
    int accepted =
        isLeaderBelowLastRelease
            ? FeatureLevels.ASSUMED_BY_LAST_RELEASE
            : FeatureLevels.LAST_RELEASE;
    return level <= Math.max(accepted, usedLevel.getAsInt()) ? List.of() : peersBelow;
  }
}
