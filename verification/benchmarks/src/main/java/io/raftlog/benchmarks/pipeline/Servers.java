package io.raftlog.benchmarks.pipeline;

import io.raftlog.benchmarks.comparison.CpuTime;
import io.raftlog.benchmarks.contender.Contender;
import io.raftlog.benchmarks.contender.ContenderKind;
import io.raftlog.benchmarks.load.Flags;
import io.raftlog.harness.FreePorts;
import io.raftlog.harness.JavaProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The three server processes of a run. Used by one thread. */
final class Servers implements AutoCloseable {
  private static final JavaProcess JVM =
      JavaProcess.PLAIN
          .withNativeAccess()
          .with("-Xms1g", "-Xmx1g", "-XX:+AlwaysPreTouch", CpuTime.JVM_FLAG, Flags.COMPILERS);

  private final List<Process> processes = new ArrayList<>();

  /** Starts the servers, waits until they are ready, and returns their addresses. */
  List<String> start(ContenderKind kind, Path directory, List<String> topics) throws IOException {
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
    for (Process process : processes) {
      if (process.inputReader().lines().noneMatch(ServerMain.READY::equals)) {
        throw new IOException("server process %s has exited".formatted(process.pid()));
      }
    }
    return addresses;
  }

  /** Returns the CPU time of the servers and of this process, which runs the clients. */
  CpuTime cpuTime() {
    return CpuTime.of(
        Stream.concat(Stream.of(ProcessHandle.current()), processes.stream().map(Process::toHandle))
            .toList());
  }

  @Override
  public void close() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
  }
}
