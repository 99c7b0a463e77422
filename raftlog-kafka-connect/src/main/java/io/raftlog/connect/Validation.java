package io.raftlog.connect;

import io.raftlog.AccessRefusedException;
import io.raftlog.Failure;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.RaftLogClient;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.internal.shared.ExportSubscription;
import io.raftlog.internal.shared.ModuleWaits;
import io.raftlog.netty.NettyClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigValue;

/** Checks a connector's settings, and tries them on the cluster. Used once, by one thread. */
final class Validation {
  private static final Duration TIMEOUT = Duration.ofSeconds(8);
  private static final String BYTE_CONVERTER =
      "org.apache.kafka.connect.converters.ByteArrayConverter";

  /** Kafka's converters, and their aliases, that reject bytes or silently turn them into text. */
  private static final Pattern UNSUITABLE =
      Pattern.compile(
          "(org\\.apache\\.kafka\\..*)?(Json|String|Simple(Header)?|Boolean|Short|Integer|Long|Float|Double)(Converter)?");

  private final Map<String, String> properties;
  private final Map<String, ConfigValue> values;

  Validation(Map<String, String> properties) {
    this.properties = properties;
    this.values = new TreeMap<>(SourceConfig.definition().validateAll(properties));
  }

  Config run() {
    if (isValid()) {
      check(new SourceConfig(properties));
    }
    List.of("key", "value", "header").forEach(this::checkConverter);
    return new Config(List.copyOf(values.values()));
  }

  private void checkConverter(String part) {
    String key = part + ".converter";
    String converter = valueOf(key);
    if (converter.isEmpty()) {
      reject(
          key,
          "set %s to %s; the worker's default converter may turn the bytes into Base64"
              .formatted(key, BYTE_CONVERTER));
    } else if (UNSUITABLE.matcher(converter).matches()
        && transformTypes().noneMatch(type -> mayChange(type, part))) {
      reject(
          key,
          "%s does not keep a record's bytes; set %s to %s, or add a transform that parses the %s"
              .formatted(converter, key, BYTE_CONVERTER, part));
    }
  }

  private Stream<String> transformTypes() {
    return Stream.of(valueOf("transforms").split(",", -1))
        .filter(alias -> !alias.isBlank())
        .map(alias -> valueOf("transforms.%s.type".formatted(alias.strip())));
  }

  /** Whether a transform may give the key, the value or a header a type other than bytes. */
  private static boolean mayChange(String transform, String part) {
    String name = transform.replace("org.apache.kafka.connect.transforms.", "");
    return switch (name) {
      case "RegexRouter",
          "TimestampRouter",
          "Filter",
          "DropHeaders",
          "SetSchemaMetadata$Key",
          "SetSchemaMetadata$Value" ->
          false;
      case "InsertHeader", "HeaderFrom$Key", "HeaderFrom$Value" -> part.equals("header");
      case "ValueToKey" -> part.equals("key");
      // The names of Kafka's other transforms end in $Key or $Value, which is the part that they
      // change. An unknown transform may change any part.
      default ->
          !name.matches("\\w+\\$(Key|Value)") || name.toLowerCase(Locale.ROOT).endsWith(part);
    };
  }

  private String valueOf(String key) {
    return Objects.requireNonNullElse(properties.get(key), "").strip();
  }

  private void check(SourceConfig config) {
    if (config.logs().isEmpty()) {
      reject(SourceConfig.LOGS, "name at least one log");
    }
    // The prefix may have 185 characters: Kafka's limit of 249 for a topic name, minus the maximum
    // of 64 for a log name.
    if (!config.topic("").matches("[A-Za-z0-9._-]{0,185}")) {
      reject(
          SourceConfig.TOPIC_PREFIX,
          "the prefix must be at most 185 letters, digits, dots, underscores or hyphens");
    }
    attempt(tokenKey(), config::token);
    attempt(SourceConfig.SERVERS, () -> NettyClients.dial(config.getString(SourceConfig.SERVERS)));
    if (isValid()) {
      attempt(SourceConfig.CA_FILE, config::dialer);
    }
    if (isValid()) {
      attempt(SourceConfig.SERVERS, () -> checkLogs(config));
    }
  }

  private void checkLogs(SourceConfig config) {
    try (RaftLogClient client = config.connect()) {
      // Read a record to check the read permission, because asking for the end offset does not need
      // that permission.
      ReadOptions one = ReadOptions.DEFAULT.withMaxRecords(1).withTimeout(TIMEOUT);
      List<CompletableFuture<ReadResult>> reads = new ArrayList<>();
      config
          .logs()
          .forEach(
              log -> attempt(SourceConfig.LOGS, () -> reads.add(client.log(log).read(0, one))));
      for (CompletableFuture<ReadResult> read : reads) {
        try {
          ModuleWaits.join(read);
        } catch (CompletionException e) {
          readFailed(Failure.of(e).cause());
        }
      }
      // Skip this check without a connector name, from which the subscription's name is derived.
      // Connect itself reports a missing name.
      if (isValid() && !valueOf("name").isEmpty()) {
        attempt("name", () -> checkSubscriptions(client, config));
      }
    }
  }

  private void checkSubscriptions(RaftLogClient client, SourceConfig config) {
    List<CompletableFuture<?>> checks = new ArrayList<>();
    for (String log : config.logs()) {
      checks.add(ExportSubscription.of(client.log(log), config.subscription()).checkPermission());
    }
    long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
    for (CompletableFuture<?> check : checks) {
      try {
        ModuleWaits.get(check, deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      } catch (ExecutionException | TimeoutException e) {
        // Report only a missing permission. Other failures, such as a timeout during an election,
        // do not mean that the settings are wrong.
        if (e.getCause() instanceof AccessRefusedException refused) {
          reject(tokenKey(), String.valueOf(refused.getMessage()));
        }
      }
    }
  }

  private void readFailed(Throwable cause) {
    String message = String.valueOf(cause.getMessage());
    if (cause instanceof AccessRefusedException) {
      reject(tokenKey(), message);
    } else if (cause instanceof IllegalArgumentException) {
      reject(SourceConfig.LOGS, message);
    } else if (!(cause instanceof OffsetTrimmedException)) {
      reject(SourceConfig.SERVERS, message);
    }
  }

  private String tokenKey() {
    return properties.containsKey(SourceConfig.TOKEN)
        ? SourceConfig.TOKEN
        : SourceConfig.TOKEN_FILE;
  }

  private void attempt(String key, Runnable check) {
    try {
      check.run();
    } catch (RuntimeException e) {
      reject(key, String.valueOf(e.getMessage()));
    }
  }

  private void reject(String key, String message) {
    ConfigValue value = values.computeIfAbsent(key, ConfigValue::new);
    if (!value.errorMessages().contains(message)) {
      value.addErrorMessage(message);
    }
  }

  private boolean isValid() {
    return values.values().stream().allMatch(value -> value.errorMessages().isEmpty());
  }
}
