package io.raftlog.examples.deploy.kubernetes;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftlog.harness.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Runs etcd, the Kubernetes API server and its controllers on loopback. Thread-safe. */
final class ControlPlane {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Path programs;
  private final Processes processes;
  private final int port = FreePorts.find(1).get(0);
  private final String token = UUID.randomUUID().toString();
  private final HttpClient client;

  /** Starts the control plane, which runs until {@code processes} is closed. */
  ControlPlane(Path programs, Path directory, Processes processes) throws Exception {
    this.programs = programs;
    this.processes = processes;
    processes.run(
        words(
            """
        openssl req -x509 -newkey rsa:2048 -noenc -subj /CN=test
        -addext subjectAltName=IP:127.0.0.1 -keyout api.key -out api.crt
        """));
    Files.writeString(directory.resolve("tokens"), token + ",test,test,system:masters\n");
    Files.writeString(
        directory.resolve("kubeconfig"),
        """
      apiVersion: v1
      kind: Config
      current-context: test
      contexts: [{name: test, context: {cluster: test, user: test, namespace: default}}]
      clusters: [{name: test, cluster: {server: "https://127.0.0.1:%d", certificate-authority: api.crt}}]
      users: [{name: test, user: {token: "%s"}}]
      """
            .formatted(port, token));
    client = HttpClient.newBuilder().sslContext(trusting(directory.resolve("api.crt"))).build();
    startServers();
  }

  private static SSLContext trusting(Path certificate)
      throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    try (InputStream pem = Files.newInputStream(certificate)) {
      store.setCertificateEntry(
          "api", CertificateFactory.getInstance("X.509").generateCertificate(pem));
    }
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }

  private void startServers() throws IOException {
    String etcd = "http://" + FreePorts.address();
    start(
        "etcd",
        """
        --data-dir=etcd --unsafe-no-fsync --listen-client-urls=%1$s --advertise-client-urls=%1$s
        --listen-peer-urls=%2$s --initial-advertise-peer-urls=%2$s --initial-cluster=default=%2$s
        """
            .formatted(etcd, "http://" + FreePorts.address()));
    start(
        "kube-apiserver",
        """
        --etcd-servers=%s --bind-address=127.0.0.1 --advertise-address=127.0.0.1 --secure-port=%d
        --tls-cert-file=api.crt --tls-private-key-file=api.key --cert-dir=.
        --token-auth-file=tokens --anonymous-auth=false --service-account-issuer=test
        --service-account-key-file=api.key --service-account-signing-key-file=api.key
        --service-cluster-ip-range=10.96.0.0/16 --endpoint-reconciler-type=none
        --disable-admission-plugins=ServiceAccount
        """
            .formatted(etcd, port));
    await("the API server")
        .atMost(Duration.ofMinutes(3))
        .ignoreExceptions()
        .until(() -> call("GET", "", "").has("spec"));
    start(
        "kube-controller-manager",
        """
        --kubeconfig=kubeconfig --secure-port=0 --leader-elect=false
        --controllers=statefulset,deployment,replicaset
        """);
  }

  private void start(String program, String arguments) throws IOException {
    processes.start(program, command(program, arguments), Map.of());
  }

  /** Runs kubectl against this control plane, and fails unless it succeeds. */
  void kubectl(String arguments) throws IOException, InterruptedException {
    System.out.println(Instant.now() + " kubectl " + arguments);
    processes.run(command("kubectl", "--kubeconfig=kubeconfig " + arguments));
  }

  private List<String> command(String program, String arguments) {
    List<String> command = new ArrayList<>(words(arguments));
    command.add(0, programs.resolve(program).toString());
    return command;
  }

  private static List<String> words(String text) {
    return List.of(text.strip().split("\\s+", -1));
  }

  /**
   * Calls the API with a path inside the default namespace. The statuses 404 and 409 are no
   * failures, because a controller may delete or replace a pod at any time.
   */
  JsonNode call(String method, String path, String body) throws IOException, InterruptedException {
    String type = method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
    HttpRequest request =
        HttpRequest.newBuilder(
                URI.create("https://127.0.0.1:" + port + "/api/v1/namespaces/default" + path))
            .header("Authorization", "Bearer " + token)
            .header("Content-Type", type)
            .method(method, BodyPublishers.ofString(body))
            .build();
    HttpResponse<String> response = client.send(request, BodyHandlers.ofString());
    if (!Set.of(200, 201, 404, 409).contains(response.statusCode())) {
      throw new IOException(request + " failed: " + response.body());
    }
    return JSON.readTree(response.body());
  }
}
