package io.raftlog.threads;

import io.raftlog.simulation.mutants.Mutant;
import io.raftlog.simulation.mutants.PlantedRaces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The commands of verification/threads/run, which describes their arguments. */
public final class ThreadsMain {
  private static final String USAGE =
      "usage: verification/threads/run [check [PATTERN] | search MINUTES [PATTERN] | replay TEST SEED [RACE] | planted [PATTERN]]";

  /** Fray runs one thread at a time, so each JVM uses about one core. */
  private static final int JVMS = Math.min(4, Runtime.getRuntime().availableProcessors());

  /** A test must catch its planted races within this multiple of the schedules that CI runs. */
  private static final int PLANTED_FACTOR = 20;

  /** Identity hash codes differ between JVMs, and occasionally change the schedule of a seed. */
  private static final int REPLAY_ATTEMPTS = 3;

  private ThreadsMain() {}

  /** Exits with status 0 if the command passed, 1 if it failed, and 2 for invalid arguments. */
  public static void main(String[] args) throws InterruptedException {
    List<Callable<Boolean>> jobs;
    try {
      checkEveryTestHasARace();
      jobs = jobsFor(args.length == 0 ? List.of("check") : List.of(args));
    } catch (IllegalArgumentException e) {
      System.err.println(e.getMessage());
      System.exit(2);
      return;
    }
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
    ExecutorService pool = Executors.newFixedThreadPool(JVMS);
    int passed = 0;
    for (Future<Boolean> job : pool.invokeAll(jobs)) {
      try {
        passed += job.get() ? 1 : 0;
      } catch (ExecutionException e) {
        System.out.println("ERROR   " + e.getCause());
      }
    }
    System.out.printf("%s passed, %s failed%n", passed, jobs.size() - passed);
    System.exit(passed == jobs.size() ? 0 : 1);
  }

  private static void checkEveryTestHasARace() {
    List<ThreadTest> without = new ArrayList<>(ThreadTest.ALL);
    PlantedRaces.ALL.forEach(race -> without.remove(ThreadTest.named(race.run())));
    if (!without.isEmpty()) {
      throw new IllegalArgumentException(
          "test %s has no planted race; add one to PlantedRaces".formatted(without.get(0).name()));
    }
  }

  private static List<Callable<Boolean>> jobsFor(List<String> args) {
    String command = args.get(0);
    int count = args.size();
    if (command.equals("check") && count <= 2) {
      return select(args, 1).stream().map(ThreadsMain::check).toList();
    }
    if (command.equals("search") && (count == 2 || count == 3)) {
      List<ThreadTest> tests = select(args, 2);
      int minutes = Integer.parseInt(args.get(1));
      long seconds = Math.max(1, minutes * 60L / ((tests.size() + JVMS - 1) / JVMS));
      return tests.stream().map(test -> search(test, seconds)).toList();
    }
    if (command.equals("replay") && (count == 3 || count == 4)) {
      Mutant race = count == 4 ? raceNamed(args.get(3)) : null;
      return List.of(replay(ThreadTest.named(args.get(1)), race, Long.parseLong(args.get(2))));
    }
    if (command.equals("planted") && count <= 2) {
      List<ThreadTest> tests = select(args, 1);
      return PlantedRaces.ALL.stream()
          .filter(race -> tests.contains(ThreadTest.named(race.run())))
          .map(ThreadsMain::planted)
          .toList();
    }
    throw new IllegalArgumentException(USAGE);
  }

  /** Returns the tests that match an optional argument. */
  private static List<ThreadTest> select(List<String> args, int index) {
    Pattern pattern = Pattern.compile(index < args.size() ? args.get(index) : "");
    List<ThreadTest> tests =
        ThreadTest.ALL.stream().filter(test -> pattern.matcher(test.name()).find()).toList();
    if (tests.isEmpty()) {
      throw new IllegalArgumentException("no test's name matches " + pattern);
    }
    return tests;
  }

  private static Mutant raceNamed(String name) {
    return PlantedRaces.ALL.stream()
        .filter(race -> race.name().equals(name))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("no planted race is named " + name));
  }

  private static Callable<Boolean> check(ThreadTest test) {
    return () ->
        expectPass(new TestProcess(test, null, 1, test.schedules(), TestProcess.UNLIMITED));
  }

  private static Callable<Boolean> search(ThreadTest test, long seconds) {
    long firstSeed = new SplittableRandom().nextLong(1L << 40);
    return () -> expectPass(new TestProcess(test, null, firstSeed, Long.MAX_VALUE, seconds));
  }

  private static boolean expectPass(TestProcess process) throws IOException, InterruptedException {
    long beganNanos = System.nanoTime();
    TestProcess.Result result = process.run();
    String name = process.test().name();
    if (result.failure() == null) {
      System.out.printf(
          "passed  %s: %s schedules from seed %s in %s s%n",
          name,
          result.lastSeed() - process.firstSeed() + 1,
          process.firstSeed(),
          TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beganNanos));
      return true;
    }
    return reportFailure(process, result);
  }

  /** Prints a failure and keeps its log. Always returns false, the result of the failed job. */
  private static boolean reportFailure(TestProcess process, TestProcess.Result result)
      throws IOException {
    String name = process.test().name();
    String replay = replayCommand(process, result);
    Path log =
        Files.createDirectories(TestProcess.TARGET.resolve("failures"))
            .resolve("%s-%s.log".formatted(name, result.lastSeed()));
    Files.writeString(log, replay + "\n" + String.join("\n", result.output()) + "\n");
    System.out.printf(
        "FAILED  %s: %s%n  log:    %s%n  replay: %s%n", name, result.failure(), log, replay);
    return false;
  }

  private static Callable<Boolean> replay(ThreadTest test, @Nullable Mutant race, long seed) {
    TestProcess process = TestProcess.ofSeed(test, race, seed);
    return () -> {
      TestProcess.Result result = process.run();
      for (int i = 1; i < REPLAY_ATTEMPTS && result.failure() == null; i++) {
        result = process.run();
      }
      result.output().forEach(System.out::println);
      return result.failure() == null;
    };
  }

  /** The test must fail with the race, and pass with the same seed on the unchanged code. */
  private static Callable<Boolean> planted(Mutant race) {
    ThreadTest test = ThreadTest.named(race.run());
    long schedules = (long) PLANTED_FACTOR * test.schedules();
    TestProcess process = new TestProcess(test, race, 1, schedules, TestProcess.UNLIMITED);
    return () -> {
      TestProcess.Result result = process.run();
      if (!result.isVerdict()) {
        return reportFailure(process, result);
      }
      if (result.failure() == null) {
        System.out.printf("MISSED  %s: %s passed %s schedules%n", race, test.name(), schedules);
        return false;
      }
      TestProcess control = TestProcess.ofSeed(test, null, result.lastSeed());
      TestProcess.Result unchanged = control.run();
      if (unchanged.failure() != null) {
        return reportFailure(control, unchanged);
      }
      System.out.printf(
          "caught  %s, with seed %s: %s%n  replay: %s%n",
          race, result.lastSeed(), result.failure(), replayCommand(process, result));
      return true;
    };
  }

  private static String replayCommand(TestProcess process, TestProcess.Result result) {
    Mutant race = process.race();
    return "verification/threads/run replay %s %s%s"
        .formatted(
            process.test().name(), result.lastSeed(), race == null ? "" : " \"" + race + '"');
  }
}
