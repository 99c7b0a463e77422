package io.raftlog.internal.handles;

import io.raftlog.RaftLogException;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.format.entry.RecordBodies;
import io.raftlog.internal.replica.append.AppendAccumulator;
import io.raftlog.internal.replica.append.AppendCaller;
import io.raftlog.internal.replica.log.ControlOutcome;
import io.raftlog.internal.shared.writes.CallBudget;
import io.raftlog.internal.shared.writes.Writes;
import io.raftlog.internal.support.AppendGate;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The operations that a {@link ProducerHandle} needs from its log. Thread-safe. */
interface ProducerLog {
  /**
   * Appends a control operation, such as a producer registration; see {@link
   * AppendAccumulator#append(ControlRun)}.
   */
  CompletableFuture<ControlOutcome> append(ControlRun run);

  /** Appends records that are within {@link #sizes}; see {@link AppendAccumulator#tryAppend}. */
  @Nullable RaftLogException tryAppend(
      ProducerId producer,
      long registration,
      long firstSequence,
      RecordBodies records,
      AppendCaller caller);

  /** The limits that the log puts on appends. */
  LogBackend.Sizes sizes();

  /** Reports to the log's observers that the producer itself has rejected an append. */
  default void rejected(RuntimeException cause) {}

  /** Returns a random number above 0, which identifies a registration or a claim. */
  long nonce();

  /** Whether this is a client's log, whose producer ids count toward a quota. */
  default boolean isRemote() {
    return false;
  }

  /** The application's writes to the log. */
  Writes writes();

  /**
   * Blocks a closing producer, for a limited time, until it has no undecided append.
   *
   * @param nextDecision returns a future for an undecided append, or null if there is none
   */
  void waitToClose(Supplier<@Nullable CompletableFuture<?>> nextDecision);

  AppendGate gate();

  /** See {@link LogBackend#budget}. */
  CallBudget.OfLog budget();

  /** See {@link LogBackend#heldBytes}. */
  long heldBytes(long bytes);

  /** Returns the queue in which blocking callers wait while too much data is in flight. */
  CapacityWaiters capacityWaiters();

  /** Runs a task that completes futures, on the thread for callbacks. */
  void complete(Runnable task);

  /** Like {@link #complete}, for several tasks that are independent of each other. */
  void completeAll(List<Runnable> tasks);

  /**
   * Runs a retry task for a producer or subscription (the sender) after a backoff, or when the node
   * closes. At most one task per sender is scheduled.
   */
  void sendLater(Object sender, Runnable send);
}
