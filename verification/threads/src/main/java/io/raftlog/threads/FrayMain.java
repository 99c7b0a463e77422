package io.raftlog.threads;

import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import kotlin.Unit;
import org.jspecify.annotations.Nullable;
import org.pastalab.fray.core.TestRunner;
import org.pastalab.fray.core.command.Configuration;
import org.pastalab.fray.core.command.ExecutionInfo;
import org.pastalab.fray.core.command.LambdaExecutor;
import org.pastalab.fray.core.command.NetworkDelegateType;
import org.pastalab.fray.core.command.SystemTimeDelegateType;
import org.pastalab.fray.core.randomness.ControlledRandomProvider;
import org.pastalab.fray.rmi.TestStatusObserver;

/**
 * Runs the schedules of one test on the instrumented JDK, until one fails. {@link TestProcess}
 * starts this program and reads its output.
 */
final class FrayMain {
  /** Begins the line that announces a schedule. The seed follows. */
  static final String SEED = "seed ";

  /** Begins the line that reports a failure. */
  static final String FAILURE = "failure: ";

  /** The virtual time of one step. The clock also jumps forward when all threads are waiting. */
  private static final long STEP_NANOS = 10_000;

  /** Fails a schedule in which a thread spins forever. */
  private static final int MAX_STEPS = 5_000_000;

  private static final PrintStream OUT = System.out;

  private FrayMain() {}

  /** The arguments are the test, the first seed, and the limits in schedules and in seconds. */
  public static void main(String[] args) throws ReflectiveOperationException {
    SeededJdk.install();
    ThreadTest test = ThreadTest.named(args[0]);
    long firstSeed = Long.parseLong(args[1]);
    long schedules = Long.parseLong(args[2]);
    // Hides Fray's progress display, which clears the terminal.
    System.setOut(new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));
    // The first schedule of a JVM takes extra steps to fill the JDK's caches, so it is always seed
    // 0.
    runSchedule(test, 0);
    long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.parseLong(args[3]));
    for (long i = 0; i < schedules && System.nanoTime() - endNanos < 0; i++) {
      runSchedule(test, firstSeed + i);
    }
    System.exit(0);
  }

  private static void runSchedule(ThreadTest test, long seed) throws ReflectiveOperationException {
    OUT.println(SEED + seed);
    HoldingScheduler scheduler = new HoldingScheduler(seed);
    Configuration config =
        new Configuration(
            new ExecutionInfo(new LambdaExecutor(() -> call(test)), false, false, MAX_STEPS),
            Path.of(System.getProperty("java.io.tmpdir"), "fray"),
            /* iter= */ 1,
            /* timeout= */ Integer.MAX_VALUE / 1_000,
            scheduler,
            new ControlledRandomProvider(),
            /* fullSchedule= */ false,
            /* exploreMode= */ false,
            /* noExitWhenBugFound= */ true,
            /* isReplay= */ false,
            /* noFray= */ false,
            /* dummyRun= */ false,
            NetworkDelegateType.NONE,
            SystemTimeDelegateType.MOCK,
            STEP_NANOS,
            /* ignoreTimedBlock= */ false,
            /* sleepAsYield= */ false,
            /* resetClassLoader= */ false,
            /* redirectStdout= */ false,
            /* abortThreadExecutionAfterMainExit= */ false,
            /* resolveRacingOperationStackTraceHash= */ false,
            /* timelineCoverageType= */ null);
    config.getTestStatusObservers().add(new HaltOnFailure());
    SeededJdk.reset(seed);
    Throwable failure = new TestRunner(config).run();
    if (failure != null) {
      halt(failure);
    }
    if (scheduler.steps() == 0) {
      throw new IllegalStateException("Fray did not run the test");
    }
    OUT.println("passed after " + scheduler.steps() + " steps");
  }

  private static Unit call(ThreadTest test) {
    try {
      test.method().invoke(null);
      return Unit.INSTANCE;
    } catch (InvocationTargetException e) {
      throw e.getCause() instanceof AssertionError failure
          ? failure
          : new AssertionError("the test threw " + e.getCause(), e);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Prints a failure with the stacks of all threads, and ends the JVM. Fray cannot end the threads
   * of a node that was left open, because they catch every exception and continue.
   */
  private static void halt(Throwable failure) {
    OUT.println(FAILURE + failure);
    failure.printStackTrace(OUT);
    Thread.getAllStackTraces()
        .forEach(
            (thread, frames) -> {
              OUT.println("thread " + thread.getName());
              for (StackTraceElement frame : frames) {
                OUT.println("\tat " + frame);
              }
            });
    Runtime.getRuntime().halt(1);
  }

  private static final class HaltOnFailure implements TestStatusObserver {
    @Override
    public void onReportError(Throwable failure) {
      halt(failure);
    }

    @Override
    public void onExecutionStart() {}

    @Override
    public void onExecutionDone(@Nullable Throwable failure) {}

    @Override
    public void saveToReportFolder(Path folder) {}
  }
}
