package io.raftlog.jepsen.cluster;

import io.raftlog.jepsen.node.ClientMain;
import io.raftlog.jepsen.node.NodeMain;
import java.util.Collection;
import java.util.Map;

/**
 * Generates the shell script that a container runs. The script uses {@code exec}, so the JVM
 * replaces the shell.
 */
final class NodeScript {
  /** The directory in which {@link ClassPath} puts RocksDB's native library. */
  private static final String LIBRARIES = "/app/native";

  /** The options of every JVM. RocksDB loads its unpacked native library. */
  private static final String OPTIONS =
      " -XX:+UseSerialGC -XX:+ExitOnOutOfMemoryError"
          + " -Djava.library.path="
          + LIBRARIES
          + " -XX:+IgnoreUnrecognizedVMOptions --enable-native-access=ALL-UNNAMED"
          + " --sun-misc-unsafe-memory-access=allow"
          + " -Dorg.slf4j.simpleLogger.defaultLogLevel=info"
          + " -Dorg.slf4j.simpleLogger.showDateTime=true"
          + " -Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS";

  /** A JVM that has a small heap and starts quickly, as these processes are killed often. */
  private static final String JVM = "java -Xmx256m -XX:TieredStopAtLevel=1" + OPTIONS;

  /** A JVM with the heap that the manual recommends, and the directory of its certificate. */
  private static final String PRODUCTION_JVM =
      "java -Xms512m -Xmx512m -D" + NodeMain.TLS_PROPERTY + "=/app" + OPTIONS;

  private NodeScript() {}

  static String ofClient(String name, String classPath, Collection<String> members) {
    return String.join(
            " ",
            "exec",
            JVM,
            "-cp",
            classPath,
            ClientMain.class.getName(),
            name,
            String.join(" ", members))
        + output(name);
  }

  private static String output(String name) {
    return " >> /logs/" + name + ".log 2>&1";
  }

  static String of(
      String name,
      String classPath,
      Map<String, String> addresses,
      boolean proxied,
      boolean shiftsClock) {
    StringBuilder script = new StringBuilder();
    if (shiftsClock) {
      script.append("export FAKETIME_TIMESTAMP_FILE=/clocks/").append(name);
      // Without FAKETIME_FORCE_MONOTONIC_FIX=0, timed waits return immediately, and the JVM spins.
      script.append(" FAKETIME_CACHE_DURATION=1 DONT_FAKE_MONOTONIC=1");
      script.append(" FAKETIME_FORCE_MONOTONIC_FIX=0");
      script.append(" LD_PRELOAD=").append(Capabilities.FAKETIME).append("; ");
    }
    return script + member(JVM, name, classPath, addresses, proxied);
  }

  static String ofProduction(String name, String classPath, Map<String, String> addresses) {
    return member(PRODUCTION_JVM, name, classPath, addresses, false);
  }

  private static String member(
      String jvm, String name, String classPath, Map<String, String> addresses, boolean proxied) {
    StringBuilder script = new StringBuilder();
    script.append("exec ").append(jvm).append(" -cp ").append(classPath).append(' ');
    script.append(NodeMain.class.getName()).append(' ').append(name).append(" /data/node ");
    script.append(proxied ? "proxied" : "direct");
    addresses.forEach(
        (member, address) -> script.append(' ').append(member).append('=').append(address));
    return script + output(name);
  }
}
