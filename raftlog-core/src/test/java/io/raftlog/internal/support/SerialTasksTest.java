package io.raftlog.internal.support;

import static io.raftlog.internal.support.SerialTasks.MAX_TASKS_PER_THREAD;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class SerialTasksTest {
  private int finished;

  @Test
  void shouldPassALongSeriesOnToAnotherThread() {
    Queue<Runnable> otherThread = new ArrayDeque<>();
    SerialTasks tasks = new SerialTasks(otherThread::add);

    submitSeries(tasks, MAX_TASKS_PER_THREAD + 1);
    tasks.execute(() -> finished++);

    assertThat(finished).isEqualTo(MAX_TASKS_PER_THREAD);
    otherThread.remove().run();
    assertThat(finished).isEqualTo(MAX_TASKS_PER_THREAD + 2);
  }

  @Test
  void shouldContinueIfNoOtherThreadIsFree() {
    submitSeries(new SerialTasks(rest -> false), 3 * MAX_TASKS_PER_THREAD);

    assertThat(finished).isEqualTo(3 * MAX_TASKS_PER_THREAD);
  }

  /** Each task submits the next. */
  private void submitSeries(SerialTasks tasks, int count) {
    tasks.execute(
        () -> {
          finished++;
          if (count > 1) {
            submitSeries(tasks, count - 1);
          }
        });
  }
}
