package io.raftlog.internal.node;

import io.raftlog.internal.machine.ReplicatedMachine;
import io.raftlog.internal.machine.RequestHeap;
import io.raftlog.internal.support.Callbacks;
import io.raftlog.internal.support.TaskTimer;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Watches a node's state machines with one timer task, and times out the calls of any state machine
 * that is stuck. Also holds the heap budget that the state machines share for request ids. Any
 * thread may call it.
 */
final class MachineWatch {
  final RequestHeap requests;

  private final TaskTimer timer;
  private final Set<MachineThreads> machines = ConcurrentHashMap.newKeySet();

  /** Guards changes to the set of state machines, and the timer task. */
  private final ReentrantLock lock = new ReentrantLock();

  private Runnable endTask = () -> {};

  MachineWatch(TaskTimer timer, long heapBytes) {
    this.requests = new RequestHeap(heapBytes);
    this.timer = timer;
  }

  void add(MachineThreads machine) {
    lock.lock();
    try {
      if (machines.isEmpty()) {
        endTask = timer.repeat(() -> Callbacks.run(this::watch), ReplicatedMachine.WATCH_NANOS);
      }
      machines.add(machine);
    } finally {
      lock.unlock();
    }
  }

  void remove(MachineThreads machine) {
    lock.lock();
    try {
      if (machines.remove(machine) && machines.isEmpty()) {
        endTask.run();
      }
    } finally {
      lock.unlock();
    }
  }

  private void watch() {
    machines.forEach(threads -> threads.machine().ifPresent(ReplicatedMachine::watch));
  }
}
