package io.raftlog.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.admin.internal.protocol.Protocol;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Runs this command line against the endpoint of the last release, and the reverse. Both must print
 * what the earlier command line prints with its own endpoint.
 */
@Tag("slow")
@EnabledIfSystemProperty(
    named = "earlier",
    matches = ".+",
    disabledReason =
        "-Dearlier does not name the jars of the last release; .ci/earlier builds them")
class EarlierBuildTest {
  private static final List<String> MODULES =
      List.of("raftlog-core", "raftlog-storage-rocksdb", "raftlog-admin", "raftlog-cli");

  private static final List<String> COMMANDS =
      List.of(
          "status",
          "subscriptions --slices",
          "subscriptions dead-letters",
          "trace orders --key k",
          "subscriptions replay orders mails failed",
          "subscriptions replay orders mails failed --offset 1 --yes",
          "subscriptions discard orders mails failed --offset 3",
          "subscriptions discard orders mails failed --offset 3 --yes",
          "subscriptions discard orders mails failed --offset 3 --yes",
          "subscriptions discard orders mails failed --before 1 --yes",
          "trace orders --offset 2",
          "subscriptions replay orders mails failed --yes",
          "trace orders --key k",
          "subscriptions --json",
          "status");

  /** One build of raftlog. The class loaders of all builds share this interface. */
  public interface Build {
    /** Runs a command, and returns its output and exit code. */
    String run(String address, String command);

    Service startService();
  }

  /** A node whose consumer group has failed on "bad0" to "bad4", and would now handle them. */
  public interface Service extends AutoCloseable {
    String address();

    /** Waits until the consumer group has committed all records. */
    void awaitIdle();

    List<String> handled();

    @Override
    void close();
  }

  @Test
  void shouldPrintTheSameResultsInBothDirections() throws Exception {
    try (URLClassLoader loader = classLoader(Path.of(System.getProperty("earlier")))) {
      Class<?> type = loader.loadClass(LoadedBuild.class.getName());
      Build earlier = (Build) type.getConstructor().newInstance();
      Build current = new LoadedBuild();
      assertThat(loader.loadClass(Main.class.getName())).isNotSameAs(Main.class);

      String expected = transcript(earlier, earlier);

      assertThat(transcript(current, earlier)).as("with the earlier endpoint").isEqualTo(expected);
      assertThat(transcript(earlier, current))
          .as("with the earlier command line")
          .isEqualTo(expected);
      assertErases(current, earlier);
      assertErases(earlier, current);
      assertDeletes(current, earlier);
      assertDeletes(earlier, current);
      assertChanges(current, earlier);
      assertChanges(earlier, current);
    }
  }

  /** The endpoint rejects the parameters and fields of a change that it does not know. */
  private static void assertChanges(Build commandLine, Build endpoint) {
    try (Service service = endpoint.startService()) {
      for (String command :
          List.of(
              "append orders --key k -H a=b" + " x".repeat(Protocol.MAX_RECORDS + 1),
              "append orders --producer p --sequence 0 y",
              "logs create audit --keep-for 1d --min-size 1GiB --max-size 2GiB --no-compression",
              "retention audit --keep-for 2d --min-size 1GiB --held-size 1GiB --yes",
              "subscriptions replay orders mails failed --from 1 --include-redelivered --yes",
              "subscriptions pause orders mails",
              "subscriptions seek orders mails start --yes",
              "subscriptions skip orders mails 0 --yes",
              "subscriptions resume orders mails",
              "members cancel")) {
        assertThat(commandLine.run(service.address(), command)).endsWith("exit code 0");
      }
      assertThat(commandLine.run(service.address(), "read orders --key k --contains tea"))
          .contains("found 1 record ");
    }
  }

  private static void assertErases(Build commandLine, Build endpoint) {
    try (Service service = endpoint.startService()) {
      commandLine.run(service.address(), "trim orders --before 1 --yes");
      for (String command : List.of("erase orders --before 1", "erase --deleted-logs")) {
        assertThat(commandLine.run(service.address(), command).lines())
            .endsWith("n1: erased", "exit code 0");
      }
    }
  }

  private static void assertDeletes(Build commandLine, Build endpoint) {
    try (Service service = endpoint.startService()) {
      commandLine.run(service.address(), "logs create audit");
      for (String command :
          List.of(
              "retention failed --max-size 1B",
              "trim orders --before 2999-01-31",
              "logs delete audit")) {
        assertThat(commandLine.run(service.address(), command)).endsWith("exit code 2");
        assertThat(commandLine.run(service.address(), command + " --yes")).endsWith("exit code 0");
      }
      assertThat(commandLine.run(service.address(), "retention failed --json"))
          .contains("\"maxBytes\":1");
    }
  }

  private static String transcript(Build commandLine, Build endpoint) {
    StringBuilder text = new StringBuilder();
    try (Service service = endpoint.startService()) {
      for (String command : COMMANDS) {
        text.append("$ %s\n%s\n".formatted(command, commandLine.run(service.address(), command)));
        service.awaitIdle();
      }
      assertThat(service.handled()).as("%s", text).containsExactly("tea", "bad1", "bad2", "bad4");
    }
    return withoutVariableParts(text.toString());
  }

  /**
   * Masks the times, and each replica's term and feature level. Removes the tables' padding, and
   * the progress lines that only a slow command prints.
   */
  private static String withoutVariableParts(String transcript) {
    return transcript
        .replaceAll(" +", " ")
        .replaceAll("(?m)^raftlog: \\w+: at offset \\d+ of \\d+\\R", "")
        .replaceAll("\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z", "TIME")
        .replaceAll("(?m)^(\\w+ n1 leader) \\d+ (.*) \\d+ ?$", "$1 TERM $2 LEVEL");
  }

  /**
   * Returns a class loader that loads raftlog from the earlier jars, and its own copy of {@link
   * LoadedBuild}. It shares this test's interfaces and all third-party libraries.
   */
  private static URLClassLoader classLoader(Path directory) throws IOException {
    List<URL> urls = new ArrayList<>();
    for (String module : MODULES) {
      urls.add(directory.resolve(module + ".jar").toUri().toURL());
    }
    urls.add(LoadedBuild.class.getProtectionDomain().getCodeSource().getLocation());
    ClassLoader shared =
        new ClassLoader(null) {
          @Override
          protected Class<?> findClass(String name) throws ClassNotFoundException {
            if (name.startsWith("io.raftlog.")
                && !name.startsWith(EarlierBuildTest.class.getName())) {
              throw new ClassNotFoundException(name);
            }
            return EarlierBuildTest.class.getClassLoader().loadClass(name);
          }
        };
    return new URLClassLoader(urls.toArray(URL[]::new), shared);
  }
}
