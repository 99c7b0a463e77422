package io.raftlog.internal.consumer.delivery;

import io.raftlog.Header;
import io.raftlog.LogRecord;
import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.consumer.failures.Attempts;
import io.raftlog.internal.consumer.failures.BatchLimit;
import io.raftlog.internal.consumer.failures.CallWindow;
import io.raftlog.internal.consumer.failures.LongWait;
import io.raftlog.internal.consumer.keys.WaitingKeys;
import io.raftlog.internal.consumer.writes.HandlerWrites;
import io.raftlog.internal.support.ConsumerProblem;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A consumer's state for one <i>slice</i>: a subset of the log's records, chosen by key, with its
 * own committed offset. A slice is like a Kafka partition, but each consumer group chooses its own
 * slice count. This object lives from the consumer's <i>claim</i>, which makes it the slice's owner
 * and fences the previous owner, until the consumer releases the slice. Used only by the serial
 * tasks of its {@code GroupConsumer}; a {@link Delivery} uses the volatile fields.
 *
 * <p>A slice starts by {@link Writing} its claim, and every other state leads back to {@link Idle}.
 * A slice that the consumer must give up is marked as retired: it finishes its current state,
 * commits, and is released.
 *
 * <p>Only {@code Slice} changes its own state, and it rejects an illegal transition. {@code
 * SliceWork} advances the states. {@code FailureRule} decides what follows a failed call, and
 * {@code Retries} carries that out. {@code Stalls} derives the status from the state, so a problem
 * stays visible for as long as it lasts. {@code ConsumerProblem} writes each problem's text.
 *
 * <p>A waiting slice keeps the records that it has read. It drops them, and reads them again later,
 * only while readers hold more than half of the instance's memory budget.
 *
 * <p>The status reports a problem if writing a claim, an attempt count or a dead letter takes
 * {@code Timings.SLOW_NANOS}, or if an idle slice's read of existing records takes that long. For a
 * delivery, it does so after the handler timeout, or else after {@code Timings.HUNG_NANOS}. A
 * waiting slice reports the failure that caused its wait.
 */
public final class Slice {
  /** What a slice is doing. */
  sealed interface State {}

  /** Waits for records, or for a free handler thread. */
  record Idle() implements State {}

  /** The slice's records are being passed to the handler, or wait for the handler's writes. */
  record Delivering(Delivery delivery) implements State {}

  /** Waits for a backoff, or for the delay of the next record. */
  record Waiting(long untilNanos, boolean isDelay, Runnable then) implements State {}

  /** Waits for a write to the log. The future's value is the step that follows. */
  record Writing(Write what, CompletableFuture<Runnable> then, long sinceNanos) implements State {}

  /** Why a consumer gives a slice up. */
  public enum RetireReason {
    /**
     * The leader has assigned the slice to another consumer, or the group is paused, or the
     * consumer is closing.
     */
    UNASSIGNED,
    /** The lease has expired, so another consumer may have owned the slice meanwhile. */
    LEASE_EXPIRED,
    /** Another claim, a seek or a removal has replaced this owner. */
    FENCED,
    /** A delivery has found that the consumer may no longer call the handler for this slice. */
    LOST,
    /** A claim, a commit or an attempt marker could not be written. */
    WRITE_FAILED,
    /** An OutOfMemoryError may have left the slice's state inconsistent. */
    OUT_OF_MEMORY,
    /** The consumer is about to change the group's slice count. */
    COUNT_CHANGE
  }

  /** The kinds of log writes that a slice makes. */
  enum Write {
    CLAIM,
    MARKER,
    DEAD_LETTER,
    COMMIT
  }

  static final State IDLE = new Idle();

  public final int index;
  final int count;

  /** Whether the slice belongs to the old slice count, which its consumer is about to change. */
  public final boolean hasOldCount;

  public final SliceClaim claim;
  final Attempts attempts;
  final BatchLimit batchLimit;
  final CallWindow window = new CallWindow();
  final LongWait longWait;
  final KeyTurns turns;
  final ReadPace pace = new ReadPace();

  /** The consumer's step in which the slice began to wait for a thread, or the maximum value. */
  long readyStep = Long.MAX_VALUE;

  /** Records that were read and not yet handled. */
  private final ArrayDeque<Chunk> chunks = new ArrayDeque<>();

  private int recordCount;

  private State state = IDLE;

  /** The next offset to read. */
  private long cursor;

  /**
   * Whether the slice has handled a whole chunk since it last discarded its buffered records. Only
   * then may a client increase the size of its reads for this slice.
   */
  private boolean isStreaming;

  /** Whether the next read fetches only one record, because that record may well wait again. */
  private boolean isProbing;

  /**
   * Why the read at the cursor failed. The failure is processed only after all earlier records have
   * been handled.
   */
  private @Nullable Throwable readFailure;

  /**
   * All records of this slice before this offset are handled, except those of its {@link
   * WaitingKeys}. The position goes back when such a key is due.
   */
  private volatile long position;

