package io.raftlog.internal.replica.port;

import io.raftlog.NodeId;
import io.raftlog.internal.replica.memory.MemoryBudget;
import io.raftlog.internal.support.Callbacks;
import io.raftlog.spi.Frame;
import io.raftlog.spi.LogStorage;
import io.raftlog.spi.PeerConnection;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * A replica's access to the network, the storage, the clock and the callers.
 *
 * @param send hands a frame to the transport; never blocks
 * @param storage the log's storage, already opened
 * @param callbacks completes users' futures
 * @param blockingReads reads entries that are no longer in memory for the application; rejects a
 *     read when its queue is full or no thread can be started
 * @param catchUpReads like {@code blockingReads}, but for followers; separate, because a follower
 *     that waits behind the application's reads falls further behind
 * @param wallMillis wall clock, milliseconds since 1970
 * @param random for election timeouts and the formation id
 * @param wakeUp makes the loop run a round soon; called from any thread
 * @param connections reports the state of the connections to the other members; called from any
 *     thread
 * @param isLoopStuck whether the event loop has been in one round for seconds; called from any
 *     thread
 * @param memory limits the memory of all replicas of the node together
 * @param readPauses throttles readers that catch up from storage
 * @param prefetches fetches entries ahead of {@code blockingReads}; rejects a task that it cannot
 *     start immediately
 */
public record ReplicaPorts(
    BiConsumer<NodeId, Frame> send,
    LogStorage storage,
    Callbacks callbacks,
    ReadExecutor blockingReads,
    Executor catchUpReads,
    LongSupplier wallMillis,
    RandomGenerator random,
    Runnable wakeUp,
    Supplier<Map<NodeId, PeerConnection>> connections,
    BooleanSupplier isLoopStuck,
    MemoryBudget memory,
    ReadPauses readPauses,
    Executor prefetches) {
  /** Returns a copy of these ports with another storage. */
  public ReplicaPorts with(LogStorage other) {
    return new ReplicaPorts(
        send,
        other,
        callbacks,
        blockingReads,
        catchUpReads,
        wallMillis,
        random,
        wakeUp,
        connections,
        isLoopStuck,
        memory,
        readPauses,
        prefetches);
  }
}
