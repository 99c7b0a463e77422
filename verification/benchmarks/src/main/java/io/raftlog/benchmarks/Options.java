package io.raftlog.benchmarks;

import io.raftlog.benchmarks.comparison.Section;
import io.raftlog.benchmarks.contender.ContenderKind;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The options of the command line, with their defaults.
 *
 * @param workloads {@code --workloads}: the workloads to measure; default: {@code comparison}
 * @param sections {@code --sections}: the sections of {@code comparison}, in the order in which
 *     they run; default: all
 * @param scalePercent {@code --scale}: the number of records in each turn of {@code comparison}, as
 *     a percentage of the row's own number; default: 100
 * @param contenders {@code --contenders}: the contenders of {@code failover}; default: all
 * @param rounds {@code --rounds}: the rounds in each of the two runs of {@code comparison};
 *     default: 9. For another workload, how many times it is run; default: 3
 * @param warmUp {@code --warmup}: seconds of load before the first measurement in a JVM; default:
 *     40, which two slow cores need to compile the hot code. For {@code comparison}, the longest
 *     warm-up of each entrant in each row; default: 90
 * @param duration {@code --seconds}: seconds of each measurement, except in {@code comparison};
 *     default: 10
 * @param kills {@code --kills}: how many times a leader is killed in each round; default: 20
 * @param records {@code --records}: numbers of records in the log of {@code recovery}; default:
 *     1000000, 10000000
 * @param text {@code --text}: a file whose lines supply the text records; default: generated lines
 * @param data {@code --data}: the directory for the replicas' data, which must be on a real disk;
 *     default: {@code target/benchmarks/data}
 * @param report {@code --report}: the folder for the results and the pages; default: {@code
 *     docs/evidence} if there are no arguments, otherwise {@code target/benchmarks}
 * @param readme the project's README if the report goes to {@code docs/evidence}, otherwise null
 * @param from {@code --from}: the results file of an earlier run, to write only the report; nothing
 *     is measured then
 * @param adds {@code --add}: whether to keep the results of the last run, and add to them; default:
 *     {@code no}, which moves them to {@code target/benchmarks/previous.jsonl}
 * @param arguments the command line
 */
