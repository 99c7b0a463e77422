package io.raftlog.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.RaftLogNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.util.List;

/**
 * Helpers for the main method of a program that runs as a {@link ChildProcess}. They use only the
 * oldest raftlog API, so that they work with the jars of any version.
 *
 * @param directory the directory of the test, which all its processes share
 * @param members {@code id=host:port} for each member
 */
public record NodeMain(String nodeId, Path directory, List<String> members) {
  /** Executes a line of the standard input. */
  public interface Commands {
    void execute(String line) throws InterruptedException;
  }

  /** A task with its own thread. */
  public interface Task {
    void run() throws InterruptedException;
  }

  /**
   * Reads the arguments. From now on an uncaught exception ends the process, which its parent
   * reports.
   */
  public static NodeMain begin(String[] arguments) {
    Thread.setDefaultUncaughtExceptionHandler(
        (thread, e) -> {
          e.printStackTrace();
          Runtime.getRuntime().halt(1);
        });
    return new NodeMain(
        arguments[0], Path.of(arguments[1]), List.of(arguments).subList(2, arguments.length));
  }

  /** The directory of this node's storage. */
  public Path data() {
    return directory.resolve(nodeId);
  }

  /** A builder with this node's id and the members. */
  public RaftLogNode.Builder builder(String clusterId) {
    RaftLogNode.Builder builder = RaftLogNode.builder(nodeId).cluster(clusterId);
    for (String member : members) {
      String[] idAndAddress = member.split("=", 2);
      builder.member(idAndAddress[0], idAndAddress[1]);
    }
    return builder;
  }

  /**
   * Executes each line of the standard input as a command. Returns when the input ends, which
   * happens when the parent process exits.
   */
  public static void obey(Commands commands) throws IOException, InterruptedException {
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      commands.execute(line);
    }
  }

  /** Prints a number for {@link ChildProcess#told}. */
  public static void tell(String name, long value) {
    System.out.println(name + " " + value);
  }

  /** Runs a task on a daemon thread. */
  public static void inThread(String name, Task task) {
    Thread thread =
        new Thread(
            () -> {
              try {
                task.run();
              } catch (InterruptedException e) {
                throw new IllegalStateException("this thread is never interrupted", e);
              }
            },
            name);
    thread.setDaemon(true);
    thread.start();
  }
}
