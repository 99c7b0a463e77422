package io.raftlog.benchmarks;

import com.google.gson.Gson;
import io.raftlog.benchmarks.comparison.Entrant;
import io.raftlog.benchmarks.comparison.Row;
import io.raftlog.benchmarks.comparison.Section;
import io.raftlog.benchmarks.comparison.Turn;
import io.raftlog.benchmarks.contender.AccessLog;
import io.raftlog.benchmarks.contender.Contender;
import io.raftlog.benchmarks.contender.ContenderKind;
import io.raftlog.benchmarks.contender.Payloads;
import io.raftlog.benchmarks.load.CoreTicks;
import io.raftlog.benchmarks.load.CpuTime;
import io.raftlog.benchmarks.load.Load;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.HdrHistogram.Histogram;

/**
 * Runs one contender until standard input ends, and responds to each request line with one line.
 * The arguments are {@code CONTENDER DIRECTORY [TEXT_FILE]}.
 */
public final class ContenderMain {
  /** The prefix of a successful response. */
  static final String DONE = "done ";

  /** The prefix of a response that describes a failure. */
  static final String FAILED = "failed ";

  /** The first word of a request. */
  enum Request {
    /** Responds with the contender's name and version. */
    VERSION,
    /** {@code OPEN ROW ENTRANT RECORDS} prepares a load. */
    OPEN,
    /** {@code TURN ROW ENTRANT RECORDS PER_SECOND} responds with a {@link Turn}, as JSON. */
    TURN,
    /** Closes all loads. */
    CLOSE
  }

  private final Contender contender;
  private final Payloads text;
  private final Map<List<String>, Load> loads = new HashMap<>();

  private ContenderMain(Contender contender, Payloads text) {
    this.contender = contender;
    this.text = text;
  }

  public static void main(String[] arguments) {
    PrintStream responses = System.out;
    System.setOut(System.err); // some contenders print to standard output
    try {
      yieldToTheCompiler();
      new ContenderMain(
              ContenderKind.of(arguments[0]).start(Path.of(arguments[1])),
              AccessLog.payloads(arguments.length > 2 ? Path.of(arguments[2]) : null))
          .serve(responses);
    } catch (Exception e) {
      e.printStackTrace();
      System.exit(1);
    }
    // Contenders leave non-daemon threads. The shutdown hooks stop the database servers.
    System.exit(0);
  }

  /**
   * Lowers the priority of this thread, and so of all threads that it starts. The JIT compiler then
   * gets most of the cores while it has work, which shortens the warm-up.
   */
  private static void yieldToTheCompiler() throws IOException, InterruptedException {
    String thread = String.valueOf(Path.of("/proc/thread-self").toRealPath().getFileName());
    new ProcessBuilder("renice", "-n", "10", "-p", thread)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .start()
        .waitFor();
  }

  private void serve(PrintStream responses) throws IOException {
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      List<String> words = List.of(line.split(" ", -1));
      try {
        responses.println(
            DONE + respond(Request.valueOf(words.get(0)), words.subList(1, words.size())));
      } catch (Exception e) {
        e.printStackTrace();
        responses.println(FAILED + e.toString().lines().findFirst().orElseThrow());
      }
    }
  }

  private String respond(Request request, List<String> load) throws Exception {
    return switch (request) {
      case VERSION -> contender.version();
      case OPEN -> {
        Row row = Row.valueOf(load.get(0));
        boolean isSmall = row == Row.READ_SMALL || row.section() == Section.EVENTS;
        Payloads payloads = isSmall ? new Payloads(Payloads.SMALL_BYTES) : text;
        loads.put(load, contender.open(row, Entrant.valueOf(load.get(1)), records(load), payloads));
        yield "";
      }
      case TURN -> {
        Load opened = Objects.requireNonNull(loads.get(load.subList(0, 3)));
        opened.pace(Integer.parseInt(load.get(3)));
        yield new Gson().toJson(measure(opened, records(load)));
      }
      case CLOSE -> {
        loads.clear();
        contender.closeLoads();
        yield "";
      }
    };
  }

  private static int records(List<String> load) {
    return Integer.parseInt(load.get(2));
  }

  /** Reads the compiler's time outermost, because listing all threads itself takes CPU time. */
  private Turn measure(Load load, int records) throws IOException, InterruptedException {
    load.prepare();
    List<ProcessHandle> processes = contender.processes();
    long compilerBefore = compilerNanos();
    Map<ProcessHandle, Duration> cpuBefore = cpuTimes(processes);
    CoreTicks ticksBefore = CoreTicks.now();
    long startNanos = System.nanoTime();

    Histogram latencies = load.run();

    long nanos = System.nanoTime() - startNanos;
    double idleShare = CoreTicks.now().idleShareSince(ticksBefore);
    long cpuNanos =
        cpuTimes(processes).entrySet().stream()
            .mapToLong(now -> now.getValue().minus(cpuBefore.get(now.getKey())).toNanos())
            .sum();
    return new Turn(
        records,
        nanos / 1e9,
        cpuNanos / 1e9,
        (compilerNanos() - compilerBefore) / 1e9,
        idleShare,
        latencies.getValueAtPercentile(50) / 1e6,
        latencies.getValueAtPercentile(99) / 1e6);
  }

  private static long compilerNanos() {
    return CpuTime.compilerNanos(ProcessHandle.current())
        .orElseThrow(() -> new IllegalStateException("the comparison needs Linux's /proc"));
  }

  /** Returns the CPU time of the processes that are still running. */
  private static Map<ProcessHandle, Duration> cpuTimes(List<ProcessHandle> processes) {
    Map<ProcessHandle, Duration> times = new HashMap<>();
    processes.forEach(one -> one.info().totalCpuDuration().ifPresent(cpu -> times.put(one, cpu)));
    return times;
  }
}
