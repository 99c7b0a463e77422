package io.raftlog.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlog.LogOptions;
import io.raftlog.RaftLogNode;
import io.raftlog.admin.internal.protocol.PageCodec;
import io.raftlog.admin.internal.protocol.Protocol;
import io.raftlog.admin.internal.protocol.Route;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AdminServerTest {
  private static final String TOKEN = "0123456789abcdef";

  private final RaftLogNode node =
      RaftLogNode.builder("n1")
          .cluster("test")
          .member("n1", "n1")
          .transport(new MemoryNetwork().transport())
          .storage(new MemoryStorage())
          .log(
              "orders",
              LogOptions.builder()
                  .maxPayloadBytes(100)
                  .maxInFlightAppends(4)
                  .electionTimeout(Duration.ofMillis(100))
                  .heartbeatInterval(Duration.ofMillis(10))
                  .build())
          .start();
  private final AdminServer server = builder().start();

  @AfterEach
  void close() {
    server.close();
    node.close();
  }

  @Test
  void shouldRejectInsecureOrInvalidSettings() {
    assertThatThrownBy(() -> AdminServer.builder(node).address("127.0.0.1:0").start())
        .hasMessageContaining("needs a token");
    assertThatThrownBy(() -> builder().token("secret"))
        .hasMessageContaining("16 to 256")
        .hasMessageNotContaining("secret");
    assertThatThrownBy(() -> builder().address("0.0.0.0:0").start())
        .hasMessageContaining("needs TLS");
    assertThatThrownBy(() -> builder().address("7500").start()).hasMessageContaining("HOST:PORT");
  }

  @Test
  void shouldAcceptTheAuthorizationSchemeInAnyCase() throws IOException {
    try (Socket socket = connect(server)) {
      String request = "GET /v1/status HTTP/1.0\r\nAuthorization: bearer " + TOKEN + "\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(UTF_8));

      assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
          .startsWith("HTTP/1.1 200");
    }
  }

  @Test
  void shouldRevealNothingWithoutTheToken() throws IOException {
    for (String wrong : List.of("", TOKEN + "0", TOKEN.substring(1))) {
      assertThat(call(server, wrong, "GET /v1/status", ""))
          .startsWith("HTTP/1.1 401")
          .doesNotContain("orders");
    }
    assertThat(get("status")).contains("\"log\":\"orders\"");
  }

  @Test
  void shouldRejectChangesWhenReadOnly() throws IOException {
    try (AdminServer readOnly = builder().readOnly(true).start()) {
      assertThat(call(readOnly, TOKEN, "POST /v1/transfer?log=orders", ""))
          .startsWith("HTTP/1.1 403");
      assertThat(call(readOnly, TOKEN, "GET /v1/records?log=orders", ""))
          .startsWith("HTTP/1.1 200");
    }
  }

  @Test
  void shouldPermitOnlyReadsWithTheReadOnlyToken() throws IOException {
    String viewer = "viewer-" + TOKEN;
    try (AdminServer both = builder().readOnlyToken(viewer).start()) {
      assertThat(call(both, viewer, "POST /v1/trim?log=orders&before=0", ""))
          .startsWith("HTTP/1.1 403");
      assertThat(call(both, viewer, "GET /v1/overview", "")).contains("\"readOnly\":true");
      assertThat(call(both, TOKEN, "GET /v1/overview", "")).contains("\"readOnly\":false");
    }
    assertThatThrownBy(() -> builder().readOnlyToken(TOKEN).start())
        .hasMessageContaining("must differ");
    assertThatThrownBy(() -> builder().readOnlyToken(""))
        .hasMessageContaining("read-only token must have");
    assertThatThrownBy(
            () ->
                AdminServer.builder(node)
                    .address("127.0.0.1:0")
                    .console(true)
                    .readOnlyToken(viewer)
                    .start())
        .hasMessageContaining("needs a token");
  }

  @Test
  void shouldFollowReplacedTokenFiles(@TempDir Path folder) throws IOException {
    Path admin = Files.writeString(folder.resolve("admin"), "old-" + TOKEN);
    Path viewer = Files.writeString(folder.resolve("viewer"), "old-viewer-" + TOKEN);
    try (AdminServer both = builder().tokenFile(admin).readOnlyTokenFile(viewer).start()) {
      Files.writeString(admin, "new-" + TOKEN + "\n");
      Files.writeString(viewer, "viewer-" + TOKEN);

      awaitOverview(both, "new-" + TOKEN, "\"readOnly\":false");
      awaitOverview(both, "viewer-" + TOKEN, "\"readOnly\":true");
      for (String old : List.of("old-" + TOKEN, "old-viewer-" + TOKEN)) {
        assertThat(call(both, old, "GET /v1/overview", "")).startsWith("HTTP/1.1 401");
      }
    }
  }

  @Test
  void shouldNotPromoteTheReadOnlyTokenIfAFileIsReplacedByMistake(@TempDir Path folder)
      throws IOException {
    String viewerToken = "viewer-" + TOKEN;
    Path admin = Files.writeString(folder.resolve("admin"), TOKEN);
    Path viewer = Files.writeString(folder.resolve("viewer"), viewerToken);
    try (AdminServer both = builder().tokenFile(admin).readOnlyTokenFile(viewer).start()) {
      Files.writeString(viewer, "short");
      Files.writeString(admin, viewerToken);

      awaitOverview(both, TOKEN, "HTTP/1.1 401");
      assertThat(call(both, viewerToken, "GET /v1/overview", "")).contains("\"readOnly\":true");
      assertThat(call(both, "short", "GET /v1/overview", "")).startsWith("HTTP/1.1 401");
    }
  }

  private void awaitOverview(AdminServer from, String token, String expected) {
    await().until(() -> call(from, token, "GET /v1/overview", "").contains(expected));
  }

  @Test
  void shouldRequireTheTokenForEverythingButTheConsoleFiles() throws IOException {
    assertThat(call(server, "", "GET /", "")).startsWith("HTTP/1.1 401");
    try (AdminServer console = builder().console(true).start()) {
      for (String route :
          List.of(
              "GET /v1/overview",
              "OPTIONS /v1/overview",
              "GET /v1/trace?log=orders&key=k",
              "GET /../AdminServer.class",
              "POST /")) {
        assertThat(call(console, "", route, ""))
            .as(route)
            .startsWith("HTTP/1.1 401")
            .containsIgnoringCase("X-Frame-Options: DENY")
            .doesNotContainIgnoringCase("Access-Control");
      }
    }
  }

  @Test
  void shouldTruncateTextAtACharacterBoundary() throws IOException {
    post("{'payloads':[{'text':'a\\u20acb'}]}");

    assertThat(get("records?log=orders&shorten=3")).contains("{\"text\":\"a\",\"size\":5}");
    assertThat(get("records?log=orders&shorten=5")).contains("{\"text\":\"a€b\"}");
    assertThat(post("{'payloads':[{'text':'a','size':5}]}")).contains("was shortened");
  }

  @Test
  void shouldReportAnUnreachablePeerWithoutAMajority() throws IOException {
    try (RaftLogNode alone =
            RaftLogNode.builder("n1")
                .cluster("test")
                .member("n1", "n1")
                .member("n2", "n2")
                .transport(new MemoryNetwork().transport())
                .storage(new MemoryStorage())
                .log("orders")
                .start();
        AdminServer endpoint =
            AdminServer.builder(alone).address("127.0.0.1:0").token(TOKEN).start()) {
      assertThat(call(endpoint, TOKEN, "GET /v1/overview", ""))
          .contains("n1 cannot reach n2", "{\"node\":\"n2\",\"connected\":false");
    }
  }

  @Test
  void shouldRejectBadAndOversizedRequests() throws IOException {
    for (String body : List.of("", "{", "{}", "[]", "{'payloads':[null]}", payloads(1_001))) {
      assertThat(post(body)).as(body).startsWith("HTTP/1.1 400");
    }
    for (String query :
        List.of(
            "limit=1001", "from=-1", "from=x", "from=0&last=1", "local=1", "timeoutMillis=60001")) {
      assertThat(get("records?log=orders&" + query)).as(query).startsWith("HTTP/1.1 400");
    }
    assertThat(post(" ".repeat(Protocol.MAX_BODY_BYTES + 1))).startsWith("HTTP/1.1 413");
    assertThat(get("status?log=" + "x".repeat(2_048))).startsWith("HTTP/1.1 413");
    assertThat(get("records?log=other")).startsWith("HTTP/1.1 404");
  }

  @Test
  void shouldRejectAnUnknownParameterOfEveryChangeWithoutShowingItsValue() throws IOException {
    for (Route<?> route : Route.all().stream().filter(Route::isPost).toList()) {
      assertThat(call(server, TOKEN, route + "?dryRun=" + TOKEN, "{}"))
          .as("%s", route)
          .startsWith("HTTP/1.1 400")
          .contains("unknown parameter dryRun")
          .doesNotContain(TOKEN);
    }
    assertThat(call(server, TOKEN, "POST /v1/trim?" + TOKEN, ""))
        .contains("unknown parameter")
        .doesNotContain(TOKEN);
    assertThat(get("records?log=orders&filterOfALaterBuild=1")).startsWith("HTTP/1.1 200");
  }

  @Test
  void shouldChangeNothingIfPartOfARequestWouldBeIgnored() throws IOException {
    post(payloads(3));
    node.log("orders").subscription("mails").join().close();

    for (String request :
        List.of(
            "trim?log=orders&before=2&dryRun=true",
            "trim?log=orders&before=1&before=2",
            "subscriptions?log=orders&name=mails&action=remove&offset=1",
            "subscriptions?log=orders&name=mails&action=seek&earliest=true&offset=1",
            "subscriptions?log=orders&name=mails&action=rewind&earliest=true&offset=x",
            "logs/create?log=other&minBytes=2000000&keepBytes=3000000",
            "members?action=add&old=n1&id=n2&address=n2")) {
      assertThat(call(server, TOKEN, "POST /v1/" + request, ""))
          .as(request)
          .startsWith("HTTP/1.1 400");
    }
    for (String body : List.of("{\"dryRun\":true}", "dryRun=true")) {
      assertThat(call(server, TOKEN, "POST /v1/trim?log=orders&before=2", body))
          .as(body)
          .startsWith("HTTP/1.1 400");
    }

    assertThat(node.log("orders").status().startOffset()).isZero();
    assertThat(node.log("orders").subscriptions()).hasSize(1);
  }

  @Test
  void shouldAppendNothingIfPartOfTheBodyIsUnknownOrInvalid() throws IOException {
    for (String body :
        List.of(
            "{'producerId':'p','payloads':[{'text':'a'}]}",
            "{'sequence':0,'payloads':[{'text':'a'}]}",
            "{'sequence':7,'headers':[],'payloads':[{'text':'a'}]}",
            "{'payloads':[{'text':'a','key':{'text':'k'}}]}",
            "{'payloads':[{'text':'a'},{'value':'b'}]}",
            "{'payloads':[{'text':'a'},{'base64':'?'}]}",
            "{'key':{},'payloads':[{'text':'a'}]}",
            "{'payloads':[{'text':'" + "a".repeat(101) + "'}]}")) {
      assertThat(post(body)).as(body).startsWith("HTTP/1.1 400");
    }

    assertThat(get("records?log=orders")).contains("\"endOffset\":0");
  }

  @Test
  void shouldNameTheInvalidPartOfABody() throws IOException {
    String valid = "'payloads':[{'text':'a'}]";
    Map<String, String> messages =
        Map.of(
            "{" + valid + "," + valid + "}",
            "repeated field payloads",
            "{'payloads':[{'text':'a','text':'b'}]}",
            "repeated field text",
            "{'producerId':null," + valid + "}",
            "unknown field producerId",
            "{" + valid + "}{" + valid + "}",
            "text follows the JSON object",
            "{'payloads':[{'text':'a'},null]}",
            "payloads[1] must not be null",
            "{'headers':[null]," + valid + "}",
            "headers[0] must not be null",
            "{'payloads':[{'text':'a'},{'text':'" + "b".repeat(101) + "'}]}",
            "record 2 of the 2 in this request is invalid: the payload is too large",
            "{'key':{'text':'k'},'payloads':[{'text':'a'},{'text':'" + "b".repeat(100) + "'}]}",
            "maxPayloadBytes is 100",
            "{'producer':'p','sequence':9223372036854775806,'payloads':[{'text':'a'},{'text':'b'}]}",
            "sequence must be from 0");
    for (var each : messages.entrySet()) {
      assertThat(post(each.getKey())).startsWith("HTTP/1.1 400").contains(each.getValue());
    }

    assertThat(get("records?log=orders")).contains("\"endOffset\":0");
    assertThat(post("{'producer':null,'key':null," + valid + "}")).contains("\"offset\":0");
  }

  @Test
  void shouldSendRecordsInBinaryOnlyToACallerThatPrefersIt() throws IOException {
    post(payloads(1));
    String route = "GET /v1/records?log=orders";

    assertThat(call(server, TOKEN, route, "Accept: " + PageCodec.MEDIA_TYPE + ", */*\r\n", ""))
        .contains(PageCodec.MEDIA_TYPE)
        .doesNotContain("endOffset");
    for (String other : List.of("*/*", PageCodec.MEDIA_TYPE + "0, application/json")) {
      assertThat(call(server, TOKEN, route, "Accept: " + other + "\r\n", ""))
          .contains("application/json", "\"endOffset\":1");
    }
  }

  @Test
  void shouldRejectASequenceWithoutAProducerFromAJavaProgram() throws IOException {
    String route = "POST /v1/records?log=orders&timeoutMillis=10000";
    String body = "{'sequence':7,'headers':[],'payloads':[{'text':'a'}]}".replace('\'', '"');

    assertThat(call(server, TOKEN, route, "User-Agent: Java/17.0.9\r\n", body))
        .startsWith("HTTP/1.1 400");
  }

  @Test
  void shouldSeekToTheEarliestRecordAlthoughATrimHasPassedTheOffsetBesideIt() throws IOException {
    post(payloads(5));
    node.log("orders").subscription("mails").join().commit(4).join();
    node.log("orders").trimBefore(2).join();
    String seek = "POST /v1/subscriptions?log=orders&name=mails&action=seek&earliest=true";

    for (String offset : List.of("", "&offset=1", "&offset=2")) {
      assertThat(call(server, TOKEN, seek + offset, "")).contains("\"offset\":2");
    }
  }

  @Test
  void shouldSkipTrimmedRecordsWhereverTheGroupHasMovedMeanwhile() throws IOException {
    post(payloads(5));
    node.log("orders").subscription("mails").join().commit(1).join();
    node.log("orders").trimBefore(3).join();
    String skip = "POST /v1/subscriptions?log=orders&name=mails&action=skip-trimmed";

    assertThat(call(server, TOKEN, skip, "")).contains("\"offset\":3");
    assertThat(call(server, TOKEN, skip, "")).contains("nothing was skipped");
    assertThat(node.log("orders").subscriptions().get(0).position()).isEqualTo(3);
  }

  @Test
  void shouldSayThatAGroupWasAlreadyPaused() throws IOException {
    node.log("orders").subscription("mails").join().close();
    String pause = "POST /v1/groups?log=orders&name=mails&action=pause";

    assertThat(call(server, TOKEN, pause, "")).startsWith("HTTP/1.1 200").doesNotContain("note");
    assertThat(call(server, TOKEN, pause, "")).contains("was already paused");
  }

  @Test
  void shouldServeEveryRouteAndNoOther() throws IOException {
    for (Route<?> route : Route.all()) {
      assertThat(call(server, TOKEN, route.toString(), ""))
          .as("%s", route)
          .matches("(?s)HTTP/1.1 (200|400|409).*");
    }
    assertThat(call(server, TOKEN, "POST /v1/status", ""))
        .startsWith("HTTP/1.1 404")
        .contains("\"unknownOperation\":\"POST /v1/status\"");
  }

  @Test
  void shouldAppendMoreRecordsThanTheInFlightLimit() throws IOException {
    assertThat(post(payloads(50))).contains("\"offset\":49").doesNotContain("problem");
  }

  @Test
  void shouldAppendNothingAfterARejectedRecord() throws IOException {
    assertThat(post("{'payloads':[{'text':'a'},{'text':'" + "b".repeat(101) + "'},{'text':'c'}]}"))
        .contains("maxPayloadBytes");
    assertThat(post(payloads(1))).contains("\"offset\":0");
    assertThat(post("{'producer':'p','payloads':[{'text':'other'},{'text':'new'}]}"))
        .contains("REFUSED");
    assertThat(get("records?log=orders")).contains("\"endOffset\":1");
  }

  @Test
  void shouldBeginAtTheFirstRetainedRecordUnlessAnOffsetIsGiven() throws IOException {
    post(payloads(3));
    node.log("orders").trimBefore(2).join();
    assertThat(get("records?log=orders&last=10")).contains("[{\"offset\":2,");
    assertThat(get("records?log=orders&from=0")).contains("was trimmed");
  }

  @Test
  void shouldReturnOnlyTheRecordsWithATextOrBinaryKey() throws IOException {
    post("{'key':{'text':'a'},'payloads':[{'text':'first'}]}");
    post("{'key':{'base64':'AAAA'},'payloads':[{'text':'second'}]}");
    post("{'payloads':[{'text':'third'}]}");

    assertThat(get("records?log=orders&key=a")).contains("first").doesNotContain("second", "third");
    assertThat(get("records?log=orders&key=base64:AAAA"))
        .contains("second")
        .doesNotContain("first", "third");
    assertThat(get("records?log=orders&key=b&from=1"))
        .contains("\"records\":[],\"fromOffset\":1,\"nextOffset\":3");
  }

  @Test
  void shouldCloseAStalledConnection() throws IOException {
    try (AdminServer impatient = builder().headerTimeout(Duration.ofMillis(100)).start();
        Socket socket = connect(impatient)) {
      socket.getOutputStream().write("GET /v1/sta".getBytes(UTF_8));
      assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  void shouldServeStatusAndRepairsButNoRecordsWhileTooManyReadsArePending() throws Exception {
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      var reads = new ExecutorCompletionService<String>(threads);
      for (int i = 0; i < 9; i++) {
        var unused = reads.submit(() -> get("records?log=orders&wait=true&timeoutMillis=60000"));
      }
      assertThat(reads.take().get()).contains("limit of 8 concurrent");
      for (String route :
          List.of(
              "POST /v1/records",
              "GET /v1/trace",
              "GET /v1/trace/offset",
              "GET /v1/dead-letters",
              "POST /v1/dead-letters/discard",
              "POST /v1/replay/group",
              "GET /v1/export",
              "GET /v1/backup")) {
        assertThat(call(server, TOKEN, route + "?log=orders", ""))
            .as(route)
            .contains("limit of 8 concurrent");
      }
      assertThat(get("status")).startsWith("HTTP/1.1 200");
      assertThat(get("groups?log=orders")).startsWith("HTTP/1.1 200");
      assertThat(call(server, TOKEN, "POST /v1/trim?log=orders&before=0", ""))
          .startsWith("HTTP/1.1 200");
    } finally {
      threads.shutdown();
    }
  }

  private AdminServer.Builder builder() {
    return AdminServer.builder(node).address("127.0.0.1:0").token(TOKEN);
  }

  private static String payloads(int count) {
    return "{'producer':'p','payloads':" + Collections.nCopies(count, "{'text':'x'}") + "}";
  }

  private String get(String path) throws IOException {
    return call(server, TOKEN, "GET /v1/" + path, "");
  }

  private String post(String body) throws IOException {
    return call(server, TOKEN, "POST /v1/records?log=orders", body.replace('\'', '"'));
  }

  static String call(AdminServer to, String token, String route, String body) throws IOException {
    return call(to, token, route, "", body);
  }

  private static String call(
      AdminServer to, String token, String route, String headerLines, String body)
      throws IOException {
    try (Socket socket = connect(to)) {
      String head =
          route
              + " HTTP/1.0\r\n"
              + headerLines
              + "Authorization: Bearer "
              + token
              + "\r\nContent-Length: ";
      socket.getOutputStream().write((head + body.length() + "\r\n\r\n" + body).getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  private static Socket connect(AdminServer to) throws IOException {
    Socket socket = new Socket(to.address().getAddress(), to.address().getPort());
    socket.setSoTimeout(30_000);
    return socket;
  }
}
