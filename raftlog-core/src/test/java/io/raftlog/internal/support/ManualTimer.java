package io.raftlog.internal.support;

import java.util.ArrayList;
import java.util.List;

/** A clock that only the test advances. Each advance runs every repeated task once. */
public final class ManualTimer implements TaskTimer {
  private record Once(Runnable task, long dueNanos) {}

  private final List<Once> scheduled = new ArrayList<>();
  private final List<Runnable> repeated = new ArrayList<>();
  private long nowNanos;

  public void advance(long nanos) {
    nowNanos += nanos;
    List<Once> due = scheduled.stream().filter(once -> once.dueNanos <= nowNanos).toList();
    scheduled.removeAll(due);
    due.forEach(once -> once.task.run());
    List.copyOf(repeated).forEach(Runnable::run);
  }

  public boolean isIdle() {
    return scheduled.isEmpty() && repeated.isEmpty();
  }

  @Override
  public long nowNanos() {
    return nowNanos;
  }

  @Override
  public void execute(Runnable task, long delayNanos) {
    scheduled.add(new Once(task, nowNanos + delayNanos));
  }

  @Override
  public Runnable repeat(Runnable task, long intervalNanos) {
    repeated.add(task);
    return () -> repeated.remove(task);
  }
}
