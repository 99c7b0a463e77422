package io.raftlog.documents;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.raftlog.harness.JavaProcess;
import io.raftlog.testkit.FreePorts;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows docs/tutorial.md: runs its program as three processes, types the input of each
 * transcript, and waits for the output that the transcript shows.
 */
@Tag("slow")
@Tag("full")
class TutorialTest {
  private static final Path PAGE = Path.of("..", "..", "docs", "tutorial.md");
  private static final Pattern TRANSCRIPT = Pattern.compile("(?ms)^```text\\n(.*?)^```$");
  private static final Pattern INPUT = Pattern.compile("(n\\d)> (.*)");
  private static final Pattern ADDRESS = Pattern.compile("127\\.0\\.0\\.1:\\d+");
  private static final String TOKEN = "0123456789abcdef0123456789abcdef";
  private static final String DEAD_LETTERS = "?log=orders&name=billing&letters=failed";

  private final Map<String, Process> processes = new HashMap<>();

  /** The free address that replaces each address of the page. */
  private final Map<String, String> addresses = new HashMap<>();

  /** The output lines of the transcripts so far. */
  private final List<String> expected = new ArrayList<>();

  private final HttpClient http = HttpClient.newHttpClient();
  @TempDir Path folder;

  @AfterEach
  void killProcesses() throws InterruptedException {
    for (Process process : processes.values()) {
      process.destroyForcibly().waitFor();
    }
  }

  @Test
  void shouldPrintWhatTheTutorialShows() throws Exception {
    Iterator<String> transcripts =
        TRANSCRIPT.matcher(Files.readString(PAGE)).results().map(m -> m.group(1)).iterator();
    createProject();

    for (String id : List.of("n1", "n2", "n3")) {
      start(id);
    }
    follow(transcripts.next()); // the start
    follow(transcripts.next()); // appends and a read

    processes.get("n1").destroyForcibly().waitFor();
    follow(transcripts.next()); // appends without n1
    start("n1");
    follow(transcripts.next()); // n1 has caught up

    follow(transcripts.next()); // the failing order
    eventually(
        () ->
            assertThat(console("GET", "dead-letters" + DEAD_LETTERS).toString())
                .contains("NoSuchFileException", "prices/cake"));
    Files.writeString(folder.resolve("prices/cake"), "4.20\n");
    replayAsTheConsoleDoes();
    follow(transcripts.next()); // the replayed order

    assertThat(transcripts).isExhausted();

    // The command must also show the orders that do not fit into one read.
    follow("n1> order ann tea\n".repeat(10) + "n1> order zoe tea\nn1> read");
    eventually(
        () ->
            assertThat(folder.resolve("n1.out"))
                .content()
                .containsPattern("] offset \\d+: tea for zoe"));
  }

  private void createProject() throws IOException {
    String program =
        ADDRESS
            .matcher(DocumentedCodeTest.blocks(PAGE).get(0))
            .replaceAll(
                m -> addresses.computeIfAbsent(m.group(), old -> "127.0.0.1:" + FreePorts.next()));
    Files.writeString(folder.resolve("Shop.java"), program);
    Files.writeString(folder.resolve("token"), TOKEN + "\n");
    Files.writeString(Files.createDirectory(folder.resolve("prices")).resolve("tea"), "3.50\n");
  }

  private void start(String id) throws IOException {
    processes.put(
        id,
        JavaProcess.QUICK
            .withNativeAccess()
            .running("Shop.java", List.of(id))
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(Redirect.appendTo(folder.resolve(id + ".out").toFile()))
            .start());
  }

  private void follow(String transcript) throws IOException {
    for (String line : transcript.lines().toList()) {
      Matcher input = INPUT.matcher(line);
      if (input.matches()) {
        OutputStream terminal = processes.get(input.group(1)).getOutputStream();
        terminal.write((input.group(2) + "\n").getBytes(UTF_8));
        terminal.flush();
      } else {
        awaitOutput(withoutWhatVaries(line));
      }
    }
  }

  /** Waits until a line was printed as often as the transcripts have shown it. */
  private void awaitOutput(String line) {
    expected.add(line);
    eventually(
        () -> {
          List<String> printed = new ArrayList<>();
          for (String id : processes.keySet()) {
            Files.readAllLines(folder.resolve(id + ".out"))
                .forEach(output -> printed.add(withoutWhatVaries(output)));
          }
          assertThat(Collections.frequency(printed, line))
              .as("occurrences of \"%s\" in %s", line, printed)
              .isGreaterThanOrEqualTo(Collections.frequency(expected, line));
        });
  }

  /** Removes the pid, and the id of the process that owns a slice. */
  private static String withoutWhatVaries(String line) {
    return line.replaceFirst("pid \\d+", "pid").replaceFirst("^\\[n\\d] (?=billing|charged)", "");
  }

  private void replayAsTheConsoleDoes() throws IOException, InterruptedException {
    JsonObject preview =
        console("GET", "dead-letters/preview" + DEAD_LETTERS + "&action=replay&offset=0");
    for (JsonElement element : preview.getAsJsonArray("steps")) {
      JsonObject step = element.getAsJsonObject();
      String route = step.get("route").getAsString();
      JsonObject result = console("POST", route + DEAD_LETTERS + "&until=" + step.get("until"));
      assertThat(result.get("nextOffset")).isEqualTo(step.get("until"));
    }
  }

  private JsonObject console(String method, String route) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(
                URI.create("http://" + addresses.get("127.0.0.1:7501") + "/v1/" + route))
            .header("Authorization", "Bearer " + TOKEN)
            .method(method, HttpRequest.BodyPublishers.noBody())
            .timeout(Duration.ofMinutes(1))
            .build();
    HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return JsonParser.parseString(response.body()).getAsJsonObject();
  }

  private static void eventually(ThrowingRunnable assertion) {
    await().atMost(Duration.ofMinutes(2)).untilAsserted(assertion);
  }
}
