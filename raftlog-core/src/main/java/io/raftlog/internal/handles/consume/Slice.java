package io.raftlog.internal.handles.consume;

import io.raftlog.LogRecord;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.handles.port.LogPort;
import io.raftlog.internal.replica.tables.Subscribed;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * One slice, from its claim until its consumer lets it go. Owned by the consumer's serial tasks. A
 * {@link Delivery} uses the volatile fields.
 */
final class Slice {
  /** This slice's records of one read, which has all offsets before {@code nextOffset}. */
  record Chunk(List<LogRecord> records, long nextOffset, Runnable release) {}

  /** What is under way. */
  enum Work {
    NONE,
    CLAIM,
    DELIVERY,
    DEAD_LETTER
  }

  static final long ENDLESS = Long.MAX_VALUE;

  final int index;
  final int count;
  final SubscriptionId id;

  /** The offset at which a slice of an earlier division ends; {@link #ENDLESS} for any other. */
  final long endOffset;

  /** Read and not handled yet. A delivery works on the first. */
  final ArrayDeque<Chunk> chunks = new ArrayDeque<>();

  /** Of the claim; 0 until that is in the log. */
  long generation;

  /** The next offset to read. */
  long cursor;

  long committed;

  Work work = Work.CLAIM;

  @Nullable DeadLetters deadLetters;

  /** All records of this slice before it are done. */
  volatile long position;

  /**
   * Whether the position is committed at once. One that has passed only other slices' records
   * waits.
   */
  volatile boolean isCommitDue;

  volatile boolean isCommitting;

  /** The records of the handler call in progress. */
  volatile List<LogRecord> inHandler = List.of();

  /** No further record is handled. */
  volatile boolean isRetired;

  /** When the present delivery began, or was last seen at another position. */
  long movedNanos;

  private long watchedPosition;

  /** Records before it were in a batch that failed, and are handled one by one. */
  long singlyUntil;

  /** The last offset that could not be passed, how often in a row, and why. */
  long failedOffset = -1;

  long failures;
  String problem = "";

  /** Whether that failure ends by itself, at the latest as a dead letter. */
  boolean isFailureBounded;

  boolean isPaused;
  long resumeNanos;

  Slice(SubscriptionId group, int index, int count, long endOffset) {
    this.index = index;
    this.count = count;
    this.id = group.slice(index, count);
    this.endOffset = endOffset;
  }

  /** The slice whose grant lets a consumer own this one. */
  int grantedAs() {
    return endOffset == ENDLESS ? index : 0;
  }

  /** The slice of a record. Stored positions depend on it, so it never changes. */
  static int of(@Nullable ByteBuffer key, long offset, int slices) {
    if (key == null) {
      return (int) (offset % slices);
    }
    CRC32C crc = new CRC32C();
    crc.update(key);
    // A CRC is linear: without mixing, the keys "a" to "z" reach only 2 of 4 slices.
    return (int) (((crc.getValue() * 0x9E3779B97F4A7C15L) >>> 32) % slices);
  }

  void claimed(long newGeneration, long at) {
    generation = newGeneration;
    committed = at;
    restartAt(at);
  }

  /** Drops what was read. No delivery may be under way. */
  void restartAt(long offset) {
    chunks.forEach(chunk -> chunk.release().run());
    chunks.clear();
    cursor = offset;
    position = offset;
  }

  /** Counts a failure at an offset. */
  void failed(long offset, String why) {
    failures = offset == failedOffset ? failures + 1 : 1;
    failedOffset = offset;
    problem = why;
    isFailureBounded = false;
  }

  boolean isBlocked() {
    return !isRetired && failedOffset >= position;
  }

  void watch(long nowNanos) {
    if (position != watchedPosition) {
      watchedPosition = position;
      movedNanos = nowNanos;
    }
  }

  boolean isAtRest(LogPort log) {
    return work == Work.NONE && takesRecords() && position == committed && !isFenced(log);
  }

  boolean takesRecords() {
    return generation != 0
        && !isRetired
        && !isPaused
        && work != Work.DEAD_LETTER
        && cursor < endOffset;
  }

  /** Whether this node knows of a later claim, a seek or a removal. Any thread. */
  boolean isFenced(LogPort log) {
    Subscribed known = log.positions().get(id);
    return known == null || known.generation() != generation;
  }
}
