package io.raftlog.benchmarks;

import io.raftlog.benchmarks.comparison.Row;
import io.raftlog.benchmarks.comparison.Session;
import io.raftlog.benchmarks.comparison.Setup;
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
 * @param workloads {@code --workloads}: the workloads to measure; default: {@code comparison}, or
 *     all other workloads if {@code --kills} is given
 * @param contenders {@code --contenders}: the contenders, in the order in which they run; default:
 *     all, but {@code comparison} then runs only the contenders that are published
 * @param payloadBytes {@code --payload}: the size of the random records in the append rows of
 *     {@code comparison}, in bytes; default: 1024, the only size that the published method
 *     describes
 * @param rounds {@code --rounds}: how many times each workload except {@code comparison} is run;
 *     default: 3
 * @param warmUp {@code --warmup}: seconds of load before the first measurement in a JVM; default:
 *     40, which two slow cores need to compile the hot code. For {@code comparison}, the longest
 *     warm-up of a row; default: 600
 * @param duration {@code --seconds}: seconds of each measurement; default: 10
 * @param kills {@code --kills}: how many times a leader is killed in each round; default: 20
 * @param records {@code --records}: numbers of records in the log of {@code recovery}; the first is
 *     also the number of events that the event store rows begin with; default: 1000000, 10000000
 * @param rows {@code --rows}: the rows of {@code comparison}; default: all
 * @param budget {@code --budget}: the minutes that {@code comparison} may take; default: 70. A JVM
 *     that hangs is stopped 150 s after its share of that time has ended
 * @param backlog {@code --backlog}: records in the largest backlog of {@code comparison}; default:
 *     600000. The other backlogs have their own sizes, which this option can only reduce
 * @param text {@code --text}: a file whose lines supply the text records; default: generated lines
 * @param data {@code --data}: the directory for the replicas' data, which must be on a real disk;
 *     default: {@code target/benchmarks/data}
 * @param report {@code --report}: the folder for the results, the pages and their plots; default:
 *     {@code docs/evidence} if there are no arguments, otherwise {@code target/benchmarks}
 * @param from {@code --from}: the results file of an earlier run, to write only the report; nothing
 *     is measured then
 * @param adds {@code --add}: whether to keep the results of the last run, and add to them; default:
 *     {@code no}, which moves them to {@code target/benchmarks/previous.jsonl}
 * @param arguments the command line
 */
record Options(
    List<Workload> workloads,
    List<ContenderKind> contenders,
    int payloadBytes,
    int rounds,
    Duration warmUp,
    Duration duration,
    int kills,
    List<Integer> records,
    List<Row> rows,
    Duration budget,
    int backlog,
    @Nullable Path text,
    Path data,
    Path report,
    @Nullable Path from,
    boolean adds,
    List<String> arguments) {

  /**
   * Each started process needs its own range of record numbers, and the number of ranges is
   * limited.
   */
  private static final int MAX_KILLS = 200;

  private static final int MAX_PAYLOAD_BYTES = 1 << 20;

  /** Checks the values. */
  Options {
    workloads = List.copyOf(workloads);
    contenders = List.copyOf(contenders);
    require(
        payloadBytes >= Long.BYTES && payloadBytes <= MAX_PAYLOAD_BYTES,
        "--payload must be from 8 to " + MAX_PAYLOAD_BYTES + ", but was " + payloadBytes);
    require(rounds >= 1, "--rounds must be at least 1, is " + rounds);
    records = List.copyOf(records);
    require(records.stream().allMatch(r -> r >= 1), "--records must be at least 1, is " + records);
    require(
        kills >= 1 && kills <= MAX_KILLS,
        "--kills must be from 1 to " + MAX_KILLS + ", is " + kills);
    require(duration.toSeconds() >= 1, "--seconds must be at least 1, is " + duration.toSeconds());
    require(budget.toMinutes() >= 1, "--budget must be at least 1, but was " + budget.toMinutes());
    require(backlog >= 100, "--backlog must be at least 100, but was " + backlog);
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

  /** Returns the command line for a worker JVM, which resolves no relative paths. */
  List<String> workerArguments() {
    List<String> words = new ArrayList<>(arguments);
    if (text != null) {
      words.addAll(List.of("--text", text.toAbsolutePath().toString()));
    }
    return words;
  }

  /** Returns the sessions of the workload {@code comparison}, in the order in which they run. */
  List<Session> sessions() {
    return Session.plan(
        rows, arguments.contains("--contenders") ? setup -> contenders : Setup::defaults);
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
    Path report = arguments.isEmpty() ? sources.resolve("docs/evidence") : target;
    String from = given.values().remove("--from");
    String text = given.values().remove("--text");
    List<Workload> workloads = workloads(given);
    boolean compares = workloads.contains(Workload.COMPARISON);
    Options options =
        new Options(
            workloads,
            given.list(
                "--contenders", List.of(ContenderKind.values()), (o, v) -> ContenderKind.of(v)),
            given.number("--payload", 1024),
            given.number("--rounds", 3),
            Duration.ofSeconds(given.number("--warmup", compares ? 600 : 40)),
            Duration.ofSeconds(given.number("--seconds", 10)),
            given.number("--kills", 20),
            given.list("--records", List.of(1_000_000, 10_000_000), Options::number),
            given.list("--rows", List.of(Row.values()), (o, v) -> constant(o, Row.values(), v)),
            Duration.ofMinutes(given.number("--budget", 70)),
            given.number("--backlog", 600_000),
            text == null ? null : sources.resolve(text),
            given.take("--data", target.resolve("data"), (o, v) -> Path.of(v)),
            given.take("--report", report, (o, v) -> Path.of(v)),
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
    return given.list(
        "--workloads",
        given.values().containsKey("--kills") ? others : List.of(Workload.COMPARISON),
        (o, v) -> Workload.of(v));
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
