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

/** A process of the service, started from the jar as users start it, and asked over HTTP. */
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

  /** Starts a member; what it logs goes to a file in the directory. */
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

  /** Answers whether the process has answered yes. */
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

  HttpResponse<String> post(String path, String body) throws IOException, InterruptedException {
    return send(
        HttpRequest.newBuilder(address.resolve(path))
            .header("Content-Type", "text/plain; charset=utf-8")
            .POST(BodyPublishers.ofString(body)));
  }

  private static HttpResponse<String> send(HttpRequest.Builder request)
      throws IOException, InterruptedException {
    return HTTP.send(request.timeout(Duration.ofSeconds(40)).build(), BodyHandlers.ofString());
  }

  /** Kills it with SIGKILL where there is one, and waits until it is dead. */
  void kill() {
    process.destroyForcibly().onExit().join();
  }
}
