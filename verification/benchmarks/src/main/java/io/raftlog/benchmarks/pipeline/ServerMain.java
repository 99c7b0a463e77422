package io.raftlog.benchmarks.pipeline;

import io.raftlog.benchmarks.contender.ContenderKind;
import io.raftlog.benchmarks.contender.Seat;
import io.raftlog.benchmarks.load.MemoryUse;
import io.raftlog.benchmarks.load.ProcessCounters;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * Runs a raftlog member or a Kafka broker. It responds to one request per line of its standard
 * input, and exits when that input ends.
 */
public final class ServerMain {
  static final String MARK = "answer ";

  /** What a process can report about itself. */
  enum Request {
    CPU_NANOS,
    HEAP_BYTES;

    long measure() {
      return this == CPU_NANOS
          ? ProcessCounters.cpuNanosWithoutCompiler()
          : MemoryUse.afterCollection().heapBytes();
    }
  }

  private ServerMain() {}

  /** Runs with the arguments {@code CONTENDER DIRECTORY REPLICA TOPIC,... PORT...}. */
  public static void main(String[] arguments) {
    try {
      ContenderKind kind = ContenderKind.of(arguments[0]);
      Seat seat =
          new Seat(
              Integer.parseInt(arguments[2]),
              Arrays.stream(arguments).skip(4).map(Integer::valueOf).toList(),
              Path.of(arguments[1]),
              false);
      if (kind == ContenderKind.RAFTLOG) {
        RaftLogClients.serve(seat, List.of(arguments[3].split(",", -1)));
      } else {
        kind.create().startOne(seat);
      }
      new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
          .lines()
          .forEach(line -> System.out.println(MARK + Request.valueOf(line).measure()));
    } catch (Exception e) {
      e.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
    Runtime.getRuntime().halt(0);
  }
}
