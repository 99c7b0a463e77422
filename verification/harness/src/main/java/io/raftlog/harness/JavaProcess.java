package io.raftlog.harness;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Builds the command line of another JVM of the running JDK. */
public record JavaProcess(List<String> flags, String classPath) {
  /** A JVM with this JVM's class path and no flags. */
  public static final JavaProcess PLAIN =
      new JavaProcess(List.of(), System.getProperty("java.class.path"));

  /** For a JVM whose quick start matters more than its peak performance. */
  public static final JavaProcess QUICK = PLAIN.with("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

  /** The path of a program of the running JDK, such as {@code javac}. */
  public static String tool(String name) {
    return Path.of(System.getProperty("java.home"), "bin", name).toString();
  }

  /** Returns a copy with additional JVM flags. */
  public JavaProcess with(String... more) {
    return with(List.of(more));
  }

  /** Returns a copy with additional JVM flags. */
  public JavaProcess with(List<String> more) {
    return new JavaProcess(Stream.concat(flags.stream(), more.stream()).toList(), classPath);
  }

  /** Lets Netty and RocksDB use native code and Unsafe. JDK 17 does not know all these flags. */
  public JavaProcess withNativeAccess() {
    return with(
        "-XX:+IgnoreUnrecognizedVMOptions",
        "--enable-native-access=ALL-UNNAMED",
        "--sun-misc-unsafe-memory-access=allow");
  }

  public JavaProcess withClassPath(String other) {
    return new JavaProcess(flags, other);
  }

  /** Prepares to run a class or a source file. */
  public ProcessBuilder running(String main, List<String> arguments) {
    return command(List.of("-classpath", classPath, main), arguments);
  }

  /** Prepares to run a jar, which has its own class path. */
  public ProcessBuilder runningJar(String jar, List<String> arguments) {
    return command(List.of("-jar", jar), arguments);
  }

  private ProcessBuilder command(List<String> program, List<String> arguments) {
    List<String> command = new ArrayList<>(List.of(tool("java")));
    command.addAll(flags);
    command.addAll(program);
    command.addAll(arguments);
    return new ProcessBuilder(command);
  }
}
