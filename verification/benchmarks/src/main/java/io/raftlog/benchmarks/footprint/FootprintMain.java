package io.raftlog.benchmarks.footprint;

import io.raftlog.benchmarks.contender.AppliedNumbers;
import io.raftlog.benchmarks.contender.ContenderKind;
import io.raftlog.benchmarks.contender.Payloads;
import io.raftlog.benchmarks.contender.Replica;
import io.raftlog.benchmarks.contender.Seat;
import io.raftlog.benchmarks.load.MemoryUse;
import io.raftlog.benchmarks.load.ProcessCounters;
import io.raftlog.benchmarks.load.Source;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs one replica, and responds to each line of standard input with one number. It exits when
 * standard input closes. Arguments: {@code DIRECTORY REPLICA PORT...}.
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

  private static final Duration LOAD_TIME = Duration.ofSeconds(15);

  private final Seat seat;
  private @Nullable Source source;

  private FootprintMain(Seat seat) {
    this.seat = seat;
  }

  public static void main(String[] arguments) {
    try {
      Seat seat =
          new Seat(
              Integer.parseInt(arguments[1]),
              Arrays.stream(arguments).skip(2).map(Integer::valueOf).toList(),
              Path.of(arguments[0]),
              false);
      FootprintMain program = new FootprintMain(seat);
      BufferedReader in =
          new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        System.out.println(MARK + program.answer(Request.valueOf(line)));
      }
    } catch (Exception e) {
      e.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
    Runtime.getRuntime().halt(0);
  }

  private double answer(Request request) throws Exception {
    return switch (request) {
      case START -> {
        Replica replica =
            ContenderKind.RAFTLOG.replica().orElseThrow().start(seat, new AppliedNumbers());
        source = new Source(PAYLOADS, (key, payload) -> replica.append(payload), 1_024);
        yield 0;
      }
      case APPEND -> append(Duration.ZERO);
      case LOAD -> append(LOAD_TIME);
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

  /** Appends at least one record, and returns how many records were appended so far. */
  private double append(Duration time) throws InterruptedException {
    Source started = Objects.requireNonNull(source, "the replica is not started");
    long startNanos = System.nanoTime();
    do {
      started.send(1);
    } while (System.nanoTime() - startNanos < time.toNanos());
    started.flush();
    return (double) started.sent();
  }
}
