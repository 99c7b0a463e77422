package io.raftlog.internal.backup;

import io.raftlog.internal.format.entry.MalformedEntryException;
import io.raftlog.internal.replica.log.Checkpoint;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.replica.log.Rewind;
import io.raftlog.spi.StorageException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The part of a stored log that precedes its first entry that is unreadable or does not continue
 * the log.
 *
 * @param header describes that part as if it were the whole log
 * @param omission describes for an operator what is left out, or null if nothing is
 */
record IntactPart(BackupHeader header, @Nullable String omission) {

  /**
   * Reads the log to find its intact part. Throws {@link StorageException} if its first entry
   * cannot be read.
   */
  static IntactPart of(LogCopies log) throws InterruptedIOException {
    BackupHeader whole = log.header();
    Checkpoint stored =
        whole.checkpoint().hasRemaining()
            ? Checkpoint.decode(whole.checkpoint())
            : Checkpoint.empty();
    Rewind rewind = new Rewind(stored);
    LogReplay replay = new LogReplay(whole.checkpoint());
    try {
      while (rewind.last().index() < whole.lastIndex()) {
        if (Thread.currentThread().isInterrupted()) {
          throw new InterruptedIOException(
              "the export of log %s was interrupted".formatted(whole.logId()));
        }
        for (LogEntry entry : log.read(rewind.last().index() + 1, whole.lastIndex())) {
          replay.add(entry);
          rewind.add(entry);
        }
      }
    } catch (StorageException | MalformedEntryException e) {
      if (rewind.last().index() == stored.marks().base().index()) {
        throw e;
      }
      return endingAt(rewind, stored, log, String.valueOf(e.getMessage()));
    }
    return whole.lastIndex() < stored.appliedIndex()
        ? endingAt(rewind, stored, log, "the node had not caught up")
        : new IntactPart(whole, null);
  }

  private static IntactPart endingAt(Rewind rewind, Checkpoint stored, LogCopies log, String why) {
    BackupHeader whole = log.header();
    long lastIndex = rewind.last().index();
    String omission =
        "log %s: the records from offset %s%s are left out, as are the offset commits in that range (%s)"
            .formatted(whole.logId(), rewind.last().endOffset(), upToEnd(log, stored), why);
    ByteBuffer checkpoint = whole.checkpoint();
    if (lastIndex < stored.appliedIndex() && stored.marks().base().index() == 0) {
      // Omit the checkpoint. The log was never trimmed, so the import can rebuild the producer
      // state and committed offsets from the entries.
      checkpoint = ByteBuffer.allocate(0);
    } else if (lastIndex < stored.appliedIndex()) {
      checkpoint = rewind.checkpoint().encode();
      omission +=
          ". The log loses its producers' deduplication state, and committed offsets may be higher than they were at that point";
      omission += rewind.losesState() ? ". Its state machine has no snapshot left" : "";
    }
    long commitIndex = Math.min(whole.commitIndex(), lastIndex);
    return new IntactPart(
        new BackupHeader(whole.logId(), commitIndex, lastIndex, checkpoint), omission);
  }

  private static String upToEnd(LogCopies log, Checkpoint stored) {
    long lastIndex = log.header().lastIndex();
    try {
      long end = log.read(lastIndex, lastIndex).get(0).header().endOffset();
      return " to the end at " + Math.max(end, stored.endOffset());
    } catch (StorageException | MalformedEntryException e) {
      return " on";
    }
  }
}