record Options(
    List<Workload> workloads,
    List<Section> sections,
    int scalePercent,
    List<ContenderKind> contenders,
    int rounds,
    Duration warmUp,
    Duration duration,
    int kills,
    List<Integer> records,
    @Nullable Path text,
    Path data,
    Path report,
    @Nullable Path readme,
    @Nullable Path from,
    boolean adds,
    List<String> arguments) {

  /**
   * Each started process needs its own range of record numbers, and the number of ranges is
   * limited.
   */
  private static final int MAX_KILLS = 200;

  /** Checks the values. */
  Options {
    workloads = List.copyOf(workloads);
    contenders = List.copyOf(contenders);
    sections = sections.stream().distinct().toList();
    require(scalePercent >= 1, "--scale must be at least 1, but was " + scalePercent);
    require(rounds >= 1, "--rounds must be at least 1, is " + rounds);
    records = List.copyOf(records);
    require(records.stream().allMatch(r -> r >= 1), "--records must be at least 1, is " + records);
    require(
        kills >= 1 && kills <= MAX_KILLS,
        "--kills must be from 1 to " + MAX_KILLS + ", is " + kills);
    require(duration.toSeconds() >= 1, "--seconds must be at least 1, is " + duration.toSeconds());
    require(!warmUp.isNegative(), "--warmup must not be negative, is " + warmUp.toSeconds());
  }

  /**
   * Returns the command line to show in a report, with the {@code --text} path reduced to its file
   * name.
   */
  String command() {
    List<String> words = new ArrayList<>(arguments);
    int option = words.lastIndexOf("--text");
    if (text != null) {
      words.set(option + 1, String.valueOf(text.getFileName()));
    }
    return String.join(" ", words);
  }

  private static <E extends Enum<E>> E constant(String option, E[] all, String value) {
    return Arrays.stream(all)
        .filter(constant -> constant.name().replace('_', '-').equalsIgnoreCase(value))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    option
                        + " takes "
                        + Arrays.toString(all).toLowerCase(Locale.ROOT).replace('_', '-')
                        + ", not "
                        + value));
  }

  private static void require(boolean holds, String fault) {
    if (!holds) {
      throw new IllegalArgumentException(fault);
    }
  }

  /**
   * Reads the command line.
   *
   * @param arguments pairs of an option and its value
   * @param sources the root folder of the sources
   * @param target the folder for temporary output
   * @throws IllegalArgumentException if an option or a value is invalid
   */
  static Options parse(List<String> arguments, Path sources, Path target) {
    Given given = new Given(new LinkedHashMap<>());
    for (int i = 0; i < arguments.size(); i += 2) {
      require(i + 1 < arguments.size(), arguments.get(i) + " needs a value");
      given.values().put(arguments.get(i), arguments.get(i + 1));
    }
    Path published = sources.resolve("docs/evidence");
    Path report =
        given.take(
            "--report", arguments.isEmpty() ? published : target, (o, v) -> sources.resolve(v));
    String from = given.values().remove("--from");
    String text = given.values().remove("--text");
    List<Workload> workloads = workloads(given);
    boolean compares = workloads.contains(Workload.COMPARISON);
    Options options =
        new Options(
            workloads,
            given.list(
                "--sections",
                List.of(Section.values()),
                (o, v) -> constant(o, Section.values(), v)),
            given.number("--scale", 100),
            given.list(
                "--contenders", List.of(ContenderKind.values()), (o, v) -> ContenderKind.of(v)),
            given.number("--rounds", compares ? 9 : 3),
            Duration.ofSeconds(given.number("--warmup", compares ? 90 : 40)),
            Duration.ofSeconds(given.number("--seconds", 10)),
            given.number("--kills", 20),
            given.list("--records", List.of(1_000_000, 10_000_000), Options::number),
            text == null ? null : sources.resolve(text),
            given.take("--data", target.resolve("data"), (o, v) -> Path.of(v)),
            report,
            report.normalize().equals(published.normalize()) ? sources.resolve("README.md") : null,
            from == null ? null : Path.of(from),
            given.take("--add", false, Options::yesOrNo),
            arguments);
    require(
        given.values().isEmpty(),
        "there is no option " + String.join(", ", given.values().keySet()));
    return options;
  }

  private static List<Workload> workloads(Given given) {
    List<Workload> others =
        Stream.of(Workload.values()).filter(w -> w != Workload.COMPARISON).toList();
    if (given.values().remove("--workloads", "all")) {
      return others;
    }
    return given.list("--workloads", List.of(Workload.COMPARISON), (o, v) -> Workload.of(v));
  }

  private static int number(String option, String value) {
    try {
      int number = Integer.parseInt(value);
      require(number >= 0, option + " must not be negative, is " + value);
      return number;
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(option + " needs a number, not \"" + value + "\"", e);
    }
  }

  private static boolean yesOrNo(String option, String value) {
    return switch (value) {
      case "yes" -> true;
      case "no" -> false;
      default -> throw new IllegalArgumentException(option + " is yes or no, not " + value);
    };
  }

  /** The command-line values that have not been parsed yet, by option. */
  private record Given(Map<String, String> values) {
    <T> T take(String option, T byDefault, BiFunction<String, String, T> read) {
      String value = values.remove(option);
      return value == null ? byDefault : read.apply(option, value);
    }

    <T> List<T> list(String option, List<T> byDefault, BiFunction<String, String, T> read) {
      return take(
          option,
          byDefault,
          (name, all) -> Stream.of(all.split(",", -1)).map(one -> read.apply(name, one)).toList());
    }

    int number(String option, int byDefault) {
      return take(option, byDefault, Options::number);
    }
  }
}
