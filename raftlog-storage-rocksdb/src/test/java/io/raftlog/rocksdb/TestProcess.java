package io.raftlog.rocksdb;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A child JVM with the tests' class path. */
public final class TestProcess implements AutoCloseable {
  final Process process;
  public final BufferedReader out;

  /** Runs a main class with the directory as its argument. */
  public TestProcess(Class<?> main, Path directory, String... jvmOptions) throws IOException {
    this(List.of(), main, directory, jvmOptions);
  }

  /** Runs a main class through the wrapper command {@code through}, for example to set a ulimit. */
  public TestProcess(List<String> through, Class<?> main, Path directory, String... jvmOptions)
      throws IOException {
    List<String> command = new ArrayList<>(through);
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-Xmx128m"));
    command.addAll(List.of(jvmOptions));
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(main.getName(), directory.toString()));
    process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
    out =
        new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
  }

  /** Kills the process as {@code kill -9} does, and waits for it to exit. */
  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
