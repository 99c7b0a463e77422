package io.raftlog.benchmarks.pipeline;

import io.raftlog.benchmarks.contender.ContenderKind;
import io.raftlog.benchmarks.contender.Seat;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/** Runs a raftlog member or a Kafka broker, until its standard input ends. */
public final class ServerMain {
  /** The line that a server prints once it accepts clients. */
  static final String READY = "server is ready";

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
      System.out.println(READY);
      System.in.transferTo(OutputStream.nullOutputStream());
    } catch (Exception e) {
      e.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
    Runtime.getRuntime().halt(0);
  }
}
