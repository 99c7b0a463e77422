package io.raftlog.benchmarks.footprint;

import io.raftlog.benchmarks.contender.Contender;
import io.raftlog.benchmarks.contender.ContenderKind;
import io.raftlog.benchmarks.contender.Payloads;
import io.raftlog.benchmarks.contender.Seat;
import io.raftlog.benchmarks.load.AppendRun;
import io.raftlog.benchmarks.load.MemoryUse;
import io.raftlog.benchmarks.load.ProcessCounters;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.stream.Stream;

/**
 * Runs one replica, and responds to each line of standard input with one number. It exits when
 * standard input closes. Arguments: {@code CONTENDER DIRECTORY REPLICA PORT...}.
 */
public final class FootprintMain {
  /** The prefix of each response line, which distinguishes it from the contender's own output. */
  static final String MARK = "answer ";

  /** What the parent process can ask for. */
  enum Request {
    START,
    APPEND,
    LOAD,
    THREADS,
    HEAP_MIB,
    BESIDE_HEAP_MIB,
    CPU_NANOS
  }

  private static final Payloads PAYLOADS = new Payloads(1_024);
  private static final double MIB = 1 << 20;

  private FootprintMain() {}

  public static void main(String[] arguments) {
    try {
      Seat seat =
          new Seat(
              Integer.parseInt(arguments[2]),
              Arrays.stream(arguments).skip(3).map(Integer::valueOf).toList(),
              Path.of(arguments[1]),
              false);
      Contender contender = ContenderKind.of(arguments[0]).create();
      BufferedReader in =
          new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        System.out.println(MARK + answer(Request.valueOf(line), contender, seat));
      }
    } catch (Exception e) {
      e.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
    Runtime.getRuntime().halt(0);
  }

  private static double answer(Request request, Contender contender, Seat seat) throws Exception {
    return switch (request) {
      case START -> {
        contender.startOne(seat);
        yield 0;
      }
      case APPEND -> {
        contender.awaitLeader();
        contender.append(PAYLOADS.create(0)).get();
        yield 0;
      }
      case LOAD -> {
        try (AppendRun load = new AppendRun(contender, PAYLOADS, 1_024)) {
          load.start();
          load.warmUp(Duration.ofSeconds(15));
          yield (double) load.stop().appended();
        }
      }
      case THREADS -> {
        try (Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
          yield (double) threads.count();
        }
      }
      case HEAP_MIB -> MemoryUse.afterCollection().heapBytes() / MIB;
      case BESIDE_HEAP_MIB ->
          (ProcessCounters.residentBytes().orElseThrow() - Runtime.getRuntime().totalMemory())
              / MIB;
      case CPU_NANOS -> (double) ProcessCounters.cpuNanosWithoutCompiler();
    };
  }
}
