package io.raftlog.connecttests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.Gson;
import io.raftlog.harness.FreePorts;
import io.raftlog.harness.JavaProcess;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/**
 * Three raftlog members, a Kafka broker and a distributed Kafka Connect worker, each in its own
 * process. Their output is in {@code target}.
 */
final class Deployment implements AutoCloseable {
  static final Duration LIMIT = Duration.ofMinutes(3);
  private static final List<String> IDS = List.of("n1", "n2", "n3");

  /** The JVM settings. Throughput measurements use the optimizing compiler, as production does. */
  private static final JavaProcess JVM =
      Boolean.getBoolean("rate") ? JavaProcess.PLAIN.with("-XX:+UseSerialGC") : JavaProcess.QUICK;

  final String broker = FreePorts.address();
  final Map<String, String> clientAddresses = FreePorts.addressesFor(IDS);

  private final String rest = "http://" + FreePorts.address();
  private final Map<String, Process> processes = new HashMap<>();
  private final HttpClient http = HttpClient.newHttpClient();
  private final Path folder;
  private final JavaProcess kafka;

  Deployment(Path folder) {
    this.folder = folder;
    // Keep raftlog and its dependencies off the class path, so that the worker must load them from
    // the plugin.
    this.kafka =
        JVM.with("-Xms256m", "-Xmx1g", "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn")
            .withClassPath(
                Stream.of(JavaProcess.PLAIN.classPath().split(File.pathSeparator, -1))
                    .filter(
                        entry -> !new File(entry).getName().matches("(raftlog|netty|rocksdb).*"))
                    .collect(Collectors.joining(File.pathSeparator)));
  }

  void startServers() throws IOException, InterruptedException {
    String members =
        IDS.stream().map(id -> id + "=" + FreePorts.address()).collect(Collectors.joining(","));
    for (String id : IDS) {
      start(
          id,
          JVM,
          MemberMain.class.getName(),
          id,
          members,
          clientAddresses.get(id),
          folder.resolve(id).toString());
    }
    String settings =
        write(
            "broker",
            """
        process.roles=broker,controller
        node.id=1
        listeners=PLAINTEXT://%1$s,CONTROLLER://%2$s
        controller.quorum.voters=1@%2$s
        controller.listener.names=CONTROLLER
        log.dirs=%3$s
        offsets.topic.replication.factor=1
        offsets.topic.num.partitions=1
        transaction.state.log.replication.factor=1
        transaction.state.log.min.isr=1
        transaction.state.log.num.partitions=1
        group.initial.rebalance.delay.ms=0
        # Deletes the copies during the test, unless the settings from the manual keep them.
        log.retention.ms=1000
        log.retention.check.interval.ms=1000
        log.initial.task.delay.ms=0
        """
                .formatted(broker, FreePorts.address(), folder.resolve("kafka")));
    assertThat(
            start(
                    "broker",
                    kafka,
                    "kafka.tools.StorageTool",
                    "format",
                    "-t",
                    Uuid.randomUuid().toString(),
                    "-c",
                    settings)
                .waitFor())
        .isZero();
    start("broker", kafka, "kafka.Kafka", settings);
  }

  /** Starts a worker with exactly-once support, which halts at one of the {@link KillPoints}. */
  Process startWorker(String killPoint) throws IOException {
    return startWorker(killPoint, true);
  }

  Process startWorker(String killPoint, boolean isExactlyOnce) throws IOException {
    String settings =
        write(
            "worker",
            """
        bootstrap.servers=%s
        listeners=%s
        plugin.path=../../raftlog-kafka-connect/target/plugin
        plugin.discovery=service_load
        group.id=workers
        exactly.once.source.support=%s
        offset.flush.interval.ms=500
        key.converter=org.apache.kafka.connect.json.JsonConverter
        value.converter=org.apache.kafka.connect.json.JsonConverter
        config.storage.topic=configs
        config.storage.replication.factor=1
        offset.storage.topic=offsets
        offset.storage.replication.factor=1
        offset.storage.partitions=1
        status.storage.topic=statuses
        status.storage.replication.factor=1
        status.storage.partitions=1
        session.timeout.ms=6000
        heartbeat.interval.ms=1000
        scheduled.rebalance.max.delay.ms=0
        """
                .formatted(broker, rest, isExactlyOnce ? "enabled" : "disabled"));
    return start(
        "worker",
        kafka.with("-Dkill=" + killPoint),
        "org.apache.kafka.connect.cli.ConnectDistributed",
        settings);
  }

  void awaitWorker() {
    await()
        .atMost(LIMIT)
        .ignoreExceptions()
        .until(() -> request("GET", "/health", Map.of()).statusCode() == 200);
  }

  HttpResponse<String> request(String method, String path, Map<String, ?> body)
      throws IOException, InterruptedException {
    return http.send(
        HttpRequest.newBuilder(URI.create(rest + path))
            .timeout(LIMIT)
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(new Gson().toJson(body)))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private String write(String name, String text) throws IOException {
    return Files.writeString(folder.resolve(name + ".properties"), text).toString();
  }

  private Process start(String name, JavaProcess jvm, String main, String... arguments)
      throws IOException {
    Process process =
        jvm.running(main, List.of(arguments))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(new File("target", name + ".log")))
            .start();
    processes.put(name, process);
    return process;
  }

  void kill(String name) {
    processes.get(name).destroyForcibly().onExit().join();
  }

  @Override
  public void close() {
    processes.keySet().forEach(this::kill);
  }
}
