package io.raftlog.harness;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Starts and controls a child process that runs one node. The child ends when its parent process
 * does.
 */
public final class ChildProcess {
  static final JavaProcess JVM =
      JavaProcess.QUICK
          .withNativeAccess()
          .with(
              "-Xmx256m",
              "-Dorg.slf4j.simpleLogger.defaultLogLevel=info",
              "-Dorg.slf4j.simpleLogger.log.io.raftlog.netty=info");

  private final String nodeId;
  private final Path errors;
  private final Process process;
  private final Map<String, Long> told = new ConcurrentHashMap<>();

  private ChildProcess(String nodeId, Path errors, Process process) {
    this.nodeId = nodeId;
    this.errors = errors;
    this.process = process;
    Thread reader = new Thread(this::listen, nodeId + "-output");
    reader.setDaemon(true);
    reader.start();
  }

  /**
   * Starts a program with the arguments node id, directory and one {@code id=host:port} for each
   * member. Its log is appended to a file in the directory.
   */
  static ChildProcess start(
      Class<?> program,
      JavaProcess jvm,
      String nodeId,
      Path directory,
      Map<String, String> addresses) {
    List<String> arguments = new ArrayList<>(List.of(nodeId, directory.toString()));
    addresses.forEach((member, address) -> arguments.add(member + "=" + address));
    Path errors = directory.resolve(nodeId + ".log");
    try {
      ProcessBuilder builder =
          jvm.running(program.getName(), arguments)
              .redirectError(ProcessBuilder.Redirect.appendTo(errors.toFile()));
      return new ChildProcess(nodeId, errors, builder.start());
    } catch (IOException e) {
      throw new TrialException("no process can be started for " + nodeId + ": " + e, e);
    }
  }

  private void listen() {
    try (BufferedReader output =
        new BufferedReader(
            new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        parse(line);
      }
    } catch (IOException e) {
      // The process has ended, which mustLive() reports.
      return;
    }
  }

  /** Records a line from {@link NodeMain#tell}, and relays other output, such as JVM warnings. */
  private void parse(String line) {
    String[] nameAndValue = line.split(" ", 2);
    try {
      told.put(nameAndValue[0], Long.valueOf(nameAndValue.length == 2 ? nameAndValue[1] : ""));
    } catch (NumberFormatException e) {
      System.err.println(nodeId + " printed: " + line);
    }
  }

  public String nodeId() {
    return nodeId;
  }

  public long pid() {
    return process.pid();
  }

  /** Returns the last number that the process printed under a name; -1 when there is none. */
  public long told(String name) {
    return told.getOrDefault(name, -1L);
  }

  /** Sends a command to the process' standard input. */
  public void command(String command) {
    try {
      OutputStream commands = process.getOutputStream();
      commands.write((command + "\n").getBytes(StandardCharsets.UTF_8));
      commands.flush();
    } catch (IOException e) {
      throw new TrialException(nodeId + " takes no commands: see " + errors, e);
    }
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  /** Throws an exception if the process has ended. It must only end when it is killed. */
  public void mustLive() {
    if (!process.isAlive()) {
      throw new TrialException(
          nodeId + " ended with exit code " + process.exitValue() + ": see " + errors);
    }
  }

  /** Stops all threads of the process, with SIGSTOP. Needs a POSIX shell. */
  public void pause() throws IOException, InterruptedException {
    signal("STOP");
  }

  /** Resumes a paused process, with SIGCONT. */
  public void resume() throws IOException, InterruptedException {
    signal("CONT");
  }

  /** Asks the process to shut down, with SIGTERM, and does not wait for it. */
  public void terminate() throws IOException, InterruptedException {
    // Process.destroy would also close the standard input, which ends the child abruptly.
    signal("TERM");
  }

  private void signal(String name) throws IOException, InterruptedException {
    Process kill = new ProcessBuilder("sh", "-c", "kill -s " + name + " " + pid()).start();
    TrialException.unless(kill.waitFor() == 0, "SIG" + name + " cannot be sent to " + nodeId);
  }

  /** Kills the process, with SIGKILL where the system has it, and waits until it has ended. */
  public void kill() {
    process.destroyForcibly().onExit().join();
  }
}
