package io.raftlog.internal.handles.consume.delivery;

import io.raftlog.LogRecord;
import io.raftlog.internal.handles.consume.call.ConsumeCall;
import io.raftlog.internal.support.ConsumerProblem;
import java.util.ArrayDeque;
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
 */
public final class Slice {
  /** What a slice is doing. */
  sealed interface State {}

  /** Waits for records, or for a free handler thread. */
  record Idle() implements State {}

  /** The slice's records are being passed to the handler. */
  record Delivering(Delivery delivery) implements State {}

  /** Waits for a backoff, or for the delay of the next record. */
  record Waiting(long untilNanos, boolean isDelay, Runnable then) implements State {}

  /** Waits for a write to the log. The future's value is the step that follows. */
  record Writing(Write what, CompletableFuture<Runnable> then, long sinceNanos) implements State {}

  /** The kinds of log writes that a slice makes. */
  enum Write {
    CLAIM,
    MARKER,
    DEAD_LETTER,
    COMMIT
  }

  /**
   * The records that one read has returned for this slice.
   *
   * @param nextOffset the offset at which the slice continues after these records
   * @param release returns the chunk's memory to the budget
   */
  record Chunk(List<LogRecord> records, long nextOffset, Runnable release) {}

  static final State IDLE = new Idle();

  public final int index;
  final int count;

  /** Whether the slice belongs to the old slice count, which its consumer is about to change. */
  public final boolean hasOldCount;

  public final SliceClaim claim;
  final Attempts attempts;

  /** Records that were read and not yet handled. A delivery works on the first chunk. */
  final ArrayDeque<Chunk> chunks = new ArrayDeque<>();

  State state = IDLE;

  /** The next offset to read. */
  long cursor;

  /**
   * Whether the slice has handled a whole chunk since it last discarded its buffered records. Only
   * then may a client increase the size of its reads for this slice.
   */
  boolean isStreaming;

  /**
   * Why the read at the cursor failed. The failure is processed only after all earlier records have
   * been handled.
   */
  @Nullable Throwable readFailure;

  /** All records of this slice before this offset are handled. */
  volatile long position;

  /** See {@link io.raftlog.Batch#from}. */
  volatile long batchFrom;

  /** A warning from the handler that the status does not show yet. */
  public final AtomicReference<@Nullable ConsumerProblem> warning = new AtomicReference<>();

  /**
   * Whether the position should be committed soon. Stays false while the position has advanced only
   * by skipping other slices' records.
   */
  public volatile boolean isCommitDue;

  /** Whether the slice is being released. Once true, no further record is handled. */
  public volatile boolean isRetired;

  public Slice(ConsumeCall call, int index, int count) {
    this.index = index;
    this.count = count;
    this.hasOldCount = count != call.options().slices();
    this.claim = new SliceClaim(call, call.group().slice(index, count));
    this.attempts = new Attempts(call);
  }

  /** Drops the buffered records, and continues reading at an offset. No delivery may be running. */
  void restartAt(long offset) {
    while (!chunks.isEmpty()) {
      chunks.remove().release().run();
    }
    readFailure = null;
    isStreaming = false;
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

  /** Removes the handled records from the first chunk. */
  void dropHandled() {
    Chunk first = chunks.element();
    List<LogRecord> rest =
        position >= first.nextOffset
            ? List.of()
            : first.records.stream().dropWhile(record -> record.offset() < position).toList();
    Chunk shorter = new Chunk(rest, first.nextOffset, first.release);
    chunks.remove();
    if (rest.isEmpty()) {
      isStreaming = true;
      first.release.run();
    } else {
      chunks.addFirst(shorter);
    }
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

  boolean isWriting(Write what) {
    return state instanceof Writing writing && writing.what == what;
  }

  /**
   * Whether the slice accepts records from a read. If it has dropped its records during a wait, it
   * accepts none until the wait ends.
   */
  boolean acceptsRecords() {
    return claim.isHeld() && !isRetired && readFailure == null && (isIdle() || !chunks.isEmpty());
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
        && claim.hasCommitted(position)
        && !isFenced();
  }
}
