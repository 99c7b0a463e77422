package io.raftlog.simulation.mutants;

import java.util.List;

/**
 * Mutants that only a race between threads reveals. The tests in verification/threads must catch
 * them. They are listed here so that every build checks that they still match the sources.
 */
public final class PlantedRaces {
  /** The storage's sources, relative to the internal package of raftlog-core. */
  private static final String ROCKSDB =
      "../../../../../../../raftlog-storage-rocksdb/src/main/java/io/raftlog/rocksdb/";

  public static final List<Mutant> ALL =
      List.of(
          race(
                  "callsDuringFailover",
                  "a producer reads its sequence number before it locks",
                  "two appends get the same sequence number",
                  "handles/ProducerHandle.java",
                  "boolean isFirstToWait;",
                  "boolean isFirstToWait; long sequence = nextSequence;")
              .and(
                  "handles/ProducerHandle.java",
                  "new OutstandingAppend(nextSequence,",
                  "new OutstandingAppend(sequence,"),
          race(
              "callsDuringDeletion",
              "an append checks for a close before it locks",
              "the append is queued after the last drain, and never completes",
              "replica/append/AppendAccumulator.java",
              "boolean isAdded = false;",
              "boolean isAdded = false; RaftLogException closed = this.closed;"),
          race(
              "callsDuringNodeClose",
              "a new consumer checks for a close before it registers",
              "the close misses the consumer, which never ends",
              "consumer/Consumers.java",
              "localConsumers.put(consumer.id(), consumer);\n    RaftLogException cause = closing;",
              "RaftLogException cause = closing; localConsumers.put(consumer.id(), consumer);"),
          race(
              "readsDuringNodeClose",
              "a waiting read checks for a close before it is queued",
              "the read is queued after the last drain, and never completes",
              "replica/read/LogReader.java",
              "queue.add(read);\n      RaftLogException cause = records.closed();",
              "RaftLogException cause = records.closed(); queue.add(read);"),
          race(
              "callsDuringDeletion",
              "a call of Events checks for a close before it locks",
              "the close misses the call, which never completes",
              "events/PendingCalls.java",
              "EventCall<T> call;",
              "EventCall<T> call; RuntimeException closed = this.closed;"),
          race(
                  "callsDuringClientClose",
                  "a client's read checks for a close before it locks",
                  "the read is queued after the close, and never completes",
                  "remote/client/RemoteReads.java",
                  "void call(Call call, CompletableFuture<?> result, Consumer<Reply> then) {",
                  "void call(Call call, CompletableFuture<?> result, Consumer<Reply> then) { if (log.mirror.ended != null) { result.completeExceptionally(log.mirror.ended); return; }")
              .and(
                  "remote/client/LogChannel.java",
                  "mirror.ended != null || call.belongsToHandle ? mirror.ended : link.rejection();",
                  "call.kind == Call.Kind.READ ? null : mirror.ended;"),
          race(
                  "clientCallsDuringDeletion",
                  "a client's append checks for a deletion before it locks",
                  "the append is queued after the log has ended, and never completes",
                  "remote/client/RemoteAppends.java",
                  "// Register the callback before adding the call.",
                  "if (log.mirror.ended != null) { return log.mirror.ended; } //")
              .and(
                  "remote/client/LogChannel.java",
                  "mirror.ended != null || call.belongsToHandle ? mirror.ended : link.rejection();",
                  "call.isInOrder() ? null : mirror.ended;"),
          race(
              "stateMachineCallsDuringClose",
              "a state machine's call checks for a close before it locks",
              "the close misses the call, which never completes",
              "machine/Mailbox.java",
              "lock.lock();\n    try {\n      RaftLogException closed = log.closed();",
              "RaftLogException closed = log.closed(); lock.lock(); try {"),
          race(
              "consumerHandsOverOnClose",
              "a closing consumer does not wait for a running delivery",
              "the slice is released during a handler call, and its record is redelivered",
              "consumer/delivery/SliceWork.java",
              "(slice.isRetired() && !delivery.hasThread())",
              "slice.isRetired()"),
          race(
              "flushCoversEarlierAppends",
              "a flush does not wait for the future of an append",
              "the flush completes before an earlier append",
              "shared/writes/Write.java",
              "return phase == Phase.DECIDED && future.isDone();",
              "return phase == Phase.DECIDED;"),
          race(
              "readersReceiveEveryRecord",
              "a subscription discards the wake-ups that arrive during a delivery",
              "the subscriber receives no further record",
              "subscription/LogSubscription.java",
              "seen = pendingWakeUps.addAndGet(-seen);",
              "seen = 0; pendingWakeUps.set(0);"),
          race(
              "oneConditionalAppendWins",
              "a conditional append sends the current end of the log",
              "an event that is committed during the lookup escapes the version check",
              "events/AppendLoop.java",
              "range.endOffset(),",
              "attempts.log().endOffset(),"),
          race(
              "oneConditionalAppendWins",
              "the key index discards the wake-ups that arrive during a round",
              "a lookup waits until its timeout",
              "events/Indexer.java",
              "if (wakeUps.addAndGet(-seen) > 0) {",
              "if (wakeUps.getAndSet(0) < 0) {"),
          race(
              "gateKeepsOrder",
              "the append gate opens before it sends the waiting appends",
              "a later append overtakes them",
              "support/GatedCalls.java",
              "List<Runnable> after = new ArrayList<>();",
              "List<Runnable> after = new ArrayList<>(); isIdle = true;"),
          race(
              "gateKeepsOrder",
              "the append gate stays open when it queues an append",
              "a later append overtakes the queued append",
              "support/GatedCalls.java",
              "isIdle = queue.isEmpty();",
              "isIdle = true;"),
          race(
              "releasedLeaseHoldsNoMemory",
              "a read lease checks for its release before it joins the budget",
              "the memory of the read is never freed",
              "replica/memory/ReadLease.java",
              "budget = joined;\n    return !isReleased;",
              "boolean wasReleased = isReleased; budget = joined; return !wasReleased;"),
          race(
              "bargingThreadsExcludeEachOther",
              "a barging thread stops waiting after one attempt",
              "two threads run under one lock",
              "shared/BargingLock.java",
              "while (!isLocked)",
              "if (!isLocked)"),
          race(
              "cacheFindsEntryDuringEviction",
              "the cache clears its slots before it publishes their eviction",
              "a reader misses an entry that is still cached",
              "replica/log/TailCache.java",
              "range = new Range(now.slots(), from, now.to());\n      for (long i = now.from(); i < from; i++) {\n        remove(now, i);\n      }",
              "for (long i = now.from(); i < from; i++) { remove(now, i); } range = new Range(now.slots(), from, now.to());"),
          race(
              "takeoverRunsCallbacksOnce",
              "a takeover does not check that the callback is still blocked",
              "the following callbacks run twice",
              "support/threads/CallbackQueue.java",
              "return begun.compareAndSet(begunTasks, TAKEN_OVER);",
              "begun.set(TAKEN_OVER); return true;"),
          race(
              "loopWakesUp",
              "the event loop checks for work before it announces its sleep",
              "a wake-up is lost",
              "node/NodeLoop.java",
              "sleeping = true;",
              "boolean woken = this.woken; sleeping = true;"),
          race(
              "loopWakesUpOnLentThread",
              "the lent thread records a missed round after it tries the lock",
              "a wake-up is lost",
              "node/NodeLoop.java",
              "lentRoundMissed = true;\n    if (turn.hasQueuedThreads() || !turn.tryLock()) {",
              "if (turn.hasQueuedThreads() || !turn.tryLock()) { lentRoundMissed = true;"),
          race(
              "abandonedCallChangesNothing",
              "a handler call is abandoned without the lock",
              "the interrupt reaches the thread after the call has returned",
              "consumer/delivery/Delivery.java",
              "boolean tryAbandon(Running slow, boolean interrupts) {",
              "boolean tryAbandon(Running slow, boolean interrupts) { ReentrantLock lock = new ReentrantLock();"),
          race(
                  "freedCapacityWakesCallers",
                  "a caller registers for capacity after its call is rejected",
                  "a wake-up is lost",
                  "handles/CapacityWaiters.java",
                  "queueHeads.add(thread);",
                  "")
              .and(
                  "handles/CapacityWaiters.java",
                  "LockSupport.parkNanos(",
                  "queueHeads.add(thread); LockSupport.parkNanos("),
          race(
              "freedCapacityWakesCallers",
              "freed capacity trusts the estimated size of the set of waiting callers",
              "a wake-up is lost",
              "handles/CapacityWaiters.java",
              "if (activeQueues.get() == 0) {",
              "if (queueHeads.isEmpty()) {"),
          race(
              "decisionsOnAKeyNeverOverlap",
              "a key's lock is removed after a separate check for other users",
              "a lock is removed while a call uses it",
              "events/KeyTurns.java",
              "queues.remove(turn.key);",
              "lock.unlock(); lock.lock(); queues.remove(turn.key);"),
          race(
              "decisionsOnAKeyNeverOverlap",
              "keys are locked in the caller's order",
              "two calls wait for each other until they time out",
              "events/KeyLocks.java",
              "new TreeSet<>(keys)",
              "keys"),
          race(
              "decisionsOnAKeyNeverOverlap",
              "a call that times out keeps the locks of its first keys",
              "a key stays locked permanently",
              "events/KeyLocks.java",
              "release(used, true);\n      throw e;",
              "HOLDS_LOCKS.remove(); throw e;"),
          race(
              "stoppedWriterLeavesNoWrite",
              "the storage writer stops without its lock",
              "a write is queued behind the stop, and never completes",
              ROCKSDB + "BatchWriter.java",
              "void stop() {",
              "void stop() { ReentrantLock submitLock = new ReentrantLock();"));

  private PlantedRaces() {}

  private static Mutant race(
      String test, String name, String effect, String file, String original, String replacement) {
    return new Mutant(
        name, effect, false, test, List.of(new Mutant.Edit(file, original, replacement)));
  }
}
