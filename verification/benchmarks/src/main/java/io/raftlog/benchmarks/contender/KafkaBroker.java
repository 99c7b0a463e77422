package io.raftlog.benchmarks.contender;

import io.raftlog.harness.FreePorts;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.utils.Time;

/**
 * One Kafka server, both broker and KRaft controller. It is accessed by reflection, so that only a
 * run of the benchmarks downloads the server and Scala.
 */
final class KafkaBroker {
  private static final String CLUSTER_ID = "cmFmdGxvZy1iZW5jaG1hcg";

  private final Object server;

  /**
   * Formats the storage directory and creates the server. The seat lists the brokers' ports first,
   * and then the controllers' ports.
   */
  KafkaBroker(Seat seat, Map<String, String> settings)
      throws IOException, ReflectiveOperationException {
    Properties properties = properties(seat);
    properties.putAll(settings);
    Path file = seat.cluster().resolve(seat.replica() + ".properties");
    try (OutputStream out = Files.newOutputStream(file)) {
      properties.store(out, null);
    }
    Class.forName("kafka.tools.StorageTool")
        .getMethod("execute", String[].class, PrintStream.class)
        .invoke(null, new String[] {"format", "-t", CLUSTER_ID, "-c", file.toString()}, System.err);
    Class<?> config = Class.forName("kafka.server.KafkaConfig");
    server =
        Class.forName("kafka.server.KafkaRaftServer")
            .getConstructor(config, Time.class)
            .newInstance(
                config.getMethod("fromProps", Properties.class).invoke(null, properties),
                Time.SYSTEM);
  }

  private static Properties properties(Seat seat) {
    Properties properties = new Properties();
    properties.setProperty("process.roles", "broker,controller");
    properties.setProperty("node.id", String.valueOf(seat.replica()));
    properties.setProperty("log.dirs", seat.directory().toString());
    properties.setProperty(
        "listeners",
        "PLAINTEXT://"
            + address(seat, seat.replica())
            + ",CONTROLLER://"
            + address(seat, Contender.REPLICAS + seat.replica()));
    properties.setProperty("controller.listener.names", "CONTROLLER");
    properties.setProperty(
        "controller.quorum.voters",
        IntStream.range(0, Contender.REPLICAS)
            .mapToObj(i -> i + "@" + address(seat, Contender.REPLICAS + i))
            .collect(Collectors.joining(",")));
    return properties;
  }

  private static String address(Seat seat, int port) {
    return FreePorts.HOST + ":" + seat.ports().get(port);
  }

  /**
   * Starts the server. The future completes when a majority of the controllers is running and has
   * registered this broker.
   */
  CompletableFuture<?> start() {
    return CompletableFuture.runAsync(
        () -> {
          try {
            server.getClass().getMethod("startup").invoke(server);
          } catch (ReflectiveOperationException e) {
            throw new CompletionException(e);
          }
        },
        task -> new Thread(task, "kafka-startup").start());
  }
}
