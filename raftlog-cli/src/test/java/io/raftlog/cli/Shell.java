package io.raftlog.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.LogOptions;
import io.raftlog.admin.AdminServer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.Charset;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Runs raftlog CLI commands in this JVM. Owned by the test's thread. */
final class Shell {
  static final String TOKEN = "0123456789abcdef";
  static final LogOptions QUICK =
      LogOptions.builder()
          .electionTimeout(Duration.ofMillis(300))
          .heartbeatInterval(Duration.ofMillis(20))
          .build();

  final Map<String, String> environment = new HashMap<>(Map.of("RAFTLOG_TOKEN", TOKEN));
  String input = "";
  Charset inputCharset = UTF_8;

  /** Sends later commands to this endpoint, unless they have {@code --node}. */
  void connectTo(AdminServer server) {
    connectTo(List.of(server));
  }

  void connectTo(List<AdminServer> servers) {
    environment.put(
        "RAFTLOG_NODES", String.join(",", servers.stream().map(TestCluster::address).toList()));
  }

  /** Runs a command, asserts that it succeeds, and returns its standard output. */
  String ok(String words, Object... more) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    run(Exit.OK, out, words, more);
    return out.toString(UTF_8);
  }

  /**
   * Runs a command, asserts its exit code, and returns its standard error followed by its standard
   * output.
   */
  String fails(Exit expected, String words, Object... more) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    return run(expected, out, words, more) + out.toString(UTF_8);
  }

  String run(Exit expected, ByteArrayOutputStream out, String words, Object... more) {
    String[] args =
        Stream.concat(Stream.of(words.split(" ", -1)), Stream.of(more).map(Object::toString))
            .toArray(String[]::new);
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    int code =
        Main.run(
            new Terminal(
                new ByteArrayInputStream(input.getBytes(inputCharset)), out, err, environment),
            args);
    assertThat(code).as("%s: %s%s", words, out, err).isEqualTo(expected.code);
    return err.toString(UTF_8);
  }
}
