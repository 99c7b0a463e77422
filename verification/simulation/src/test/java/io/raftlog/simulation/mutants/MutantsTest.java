package io.raftlog.simulation.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.Constructor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * The simulator kills every mutant. Every build checks that all mutants still match the sources,
 * and {@code .ci/run full} runs the mutants that need few seeds. {@code -Dmutants=true} runs all of
 * them, and writes the results to target/mutants.md.
 */
@Tag("mutants")
class MutantsTest {
  private static final List<Mutant> ALL =
      Stream.of(
              Mutants.ALL,
              MachineMutants.ALL,
              MemberMutants.ALL,
              AgentMutants.ALL,
              ConsumerMutants.ALL,
              CompressionMutants.ALL,
              QueueMutants.ALL,
              ProgressMutants.ALL,
              ClientMutants.ALL,
              TableMutants.ALL,
              EventMutants.ALL,
              HistoryMutants.ALL,
              LifecycleMutants.ALL,
              DeadLetterMutants.ALL,
              PipelineMutants.ALL,
              DeciderMutants.ALL,
              ReleaseMutants.ALL,
              ShutdownMutants.ALL,
              ReadinessMutants.ALL,
              RecoveryMutants.ALL,
              ReadMutants.ALL)
          .flatMap(List::stream)
          .toList();

  private static final int THREADS = 2;
  private static final long SECONDS = 20;
  private static final int MAX_SEEDS = Integer.getInteger("mutant.seeds", 2_000);

  /** Selects mutants by their name or by the name of their trial. */
  private static final Pattern ONLY = Pattern.compile(System.getProperty("mutant.only", ""));

  /**
   * The seed limit for mutants that are not marked as slow. It is far more than they need, so that
   * an unrelated change does not fail the test.
   */
  private static final int MAX_SEEDS_OF_QUICK = 60;

  /** A mutant that needs more seeds than this could survive the limit after an unrelated change. */
  private static final int RELIABLE_SEEDS = MAX_SEEDS_OF_QUICK / 2;

  private record Killed(Mutant mutant, int seeds, String by) {}

  private interface Work<T> {
    T on(Mutant mutant) throws Exception;
  }

  @Test
  void shouldFindEveryPatternOnceInTheSources() throws IOException {
    for (Mutant mutant : Stream.concat(ALL.stream(), PlantedRaces.ALL.stream()).toList()) {
      Map<String, String> edited = new HashMap<>();
      for (Mutant.Edit edit : mutant.edits()) {
        String source =
            edited.getOrDefault(
                edit.file(), Files.readString(MutantLoader.SOURCES.resolve(edit.file())));
        assertThat(source)
            .withFailMessage(
                "mutant \"%s\": its original text must occur exactly once in %s; update the mutant to match the source: %s",
                mutant, edit.file(), edit.original())
            .containsOnlyOnce(edit.original());
        edited.put(edit.file(), source.replace(edit.original(), edit.replacement()));
      }
    }
  }

  @Test
  @Tag("long")
  void shouldCompileSlowMutants() throws Exception {
    List<String> compileErrors = each(select(Mutant::slow), MutantsTest::compileError);

    assertThat(compileErrors).isNotEmpty().allSatisfy(one -> assertThat(one).isEmpty());
  }

  @Test
  @Tag("long")
  void shouldKillQuickMutants() throws Exception {
    List<Killed> killed = killEach(select(mutant -> !mutant.slow()), MAX_SEEDS_OF_QUICK);

    assertThat(survivors(killed)).isEmpty();
  }

  private static List<Mutant> select(Predicate<Mutant> kind) {
    return ALL.stream().filter(kind).toList();
  }

  @Test
  @EnabledIfSystemProperty(
      named = "mutants",
      matches = "true",
      disabledReason = "needs -Dmutants=true")
  void shouldKillEveryMutant() throws Exception {
    List<Mutant> chosen = select(mutant -> ONLY.matcher(mutant.name() + " " + mutant.run()).find());

    List<Killed> killed = killEach(chosen, MAX_SEEDS);

    report(killed);
    assertThat(survivors(killed)).isEmpty();
    assertThat(killed)
        .filteredOn(one -> !one.mutant().slow() && one.seeds() > RELIABLE_SEEDS)
        .extracting(MutantsTest::entry)
        .as("mutants that CI would kill only by luck; mark them as slow")
        .isEmpty();
  }

  /** Returns why a mutant no longer applies or compiles, or an empty string if it still does. */
  private static String compileError(Mutant mutant) throws IOException {
    try {
      MutantLoader.of(mutant);
      return "";
    } catch (IllegalStateException e) {
      return String.valueOf(e.getMessage());
    }
  }

  private static <T> List<T> each(List<Mutant> mutants, Work<T> work) throws Exception {
    List<Future<T>> runs = new ArrayList<>();
    ExecutorService pool = Executors.newFixedThreadPool(THREADS);
    try {
      for (Mutant mutant : mutants) {
        runs.add(pool.submit(() -> work.on(mutant)));
      }
      List<T> results = new ArrayList<>();
      for (Future<T> run : runs) {
        results.add(run.get());
      }
      return results;
    } finally {
      pool.shutdownNow();
    }
  }

  private static List<String> survivors(List<Killed> killed) {
    return killed.stream()
        .filter(one -> one.by().isEmpty())
        .map(one -> one.mutant().name())
        .toList();
  }

  /** Prints each result immediately, because the whole run takes many minutes. */
  private static List<Killed> killEach(List<Mutant> mutants, int maxSeeds) throws Exception {
    return each(
        mutants,
        mutant -> {
          Killed one = kill(mutant, maxSeeds);
          System.out.println(rule(one) + ": " + entry(one));
          return one;
        });
  }

  private static Killed kill(Mutant mutant, int maxSeeds) throws Exception {
    Class<?> simulation =
        MutantLoader.of(mutant).loadClass("io.raftlog.simulation." + mutant.run());
    Constructor<?> maker = simulation.getConstructor(long.class, long.class, PrintStream.class);
    for (int seed = 1; seed <= maxSeeds; seed++) {
      Object run = maker.newInstance((long) seed, SECONDS, null);
      Object result = simulation.getMethod("run").invoke(run);
      Object violation = result.getClass().getMethod("violation").invoke(result);
      if (violation != null) {
        return new Killed(
            mutant, seed, (String) violation.getClass().getMethod("rule").invoke(violation));
      }
    }
    return new Killed(mutant, maxSeeds, "");
  }

  private static String rule(Killed killed) {
    return killed.by().isEmpty() ? "survived" : "`" + killed.by() + "`";
  }

  private static String entry(Killed killed) {
    return killed.mutant().name() + " (" + killed.seeds() + ")";
  }

  private static void report(List<Killed> killed) throws IOException {
    StringBuilder text =
        new StringBuilder(
            """
            # Results of %d mutants

            The number in parentheses is how many seeds ran, starting with seed 1, until a check failed. Each seed simulates %d seconds.

            | caught by | what is broken |
            | --- | --- |
            """
                .formatted(killed.size(), SECONDS));
    Map<String, List<String>> byRule = new LinkedHashMap<>();
    killed.forEach(
        one -> byRule.computeIfAbsent(rule(one), r -> new ArrayList<>()).add(entry(one)));
    byRule.forEach(
        (rule, entries) ->
            text.append("| %s | %s |\n".formatted(rule, String.join("<br>", entries))));
    Files.writeString(Path.of("target", "mutants.md"), text);
  }
}
