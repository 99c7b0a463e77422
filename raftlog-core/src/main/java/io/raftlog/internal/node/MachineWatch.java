package io.raftlog.internal.node;

import io.raftlog.internal.machine.ReplicatedMachine;
import io.raftlog.internal.machine.RequestRoom;
import io.raftlog.internal.port.Callbacks;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Watches a node's state machines with one task of its timer, while there are any. It ends the
 * calls of stuck machines, and shares the heap among their request ids. Any thread.
 */
final class MachineWatch {
  /** The request ids of all machines with default limits take at most a quarter of the heap. */
  private static final int REQUEST_PARTS = 4;

  private final NodeTimer timer;
  private final Set<MachineThreads> machines = ConcurrentHashMap.newKeySet();

  /** Held for each change of the machines, and guards the task. */
  private final ReentrantLock lock = new ReentrantLock();

  private Runnable endTask = () -> {};

  MachineWatch(NodeTimer timer) {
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
    List<RequestRoom> rooms = new ArrayList<>();
    for (MachineThreads threads : machines) {
      ReplicatedMachine<?> machine = threads.machine().orElse(null);
      if (machine != null) {
        machine.watch();
        if (machine.requests().needsShare()) {
          rooms.add(machine.requests());
        }
      }
    }
    long heapBytes = Runtime.getRuntime().maxMemory() / REQUEST_PARTS;
    rooms.forEach(room -> room.setShare(heapBytes / rooms.size()));
  }
}
