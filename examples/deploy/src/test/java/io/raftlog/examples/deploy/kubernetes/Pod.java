package io.raftlog.examples.deploy.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/**
 * One pod's life, from its scheduling to its deletion. Only the readiness probe runs, and a
 * container that exits is not restarted. One thread calls {@link #call}; any thread may call the
 * other methods.
 */
final class Pod implements Callable<Void> {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  enum State {
    UNREADY,
    READY,
    /** The container has received SIGTERM, and is still running. */
    STOPPING,
    EXITED
  }

  private final JsonNode object;
  private final String ip;
  private final ControlPlane plane;
  private final Containers containers;
  private volatile State state = State.UNREADY;

  /** The end of the grace period, or null until the pod is deleted. */
  private volatile Instant killTime;

  Pod(JsonNode object, String ip, ControlPlane plane, Containers containers) {
    this.object = object;
    this.ip = ip;
    this.plane = plane;
    this.containers = containers;
  }

  String name() {
    return object.at("/metadata/name").asText();
  }

  String image() {
    return object.at("/spec/containers/0/image").asText();
  }

  State state() {
    return state;
  }

  /** Returns whether a Service would route requests to this pod. */
  boolean isServing() {
    return state == State.READY && killTime == null;
  }

  /** Returns the pod's line in a hosts file, with the names that a headless Service gives it. */
  String dnsRecord() {
    String service = object.at("/spec/subdomain").asText();
    return ip + " " + (service.isEmpty() ? name() : name() + "." + service + " " + service);
  }

  void terminateBy(Instant time) {
    killTime = time;
  }

  HttpResponse<String> send(String method, String path, String body, Duration timeout)
      throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + ip + ":8080" + path))
            .method(method, BodyPublishers.ofString(body))
            .timeout(timeout)
            .build();
    return HTTP.send(request, BodyHandlers.ofString());
  }

  @Override
  public Void call() throws IOException, InterruptedException {
    // The API server grants a grace period only to a pod that is bound to a host.
    plane.call(
        "POST",
        "/pods/" + name() + "/binding",
        """
        {"metadata": {"name": "%s"}, "target": {"name": "host"}}
        """
            .formatted(name()));
    Process process = containers.start(object, ip);
    probeUntilDeleted(process);
    if (process.isAlive()) {
      containers.runPreStopHook(object);
      process.destroy();
      report(State.STOPPING);
      process.waitFor(Duration.between(Instant.now(), killTime).toMillis(), TimeUnit.MILLISECONDS);
      process.destroyForcibly().waitFor();
    }
    report(State.EXITED);
    plane.call("DELETE", "/pods/" + name(), "{\"gracePeriodSeconds\": 0}");
    return null;
  }

  private void probeUntilDeleted(Process process) throws IOException, InterruptedException {
    JsonNode probe = object.at("/spec/containers/0/readinessProbe");
    int failures = 0;
    while (killTime == null) {
      failures = passes(probe) ? 0 : failures + 1;
      if (!process.isAlive()) {
        report(State.EXITED);
      } else if (failures == 0) {
        report(State.READY);
      } else if (failures >= probe.path("failureThreshold").asInt()) {
        report(State.UNREADY);
      }
      TimeUnit.SECONDS.sleep(probe.path("periodSeconds").asLong());
    }
  }

  private boolean passes(JsonNode probe) throws InterruptedException {
    Duration timeout = Duration.ofSeconds(probe.path("timeoutSeconds").asLong());
    try {
      return send("GET", probe.at("/httpGet/path").asText(), "", timeout).statusCode() == 200;
    } catch (IOException e) {
      return false;
    }
  }

  private void report(State next) throws IOException, InterruptedException {
    if (state == next) {
      return;
    }
    state = next;
    System.out.println(Instant.now() + " " + this);
    plane.call(
        "PATCH",
        "/pods/" + name() + "/status",
        """
        {"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "%s", "lastTransitionTime": "%s"}]}}
        """
            .formatted(next == State.READY ? "True" : "False", Instant.now()));
  }

  @Override
  public String toString() {
    return name() + " (" + image() + ") " + state;
  }
}
