package io.raftlog.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.util.Map;

/** The result of {@code raftlog status}. Lives in this package to run the command in-process. */
public record StatusRun(int exitCode, String output) {
  public static StatusRun against(String address, String token) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Map<String, String> environment = Map.of("RAFTLOG_NODES", address, "RAFTLOG_TOKEN", token);
    int exitCode =
        Main.run(new Terminal(InputStream.nullInputStream(), out, out, environment), "status");
    return new StatusRun(exitCode, out.toString(UTF_8));
  }
}
