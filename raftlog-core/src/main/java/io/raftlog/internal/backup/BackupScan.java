package io.raftlog.internal.backup;

import io.raftlog.LogBackup;
import io.raftlog.internal.replica.log.Checkpoint;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.shared.RateLimit;
import java.io.InterruptedIOException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Validates the entries of a backup file as they are read or written, and logs the progress. Owned
 * by one thread.
 */
final class BackupScan {
  private static final Logger LOG = LoggerFactory.getLogger(BackupScan.class);
  private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(5);

  final BackupHeader header;
  final LogReplay replay;
  private final String subject;
  private final RateLimit progress = new RateLimit(PROGRESS_NANOS, System.nanoTime());
  private long committedOffset;
  private long bytes;

  BackupScan(String activity, String file, BackupHeader header) {
    this.header = header;
    this.replay = new LogReplay(header.checkpoint());
    this.subject = "log=" + header.logId() + " file=" + file + " " + activity;
    this.committedOffset = replay.last().endOffset();
    LOG.info("{} started: entries={}", subject, header.lastIndex() - replay.last().index());
  }

  boolean hasNext() {
    return nextIndex() <= header.lastIndex();
  }

  long nextIndex() {
    return replay.last().index() + 1;
  }

  void add(LogEntry entry) throws InterruptedIOException {
    if (Thread.currentThread().isInterrupted()) {
      throw new InterruptedIOException(subject + " was interrupted");
    }
    replay.add(entry);
    bytes += entry.length();
    if (entry.index() <= header.commitIndex()) {
      committedOffset = entry.header().endOffset();
    }
    if (progress.isDue(System.nanoTime())) {
      LOG.info(
          "{} in progress: bytes={} entriesLeft={}",
          subject,
          bytes,
          header.lastIndex() - entry.index());
    }
  }

  LogBackup summary(byte[] checksum) {
    Checkpoint end = replay.finish();
    return new LogBackup(
        header.logId(),
        end.tables().trim().startOffset(),
        committedOffset,
        end.endOffset(),
        replay.lastTerm(),
        end.appliedIndex(),
        Instant.ofEpochMilli(end.timestamp()),
        HexFormat.of().formatHex(checksum));
  }
}
