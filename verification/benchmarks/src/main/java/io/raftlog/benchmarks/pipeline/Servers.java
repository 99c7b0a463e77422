package io.raftlog.benchmarks.pipeline;

import io.raftlog.benchmarks.contender.Contender;
import io.raftlog.benchmarks.contender.ContenderKind;
import io.raftlog.harness.FreePorts;
import io.raftlog.harness.JavaProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The three server processes of a run. Used by one thread. */
final class Servers implements AutoCloseable {
  private static final JavaProcess JVM =
      JavaProcess.PLAIN.withNativeAccess().with("-Xms1g", "-Xmx1g", "-XX:+AlwaysPreTouch");

  private final List<Process> processes = new ArrayList<>();

  /** Starts the servers, and waits until they are ready. */
  Clients start(ContenderKind kind, Path directory, List<String> topics) throws IOException {
    List<String> ports =
        FreePorts.find(2 * Contender.REPLICAS).stream().map(String::valueOf).toList();
    List<String> addresses = new ArrayList<>();
    for (int i = 0; i < Contender.REPLICAS; i++) {
      List<String> arguments =
          new ArrayList<>(
              List.of(kind.label(), directory.toString(), "" + i, String.join(",", topics)));
      arguments.addAll(ports);
      processes.add(
          JVM.running(ServerMain.class.getName(), arguments)
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start());
      addresses.add(FreePorts.HOST + ":" + ports.get(i));
    }
    var unused = total(ServerMain.Request.CPU_NANOS); // a server responds once it is ready
    return kind == ContenderKind.RAFTLOG
        ? new RaftLogClients(addresses)
        : new KafkaClients(addresses, topics);
  }

  /** Returns the sum of a measurement over the servers and this process, which runs the clients. */
  long total(ServerMain.Request request) throws IOException {
    for (Process process : processes) {
      process.outputWriter().append(request.name()).append('\n').flush();
    }
    long sum = request.measure();
    for (Process process : processes) {
      String answer =
          process
              .inputReader()
              .lines()
              .filter(line -> line.startsWith(ServerMain.MARK))
              .findFirst()
              .orElseThrow(
                  () -> new IOException("server process %s has exited".formatted(process.pid())));
      sum += Long.parseLong(answer.substring(ServerMain.MARK.length()));
    }
    return sum;
  }

  @Override
  public void close() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
  }
}
