package io.raftlog.documents;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.RaftLogNode;
import io.raftlog.admin.AdminServer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/** Makes an operator's calls through a temporary admin endpoint. */
final class AdminCalls {
  private AdminCalls() {}

  /** Replays offset 0 of the log {@code failed} to a group of the log {@code orders}. */
  static void replayFirstDeadLetter(RaftLogNode node, String group) throws Exception {
    try (AdminServer admin =
        AdminServer.builder(node).address("127.0.0.1:0").token(DrillService.TOKEN).start()) {
      String route = "/v1/replay/group?log=orders&name=" + group + "&letters=failed&until=1";
      HttpRequest request =
          HttpRequest.newBuilder(
                  URI.create("http://127.0.0.1:" + admin.address().getPort() + route))
              .header("Authorization", "Bearer " + DrillService.TOKEN)
              .POST(HttpRequest.BodyPublishers.noBody())
              .build();
      var response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
      assertThat(response.statusCode()).as("%s", response.body()).isEqualTo(200);
    }
  }
}
