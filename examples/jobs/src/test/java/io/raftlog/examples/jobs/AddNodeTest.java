package io.raftlog.examples.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.memory.MemoryNetwork;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Grows the cluster of compose.properties as README.md describes, on an in-memory network. */
@Tag("slow")
@Tag("full")
class AddNodeTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private final MemoryNetwork network = new MemoryNetwork();
  private final List<JobsService> services = new ArrayList<>();
  private final HttpClient http = HttpClient.newHttpClient();

  @AfterEach
  void stop() {
    services.forEach(JobsService::close);
  }

  @Test
  void shouldServeEarlierJobsAndVoteOnAnAddedNode(@TempDir Path directory) throws Exception {
    String three = Files.readString(Path.of("compose.properties"));
    for (String id : List.of("n1", "n2", "n3")) {
      start(directory, three, id);
    }
    post(services.get(0), "/jobs", "{\"queue\":\"mail\",\"payload\":\"to ann\"}");

    JobsService added =
        start(
            directory,
            three + "n4.raft = n4:7400\nn4.http = 0.0.0.0:8080\nn4.admin = 127.0.0.1:7500\n",
            "n4");
    assertThat(services.get(0).node().members().add("n4", "n4:7400")).succeedsWithin(LIMIT);
    services.remove(0).close(); // A majority now needs n4.

    assertThat(post(added, "/queues/mail/lease", "{}")).contains("to ann");
  }

  private JobsService start(Path directory, String properties, String id) throws IOException {
    String local = properties.replace("/data", "data").replace("0.0.0.0:8080", "127.0.0.1:0");
    Settings settings = Settings.read(Files.writeString(directory.resolve("settings"), local));
    assertThat(settings.member(id).admin()).isEqualTo("127.0.0.1:7500");
    assertThat(Path.of("compose.yaml")).content().contains("command: [" + id + "]");
    JobsService service = JobsService.start(settings, id, network.transport());
    services.add(service);
    return service;
  }

  private String post(JobsService service, String path, String json) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + service.web().port() + path))
            .header("Idempotency-Key", path)
            .POST(BodyPublishers.ofString(json))
            .build();
    return await()
        .atMost(LIMIT)
        .until(
            () -> http.send(request, BodyHandlers.ofString()), reply -> reply.statusCode() != 503)
        .body();
  }
}
