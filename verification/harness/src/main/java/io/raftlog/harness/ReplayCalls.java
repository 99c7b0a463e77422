package io.raftlog.harness;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Replays dead letters through a member's admin endpoint on loopback, as a plain {@code raftlog
 * subscriptions replay --yes} does.
 *
 * @param port the endpoint's port
 * @param token the endpoint's token
 */
public record ReplayCalls(int port, String token) {
  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static final Pattern STEP = Pattern.compile("\"route\":\"([^\"]+)\",\"until\":(\\d+)");
  private static final Pattern NEXT_OFFSET = Pattern.compile("\"nextOffset\":(\\d+)");

  /** Replays all pending dead letters of a group, and returns the preview's JSON. */
  public String replay(String log, String group, String deadLetterLog)
      throws IOException, InterruptedException {
    String query = "?log=%s&name=%s&letters=%s".formatted(log, group, deadLetterLog);
    String preview = call("GET", "dead-letters/preview" + query + "&action=replay");
    for (MatchResult step : STEP.matcher(preview).results().toList()) {
      long until = Long.parseLong(step.group(2));
      long next;
      do {
        String response = call("POST", step.group(1) + query + "&until=" + until);
        MatchResult progress = NEXT_OFFSET.matcher(response).results().findAny().orElseThrow();
        next = Long.parseLong(progress.group(1));
      } while (next < until);
    }
    return preview;
  }

  private String call(String method, String route) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + FreePorts.HOST + ":" + port + "/v1/" + route))
            .header("Authorization", "Bearer " + token)
            .method(method, HttpRequest.BodyPublishers.noBody())
            .timeout(Duration.ofMinutes(1))
            .build();
    HttpResponse<String> response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() != 200) {
      throw new IOException("%s %s failed: %s".formatted(method, route, response.body()));
    }
    return response.body();
  }
}
