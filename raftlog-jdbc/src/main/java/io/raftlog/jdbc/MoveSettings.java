package io.raftlog.jdbc;

import io.raftlog.RaftLogClient;
import io.raftlog.internal.shared.CredentialFiles;
import io.raftlog.netty.NettyClients;
import io.raftlog.netty.NettyDialer;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;
import javax.sql.DataSource;

/**
 * Connects {@link MoveTo} to the database and the cluster that its environment variables name. This
 * is the only class that uses the optional dependency on raftlog-transport-netty.
 */
final class MoveSettings {
  private final Map<String, String> environment;

  MoveSettings(Map<String, String> environment) {
    this.environment = environment;
  }

  DataSource dataSource() throws IOException {
    String url = required("JDBC_URL");
    Properties login = new Properties();
    optional("JDBC_USER").ifPresent(user -> login.setProperty("user", user));
    secret("JDBC_PASSWORD").ifPresent(password -> login.setProperty("password", password));
    try {
      // Unlike getConnection, getDriver keeps the URL, and any password in it, out of its error.
      return new DriverDataSource(DriverManager.getDriver(url), url, login);
    } catch (SQLException e) {
      throw new IllegalArgumentException(
          "no JDBC driver accepts JDBC_URL; use the form jdbc:postgresql://HOST:PORT/DATABASE, and add the driver to the class path",
          e);
    }
  }

  RaftLogClient startClient() throws IOException {
    NettyDialer dialer = NettyClients.dial(required("RAFTLOG_SERVERS"));
    Optional<String> authorities = optional("RAFTLOG_CA");
    if (authorities.isPresent()) {
      dialer = dialer.tls(Path.of(authorities.get()));
    } else if (optional("RAFTLOG_PLAINTEXT").filter("true"::equalsIgnoreCase).isPresent()) {
      dialer = dialer.withoutTls();
    }
    RaftLogClient.Builder builder =
        RaftLogClient.builder()
            .id("move-to-" + UUID.randomUUID().toString().substring(0, 8))
            .cluster(required("RAFTLOG_CLUSTER"))
            .token(
                secret("RAFTLOG_CLIENT_TOKEN")
                    .orElseThrow(() -> missing("RAFTLOG_CLIENT_TOKEN"))
                    .strip())
            .transport(dialer);
    try {
      return builder.start();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          e.getMessage()
              + ". For this command, RAFTLOG_CA enables TLS, and RAFTLOG_PLAINTEXT=true disables it",
          e);
    }
  }

  /**
   * Returns a secret from the file that the environment variable {@code NAME_FILE} points to or, if
   * that variable is not set, from the variable {@code NAME}.
   */
  private Optional<String> secret(String name) throws IOException {
    Optional<String> file = optional(name + "_FILE");
    if (file.isEmpty()) {
      return Optional.ofNullable(environment.get(name)).filter(value -> !value.isEmpty());
    }
    try {
      return Optional.of(CredentialFiles.readToken(Path.of(file.get())));
    } catch (IOException e) {
      throw new IOException("cannot read %s_FILE: %s".formatted(name, e), e);
    }
  }

  private Optional<String> optional(String name) {
    return Optional.ofNullable(environment.get(name))
        .map(String::strip)
        .filter(value -> !value.isEmpty());
  }

  private String required(String name) {
    return optional(name).orElseThrow(() -> missing(name));
  }

  private static IllegalArgumentException missing(String name) {
    return new IllegalArgumentException(
        "set the environment variable %s; --help lists all settings".formatted(name));
  }
}
