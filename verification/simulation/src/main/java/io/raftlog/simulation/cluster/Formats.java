package io.raftlog.simulation.cluster;

import io.raftlog.Compression;
import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.EntryLayout;
import io.raftlog.internal.format.message.Envelope;
import io.raftlog.internal.replica.port.FeatureLevels;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.spi.StorageWrite;
import io.raftlog.spi.StoredEntry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides which processes of a run compress their entries, and plays a member whose version has no
 * compression. Owned by the run's thread.
 */
public final class Formats {
  private static final List<Compression> MOSTLY_ON =
      List.of(Compression.AUTO, Compression.AUTO, Compression.ON, Compression.ON, Compression.OFF);

  private final SeededRandom random;
  private final Counters counters;
  private final boolean isOff;

  /**
   * Far less than a real node's. Shorter entries would rarely shrink, and cause pauses of the
   * attempts.
   */
  final int minCompressedBytes;

  private @Nullable NodeId older;
  private long updateNanos;

  Formats(SeededRandom random, Counters counters) {
    this.random = random;
    this.counters = counters;
    this.isOff = random.chance(0.15);
    this.minCompressedBytes = (int) random.between(250, 330);
  }

  /**
   * In some runs, lets a member have an older version until its first start after a random time.
   * The node must stay a member of every log.
   */
  public void maybeKeepOlder(NodeId member, long latestNanos) {
    if (random.chance(0.25)) {
      older = member;
      updateNanos = random.between(0, latestNanos);
    }
  }

  /** The option of a process that starts now. */
  Compression start(NodeId node, long nowNanos) {
    if (node.equals(older) && nowNanos > updateNanos) {
      older = null;
      counters.add("compression.memberUpdated");
    }
    return isOff || node.equals(older) ? Compression.OFF : random.pick(MOSTLY_ON);
  }

  /** A message with the feature level that its sender's version would state. */
  Envelope asSent(Envelope envelope) {
    int level = Math.min(envelope.featureLevel(), FeatureLevels.COMPRESSION - 1);
    return envelope.from().equals(older) ? envelope.with(envelope.message(), level) : envelope;
  }

  void onWrite(StorageWrite write) {
    for (StoredEntry entry : write.entries()) {
      if (EntryLayout.isCompressed(entry.bytes())) {
        counters.add("compression.entriesWritten");
        Violation.unless(
            older == null,
            "OlderMemberGetsPlainEntries",
            () -> "entry " + entry.index() + " is compressed, which " + older + " cannot read");
      }
    }
  }
}
