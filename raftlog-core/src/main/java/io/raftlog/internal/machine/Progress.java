package io.raftlog.internal.machine;

import java.util.concurrent.TimeUnit;

/** Logs how far a long task has come, every 10 s. Owned by the task's thread. */
final class Progress {
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final MachineLog log;
  private final String task;
  private long loggedNanos;

  Progress(MachineLog log, String task) {
    this.log = log;
    this.task = task;
    this.loggedNanos = log.ports.nowNanos();
  }

  void report(Object value) {
    long now = log.ports.nowNanos();
    if (now - loggedNanos >= INTERVAL_NANOS) {
      loggedNanos = now;
      log.info(task + value);
    }
  }
}
