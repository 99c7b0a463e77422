package io.raftlog.internal.backup;

import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.MalformedEntryException;
import io.raftlog.internal.format.entry.RunCursor;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.replica.log.Checkpoint;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.replica.tables.Subscribed;
import io.raftlog.internal.replica.trim.HeldLog;
import io.raftlog.spi.StorageException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;

/**
 * The last seek that moved a consumer group, as read from the entries of a running log.
 *
 * @param fromOffset the first retained record that the seek delivers
 * @param toOffset the end of the log at the time of the seek, exclusive
 * @param timestamp when the leader appended the seek
 * @param skipped the offsets that an operator has skipped since
 */
public record LastSeek(long fromOffset, long toOffset, long timestamp, Set<Long> skipped) {
  private static final LastSeek NONE = new LastSeek(0, 0, 0, Set.of());

  /** The most entries that one search reads. */
  private static final int MAX_ENTRIES = 1_000;

  /** Searches backwards: each seek names the index of the previous seek of the log. Blocks. */
  public static LastSeek find(RunningBackup.Source source, String group) throws IOException {
    try (HeldLog log = source.hold()) {
      return find(
          Checkpoint.decode(log.checkpoint()),
          source.repairing(index -> log.peek(index, 1)),
          SubscriptionId.of(group));
    } catch (StorageException | MalformedEntryException e) {
      throw new IOException(
          "cannot read the seeks of log %s: %s".formatted(source.log().id(), e.getMessage()), e);
    }
  }

  private static LastSeek find(Checkpoint now, LogExport.Entries entries, SubscriptionId group)
      throws IOException {
    Subscribed newest = now.tables().positions().get(SubscriptionId.SEEKS);
    long index = newest == null ? 0 : newest.generation();
    Set<Long> skipped = new HashSet<>();
    for (int left = MAX_ENTRIES; left > 0 && index > now.marks().base().index(); left--) {
      LogEntry entry = entries.from(index).get(0);
      for (ControlRun.Seek seek : newestFirst(entry)) {
        index = seek.replaces();
        if (!seek.group().equals(group)) {
          continue;
        }
        switch (seek.mode()) {
          case MOVE -> {
            return new LastSeek(
                Math.max(seek.position(), now.tables().trim().startOffset()),
                entry.header().firstOffset(),
                entry.header().timestamp(),
                skipped);
          }
          case REMOVE -> {
            return NONE;
          }
          case SKIP -> skipped.add(seek.position());
          case SLICE -> {}
        }
      }
    }
    return NONE;
  }

  private static Deque<ControlRun.Seek> newestFirst(LogEntry entry) {
    Deque<ControlRun.Seek> seeks = new ArrayDeque<>();
    for (RunCursor run = entry.checkBody().runs(); run.nextRun(); ) {
      if (run.isControl() && run.control() instanceof ControlRun.Seek seek) {
        seeks.addFirst(seek);
      }
    }
    return seeks;
  }

  /** Whether this seek redelivers a record that failed at the given time. */
  public boolean redelivers(long offset, long failedTimestamp) {
    return failedTimestamp < timestamp
        && offset >= fromOffset
        && offset < toOffset
        && !skipped.contains(offset);
  }
}