  /** The offset of the record whose latest failed attempt was made by a previous owner, or -1. */
  volatile long inheritedFailureOffset = -1;

  /** The last offset of the latest call that has ended with withheld writes, or -1. */
  volatile long withheldOffset = -1;

  /** The pending writes of an earlier delivery that the next record waits for, or null. */
  @Nullable HandlerWrites awaitedWrites;

  /** Whether the slice was retired during a delivery that called the handler. */
  boolean wasLostDuringCall;

  /** See {@link io.raftlog.Batch#from}. */
  private volatile long batchFrom;

  /** A warning from the handler that the status does not show yet. */
  public final AtomicReference<@Nullable ConsumerProblem> warning = new AtomicReference<>();

  /**
   * Whether the position should be committed soon. Stays false while the position has advanced only
   * by skipping other slices' records.
   */
  private volatile boolean isCommitDue;

  /** Why the slice is being released, or null. Once it is set, no further record is handled. */
  private volatile @Nullable RetireReason retireReason;

  public Slice(ConsumeCall call, int index, int count) {
    this.index = index;
    this.count = count;
    this.hasOldCount = count != call.options().slices();
    this.claim = new SliceClaim(call, call.group().slice(index, count));
    this.attempts = new Attempts(call);
    this.batchLimit = new BatchLimit(call.handling().maxRecords(), call.options());
    this.longWait = new LongWait(call);
    this.turns = new KeyTurns(call, this);
  }

  State state() {
    return state;
  }

  /**
   * Changes the state. A slice passes through {@link Idle} between any two other states, except
   * that it may interrupt a wait to store an attempt marker.
   *
   * @throws IllegalStateException if the transition is illegal, which is a bug
   */
  void enter(State next) {
    boolean storesWait =
        state instanceof Waiting && next instanceof Writing writing && writing.what == Write.MARKER;
    if (!isIdle() && !(next instanceof Idle) && !storesWait) {
      throw new IllegalStateException(
          "slice %s at offset %s cannot change from %s to %s"
              .formatted(index, position, state, next));
    }
    state = next;
  }

  /** Marks the slice for release. Has no effect on a retired slice. Any thread may call this. */
  public void retire(RetireReason reason) {
    if (retireReason == null) {
      retireReason = reason;
    }
  }

  public boolean isRetired() {
    return retireReason != null;
  }

  @Nullable RetireReason retireReason() {
    return retireReason;
  }

  public long position() {
    return position;
  }

  long batchFrom() {
    return batchFrom;
  }

  long cursor() {
    return cursor;
  }

  boolean isStreaming() {
    return isStreaming;
  }

  boolean isProbing() {
    return isProbing;
  }

  /** Limits the next read to one record. */
  void probe() {
    isProbing = true;
  }

  boolean hasRecords() {
    return !chunks.isEmpty();
  }

  int chunkCount() {
    return chunks.size();
  }

  Chunk firstChunk() {
    return chunks.element();
  }

  LogRecord firstRecord() {
    return firstChunk().get(0);
  }

  int recordCount() {
    return recordCount;
  }

  /**
   * Returns the records of the next delivery: the first chunk, or one batch from several chunks if
   * the first chunk does not fill a batch. The chunks keep their memory until {@link #dropHandled}.
   */
  List<LogRecord> nextRecords() {
    int maxBatch = batchLimit.records();
    List<LogRecord> first = firstChunk().records();
    if (first.size() >= maxBatch || chunks.size() == 1) {
      return first; // a read has the same limit in bytes as a batch
    }
    List<LogRecord> batch = new ArrayList<>();
    long bytes = 0;
    for (Chunk chunk : chunks) {
      for (LogRecord record : chunk.records()) {
        bytes += bytesOf(record);
        if (batch.size() == maxBatch || (bytes > BatchLimit.MAX_BATCH_BYTES && !batch.isEmpty())) {
          return batch;
        }
        batch.add(record);
      }
    }
    return batch;
  }

  static long bytesOf(LogRecord record) {
    ByteBuffer key = record.key();
    long bytes = key == null ? 0 : key.remaining();
    for (Header header : record.headers()) {
      bytes += header.name().getBytes(StandardCharsets.UTF_8).length;
      bytes += header.value().remaining();
    }
    return bytes + record.payload().remaining();
  }

  /** Returns the offset at which the slice continues after its next {@code count} records. */
  long offsetAfter(int count) {
    int rest = count;
    for (Chunk chunk : chunks) {
      if (rest <= chunk.size()) {
        return rest < chunk.size() ? chunk.get(rest).offset() : chunk.nextOffset;
      }
      rest -= chunk.size();
    }
    throw new IllegalArgumentException("the slice has fewer than %s records".formatted(count));
  }

  /**
   * Buffers this slice's part of a read, and moves the cursor to the end of that read.
   *
   * @param release runs when the records are no longer needed; never runs if there are no records
   */
  void received(List<LogRecord> records, long nextOffset, Runnable release) {
    if (!records.isEmpty()) {
      chunks.add(new Chunk(records, nextOffset, release));
      recordCount += records.size();
    }
    cursor = nextOffset;
    isProbing = false;
  }

