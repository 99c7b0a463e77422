package io.raftlog.examples.spring;

import io.raftlog.harness.JavaProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A service instance that runs from the packaged jar in its own process, and is called over HTTP.
 */
final class ServiceProcess {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(5)).build();

  private static final String TOKEN = "0123456789abcdef";

  private final Process process;
  private final URI address;

  private ServiceProcess(Process process, URI address) {
    this.process = process;
    this.address = address;
  }

  /** Starts a member, and redirects its output to a file in {@code directory}. */
  static ServiceProcess member(
      String id, int port, Path directory, Map<String, String> members, String forClients)
      throws IOException {
    List<String> arguments = new ArrayList<>();
    arguments.addAll(
        List.of("--raftlog.serve.address=" + forClients, "--raftlog.serve.token=" + TOKEN));
    arguments.addAll(List.of("--raftlog.id=" + id, "--raftlog.data=" + directory.resolve(id)));
    members.forEach((member, at) -> arguments.add("--raftlog.members." + member + "=" + at));
    return start(id, port, directory, arguments);
  }

  static ServiceProcess client(int port, Path directory, List<String> servers) throws IOException {
    return start(
        "client",
        port,
        directory,
        List.of(
            "--raftlog.servers=" + String.join(",", servers), "--raftlog.client.token=" + TOKEN));
  }

  private static ServiceProcess start(String id, int port, Path directory, List<String> role)
      throws IOException {
    List<String> arguments = new ArrayList<>(role);
    arguments.addAll(List.of("--server.address=127.0.0.1", "--server.port=" + port));
    Process process =
        JavaProcess.QUICK
            .with("-Xmx256m")
            .runningJar(System.getProperty("service.jar"), arguments)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve(id + ".log").toFile())
            .start();
    return new ServiceProcess(process, URI.create("http://127.0.0.1:" + port));
  }

  /** Returns whether a GET of {@code path} succeeds with status 200. */
  boolean says(String path) throws InterruptedException {
    try {
      return get(path).statusCode() == 200;
    } catch (IOException e) {
      return false; // not started yet
    }
  }

  HttpResponse<String> get(String path) throws IOException, InterruptedException {
    return send(HttpRequest.newBuilder(address.resolve(path)));
  }

  HttpResponse<String> post(String path, String body, String... idempotencyKeys)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(address.resolve(path))
            .header("Content-Type", "text/plain; charset=utf-8")
            .POST(BodyPublishers.ofString(body));
    for (String key : idempotencyKeys) {
      request.header("Idempotency-Key", key);
    }
    return send(request);
  }

  private static HttpResponse<String> send(HttpRequest.Builder request)
      throws IOException, InterruptedException {
    return HTTP.send(request.timeout(Duration.ofSeconds(40)).build(), BodyHandlers.ofString());
  }

  /** Kills the process forcibly (with SIGKILL on Unix), and waits for it to exit. */
  void kill() {
    process.destroyForcibly().onExit().join();
  }
}
