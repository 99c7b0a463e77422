package io.raftlog.lint;

import java.lang.ref.Cleaner;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Timer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SubmissionPublisher;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Examples that {@link HostLint} must report, beside similar code that it must accept. */
@SuppressWarnings("all") // This code is wrong on purpose, and never runs.
final class Violations {
  static final class OwnThread extends Thread {} // forbidden

  void threads(Runnable task, ThreadFactory factory) {
    new Thread(task); // forbidden
    ThreadFactory reference = Thread::new; // forbidden
    Executors.newCachedThreadPool(); // forbidden
    Executors.defaultThreadFactory(); // forbidden
    new ScheduledThreadPoolExecutor(1); // forbidden
    new Timer(); // forbidden
    Cleaner.create(); // forbidden
    new InheritableThreadLocal<String>(); // forbidden
    Executors.newCachedThreadPool(factory);
    new ScheduledThreadPoolExecutor(1, factory);
  }

  void commonPool(Runnable task, CompletionStage<?> stage, Executor executor) {
    CompletableFuture.runAsync(task); // forbidden
    stage.thenRunAsync(task); // forbidden
    stage.toCompletableFuture().defaultExecutor(); // forbidden
    new SubmissionPublisher<String>(); // forbidden
    ForkJoinPool.commonPool(); // forbidden
    new ForkJoinPool(); // forbidden
    ForkJoinTask.adapt(task).fork(); // forbidden
    ForkJoinTask.invokeAll(); // forbidden
    List.of().parallelStream(); // forbidden
    IntStream.empty().parallel(); // forbidden
    Arrays.parallelSort(new int[0]); // forbidden
    stage.thenRunAsync(task, executor);
  }

  void timers(CompletableFuture<String> future, Executor executor) {
    future.orTimeout(1, TimeUnit.SECONDS); // forbidden
    future.completeOnTimeout("", 1, TimeUnit.SECONDS); // forbidden
    CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, executor); // forbidden
  }

  void waits(CompletableFuture<String> future, Future<?> plain) throws Exception {
    plain.get(); // forbidden
    future.get(1, TimeUnit.SECONDS); // forbidden
    Runnable reference = future::join; // forbidden
    Runnable lambda = () -> future.join(); // forbidden
    future.getNow("");
  }

  synchronized void monitors() throws InterruptedException { // forbidden
    synchronized (this) { // forbidden
      wait(); // forbidden
      notify(); // forbidden
      notifyAll(); // forbidden
      TimeUnit.SECONDS.timedWait(this, 1); // forbidden
    }
    Collections.synchronizedList(List.of()); // forbidden
    String text = "synchronized"; // A string or a comment may say synchronized.
  }
}
