package io.raftlog.connect;

import io.raftlog.RaftLogClient;
import io.raftlog.internal.shared.CredentialFiles;
import io.raftlog.internal.shared.subscriptions.SubscriptionKind;
import io.raftlog.netty.NettyClients;
import io.raftlog.netty.NettyDialer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;

/** The settings of a connector or task. Immutable. */
final class SourceConfig extends AbstractConfig {
  static final String SERVERS = "raftlog.servers";
  static final String CLUSTER = "raftlog.cluster";
  static final String TOKEN = "raftlog.token";
  static final String TOKEN_FILE = "raftlog.token.file";
  static final String CA_FILE = "raftlog.ca.file";
  static final String PLAINTEXT = "raftlog.plaintext";
  static final String LOGS = "raftlog.logs";
  static final String RETRY_TIMEOUT = "raftlog.retry.timeout.ms";
  static final String TOPIC_PREFIX = "topic.prefix";

  /**
   * The logs of one task. They need their own key: if {@link #LOGS} comes from a config provider,
   * Connect puts the provider's variable back into each task's settings.
   */
  static final String TASK_LOGS = "raftlog.task.logs";

  /**
   * The default time for which a task retries before it fails: one hour. Connect never restarts a
   * failed task, so the timeout must outlast an ordinary outage.
   */
  private static final long DEFAULT_RETRY_TIMEOUT_MILLIS = 3_600_000;

  SourceConfig(Map<String, String> properties) {
    super(definition(), properties, false);
  }

  static ConfigDef definition() {
    return new ConfigDef()
        .define(
            SERVERS,
            ConfigDef.Type.STRING,
            Importance.HIGH,
            "The members' client addresses, as host:port, separated by commas.")
        .define(CLUSTER, ConfigDef.Type.STRING, Importance.HIGH, "The name of the raftlog cluster.")
        .define(LOGS, ConfigDef.Type.LIST, Importance.HIGH, "The logs to copy.")
        .define(
            TOKEN_FILE,
            ConfigDef.Type.STRING,
            null,
            Importance.HIGH,
            "A file with the token, which is read again for each connection.")
        .define(
            TOKEN,
            ConfigDef.Type.PASSWORD,
            null,
            Importance.MEDIUM,
            "The token itself, for use with a config provider.")
        .define(
            CA_FILE,
            ConfigDef.Type.STRING,
            null,
            Importance.HIGH,
            "A PEM file with the CA certificates that verify the members.")
        .define(
            PLAINTEXT,
            ConfigDef.Type.BOOLEAN,
            false,
            Importance.LOW,
            "Whether to connect without TLS, on a network that is already encrypted. Ignored if raftlog.ca.file is set.")
        .define(
            RETRY_TIMEOUT,
            ConfigDef.Type.LONG,
            DEFAULT_RETRY_TIMEOUT_MILLIS,
            ConfigDef.Range.atLeast(-1),
            Importance.MEDIUM,
            "How long a task retries while a log is unavailable before it fails, in milliseconds. Use -1 to retry indefinitely.")
        .define(
            TOPIC_PREFIX,
            ConfigDef.Type.STRING,
            "",
            Importance.MEDIUM,
            "The text before the log's name in the name of its topic.");
  }

  /** Returns the logs to copy, without duplicates. */
  List<String> logs() {
    return getList(LOGS).stream().filter(log -> !log.isEmpty()).distinct().toList();
  }

  /**
   * Returns the logs of a task. A configuration that an earlier build stored has only {@link
   * #LOGS}.
   */
  List<String> logsOfTask() {
    return originals().get(TASK_LOGS) instanceof String share ? List.of(share.split(",")) : logs();
  }

  long retryTimeoutMillis() {
    long millis = getLong(RETRY_TIMEOUT);
    return millis < 0 ? Long.MAX_VALUE : millis;
  }

  /** Whether Connect skips a record that it cannot transform, convert or send. */
  boolean toleratesErrors() {
    return hasSetting("errors.tolerance", "all");
  }

  boolean requiresExactlyOnce() {
    return hasSetting("exactly.once.support", "required");
  }

  private boolean hasSetting(String key, String value) {
    return value.equalsIgnoreCase(String.valueOf(originals().get(key)).strip());
  }

  String topic(String log) {
    return getString(TOPIC_PREFIX) + log;
  }

  String connectorName() {
    return String.valueOf(originals().getOrDefault("name", "raftlog"));
  }

  String subscription() {
    return SubscriptionKind.CONNECTOR.prefix() + connectorName();
  }

  String token() {
    String file = getString(TOKEN_FILE);
    Password token = getPassword(TOKEN);
    if (file == null && token != null) {
      return token.value();
    }
    if (file == null || token != null) {
      throw new ConfigException("set exactly one of %s and %s".formatted(TOKEN_FILE, TOKEN));
    }
    try {
      return CredentialFiles.readToken(Path.of(file));
    } catch (IOException e) {
      throw new ConfigException("cannot read the token file: " + e);
    }
  }

  NettyDialer dialer() {
    NettyDialer dialer = NettyClients.dial(getString(SERVERS));
    String authorities = getString(CA_FILE);
    if (authorities != null) {
      return dialer.tls(Path.of(authorities));
    }
    return getBoolean(PLAINTEXT) ? dialer.withoutTls() : dialer;
  }

  /** Starts a client, which connects in the background. */
  RaftLogClient connect() {
    return RaftLogClient.builder()
        .cluster(getString(CLUSTER))
        .token(this::token)
        .transport(dialer())
        .start();
  }
}
