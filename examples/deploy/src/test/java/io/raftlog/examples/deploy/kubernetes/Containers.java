package io.raftlog.examples.deploy.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftlog.examples.deploy.OrdersService;
import io.raftlog.harness.JavaProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Stands in for the container runtime and DNS. A container is a local JVM, a volume is a folder,
 * and DNS is a hosts file. Resource limits and network policies are ignored. Thread-safe.
 */
final class Containers {
  /** An image whose process exits immediately. Every other image runs {@link OrdersService}. */
  static final String BROKEN_IMAGE = "orders:broken";

  private final Path directory;
  private final Processes processes;
  private final ControlPlane plane;

  Containers(Path directory, Processes processes, ControlPlane plane)
      throws IOException, InterruptedException {
    this.directory = directory;
    this.processes = processes;
    this.plane = plane;
    String source = Path.of("src/test/c/pod-address.c").toAbsolutePath().toString();
    processes.run(List.of("gcc", "-shared", "-fPIC", "-o", "pod-address.so", source, "-ldl"));
  }

  /** Starts the only container of a pod. */
  Process start(JsonNode pod, String ip) throws IOException, InterruptedException {
    String name = pod.at("/metadata/name").asText();
    JsonNode container = pod.at("/spec/containers/0");
    // The Dockerfile sets these two variables.
    Map<String, String> environment =
        new HashMap<>(Map.of("DATA_DIR", "/data/node", "HTTP_PORT", "8080"));
    for (JsonNode variable : container.path("env")) {
      String field = variable.at("/valueFrom/fieldRef/fieldPath").asText();
      JsonNode value =
          field.isEmpty() ? variable.path("value") : pod.at("/" + field.replace('.', '/'));
      environment.put(variable.path("name").asText(), value.asText());
    }
    for (JsonNode mount : container.path("volumeMounts")) {
      String path = mount.path("mountPath").asText();
      Path folder = prepareVolume(pod, mount.path("name").asText());
      environment.replaceAll(
          (key, value) -> value.startsWith(path) ? folder + value.substring(path.length()) : value);
    }
    environment.putAll(Map.of("HOSTNAME", name, "POD_IP", ip, "LD_PRELOAD", "./pod-address.so"));
    JavaProcess java =
        JavaProcess.QUICK.with(
            "-Djava.net.preferIPv4Stack=true",
            "-Djdk.net.hosts.file=hosts",
            "-Djava.io.tmpdir=" + directory);
    List<String> command =
        container.path("image").asText().equals(BROKEN_IMAGE)
            ? List.of("false")
            : java.running(OrdersService.class.getName(), List.of()).command();
    return processes.start(name, command, environment);
  }

  /** Returns a volume's folder. Pods that name the same claim share its folder. */
  private Path prepareVolume(JsonNode pod, String name) throws IOException, InterruptedException {
    Path folder =
        Files.createDirectories(directory.resolve(pod.at("/metadata/name").asText()).resolve(name));
    for (JsonNode volume : pod.at("/spec/volumes")) {
      if (volume.path("name").asText().equals(name) && volume.has("persistentVolumeClaim")) {
        String claim = volume.at("/persistentVolumeClaim/claimName").asText();
        return Files.createDirectories(directory.resolve(claim));
      }
      if (volume.path("name").asText().equals(name) && volume.has("secret")) {
        JsonNode secret =
            plane.call("GET", "/secrets/" + volume.at("/secret/secretName").asText(), "");
        for (Map.Entry<String, JsonNode> file : secret.path("data").properties()) {
          Files.write(folder.resolve(file.getKey()), file.getValue().binaryValue());
        }
      }
    }
    return folder;
  }

  void runPreStopHook(JsonNode pod) throws IOException, InterruptedException {
    processes.run(
        pod.at("/spec/containers/0/lifecycle/preStop/exec/command")
            .valueStream()
            .map(JsonNode::asText)
            .toList());
  }

  /** Replaces all DNS records with the given lines of a hosts file. */
  void publish(List<String> records) throws IOException {
    Path next = Files.write(directory.resolve("hosts.next"), records);
    Files.move(next, directory.resolve("hosts"), StandardCopyOption.ATOMIC_MOVE);
  }
}