  void readFailed(Throwable cause) {
    readFailure = cause;
  }

  @Nullable Throwable readFailure() {
    return readFailure;
  }

  /** Advances the position past the records of other slices. No delivery may be running. */
  void skipToNextRecord() {
    Chunk next = chunks.peek();
    position = next == null ? cursor : next.get(0).offset();
  }

  /** Advances past a batch whose call has settled. Called under the delivery's lock. */
  void batchHandled(long lastOffset, long nextOffset) {
    batchFrom = lastOffset + 1;
    // Update batchFrom and the confirmed offset before the position. A concurrent commit reads
    // the position first, and must then see values that are at least as new.
    claim.confirm(batchFrom);
    position = nextOffset;
  }

  /** Asks for the position to be committed soon. Any thread may call this. */
  public void requestCommit() {
    isCommitDue = true;
  }

  boolean isCommitDue() {
    return isCommitDue;
  }

  /** Returns the position to commit, and clears the request for a commit. */
  long beginCommit() {
    // Clear the flag before reading the position. A delivery sets the flag after it advances the
    // position, so a concurrent advance then triggers another commit.
    isCommitDue = false;
    return position;
  }

  /** Drops the buffered records, and continues reading at an offset. No delivery may be running. */
  void restartAt(long offset) {
    while (!chunks.isEmpty()) {
      chunks.remove().release.run();
    }
    recordCount = 0;
    readFailure = null;
    isStreaming = false;
    isProbing = false;
    pace.reset();
    cursor = offset;
    position = offset;
  }

  /** Jumps to an offset, as after a claim or a trim, and starts the next batch there. */
  void moveTo(long offset) {
    restartAt(offset);
    batchFrom = offset;
  }

  /** Advances past a record that was sent to the dead-letter log. */
  void advancePast(long offset) {
    position = offset + 1;
    batchFrom = position;
    dropHandled();
  }

  /**
   * Makes the next record and the later records of its key wait. At the front, the slice keeps its
   * other records, because an outage of thousands of keys would otherwise need a read for each key.
   */
  void park(LogRecord record, long nanos, String reason) {
    boolean isAtFront = record.offset() >= claim.keys.ahead();
    if (claim.keys.park(record, nanos, reason, longWait.lastSeek())) {
      requestCommit();
    }
    if (!isAtFront || claim.keys.isFull()) {
      moveTo(record.offset() + 1);
      return;
    }
    advancePast(record.offset());
    long hash = WaitingKeys.hashOf(record);
    for (Iterator<Chunk> each = chunks.iterator(); each.hasNext(); ) {
      Chunk chunk = each.next();
      recordCount -= chunk.removeUnless(hash, claim.keys::select);
      if (chunk.size() == 0) {
        each.remove();
        chunk.release.run();
      }
    }
  }

  /** Removes the handled records, and returns their number. */
  int dropHandled() {
    int before = recordCount;
    while (hasRecords() && firstRecord().offset() < position) {
      recordCount -= firstChunk().removeBefore(position);
      if (firstChunk().size() == 0) {
        isStreaming = true;
        chunks.remove().release.run();
      }
    }
    return before - recordCount;
  }

  /**
   * Returns the slice index that must be assigned to the consumer for it to keep this slice. That
   * is the slice's own index, except during a change of the slice count, when the consumer assigned
   * slice 0 holds all the old slices.
   */
  public int assignedAs() {
    return hasOldCount ? 0 : index;
  }

  boolean isIdle() {
    return state instanceof Idle;
  }

  /** Whether the slice is handling its records, or would do so if a thread were free. */
  boolean isWorking() {
    return !isRetired() && !(state instanceof Waiting);
  }

  boolean isWriting(Write what) {
    return state instanceof Writing writing && writing.what == what;
  }

  /**
   * Whether the slice accepts records from a read. If it has dropped its records during a wait, it
   * accepts none until the wait ends.
   */
  boolean acceptsRecords() {
    // Do not read ahead for a waiting key, whose next record may be far away, and may wait again.
    return claim.isHeld()
        && !isRetired()
        && readFailure == null
        && !isAtKeyLimit()
        && (chunks.isEmpty() ? isIdle() : position >= claim.keys.ahead());
  }

  /** Whether the slice can do nothing until a key is due, because no further key could wait. */
  boolean isAtKeyLimit() {
    return claim.keys.isFull() && position >= claim.keys.ahead();
  }

  /** Whether another claim, a seek or a removal has replaced this owner. */
  public boolean isFenced() {
    return claim.isHeld()
        && !isWriting(Write.CLAIM)
        && !isWriting(Write.MARKER)
        && claim.isReplaced();
  }

  /** Whether the slice has handled and committed every record of the log. */
  public boolean isQuiescent(long endOffset) {
    return isIdle()
        && acceptsRecords()
        && position >= endOffset
        && !claim.keys.isActive()
        && claim.hasCommitted(position)
        && !isFenced();
  }
}
