package io.raftlog.examples.broker.server;

import static io.raftlog.examples.broker.server.TestBrokers.HOST;
import static io.raftlog.examples.broker.server.TestBrokers.nextMessages;
import static io.raftlog.examples.broker.server.TestBrokers.publishing;
import static io.raftlog.examples.broker.server.TestBrokers.texts;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.examples.broker.proto.Subscription;
import io.raftlog.examples.broker.proto.Topic;
import io.raftlog.examples.web.Bodies;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
@Tag("slow")
@Tag("full")
class BadRequestsTest {
  private static final String GRPC_PUBLISH = "/raftlog.broker.v1.Broker/Publish";
  private static TestBrokers brokers;

  @BeforeAll
  static void start() {
    brokers = new TestBrokers();
    brokers.start(
        Map.of(
            "BROKER_URLS", "n0=http://broker.example:8080",
            "BROKER_MEMBERS", "n0=node0:7400",
            "BROKER_ORIGINS", "https://shop.example"));
    brokers.call(0, "CreateTopic", Topic.newBuilder().setTopic("t"));
  }

  @AfterAll
  static void stop() {
    brokers.close();
  }

  /** Sends a raw HTTP request, and returns the response's status line and headers. */
  private static String head(String request, String... headers) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), brokers.port(0))) {
      String text = request + " HTTP/1.1\r\n" + String.join("\r\n", headers) + "\r\n\r\n";
      socket.getOutputStream().write(text.getBytes(UTF_8));
      BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
      return String.join("\n", in.lines().takeWhile(line -> !line.isEmpty()).toList());
    }
  }

  @Test
  void shouldNotNegotiateWebSocketCompression() throws IOException {
    for (String extension : List.of("permessage-deflate", "deflate-frame")) {
      assertThat(
              head(
                  "GET /v1/Follow?topic=t",
                  "Host: localhost",
                  "Connection: Upgrade",
                  "Upgrade: websocket",
                  "Sec-WebSocket-Version: 13",
                  "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==",
                  "Sec-WebSocket-Extensions: " + extension))
          .startsWith("HTTP/1.1 101")
          .doesNotContain("deflate");
    }
  }

  @Test
  void shouldServeBrowsersOnlyUnderConfiguredNames() throws IOException {
    for (String host : List.of("Broker.example:81", "node0", "localhost", "127.0.0.1", "[::1]:1")) {
      assertThat(head("GET /v1/Status", "Host: " + host, "Origin: http://" + host))
          .as(host)
          .startsWith("HTTP/1.1 200");
    }
    String other = "Host: 127.0.0.1.other.example";
    assertThat(head("POST /v1/Status", other, "Origin: http://127.0.0.1.other.example"))
        .startsWith("HTTP/1.1 403");
    assertThat(head("GET /v1/Status", other)).startsWith("HTTP/1.1 403");
    assertThat(head("POST /v1/Status", other)).as("no browser").startsWith("HTTP/1.1 200");
    assertThat(head("GET /ready", other)).startsWith("HTTP/1.1 200");
  }

  @Test
  void shouldNotLetAnUnknownPageConsume() throws IOException, InterruptedException {
    brokers.call(0, "CreateTopic", Topic.newBuilder().setTopic("c"));
    brokers.call(0, "Subscribe", Subscription.newBuilder().setTopic("c").setSubscription("g"));
    brokers.call(0, "Publish", publishing("c", "a"));
    String uri = "/v1/Consume?topic=c&subscription=g&autoAck=true";
    String browser = "User-Agent: Mozilla/5.0";

    for (String header :
        List.of(
            "Accept: text/event-stream",
            "Referer: http://localhost.other.example/",
            "Sec-Fetch-Site: none")) {
      assertThat(head("GET " + uri, "Host: localhost", browser, header)).startsWith("HTTP/1.1 403");
    }

    assertThat(texts(nextMessages(brokers.events(0, uri)))).containsExactly("a");
    for (String header :
        List.of(
            "Origin: https://shop.example",
            "Referer: http://localhost/app",
            "Sec-Fetch-Site: same-origin")) {
      assertThat(head("GET " + uri, "Host: localhost", browser, header)).startsWith("HTTP/1.1 200");
    }
  }

  @Test
  void shouldRejectInvalidPercentEscapesWithAJsonError() throws IOException {
    for (String uri : List.of("/v1/Follow?topic=%zz", "/v1/%zz")) {
      assertThat(head("GET " + uri, "Host: localhost"))
          .startsWith("HTTP/1.1 400")
          .contains("application/json");
    }
  }

  @Test
  void shouldRejectNonStringValuesInStringFields() {
    for (String message :
        List.of(
            "'text':1.10",
            "'text':true",
            "'text':['a']",
            "'data':1234",
            "'attributes':{'a':1e3}")) {
      String json = "{'topic':'t','messages':[{" + message + "}]}";
      TestBrokers.Reply reply = brokers.send(0, "/v1/Publish", json.replace('\'', '"'));

      assertThat(reply.body()).contains("must be a string");
      assertThat(reply.status()).isEqualTo(400);
    }
  }

  @Test
  void shouldRejectDuplicateParametersAndFields() {
    for (String uri : List.of("/v1/Follow?topic=t&topic=c", "/v1/Read?topic=t&offset=0&offset=1")) {
      assertThat(brokers.send(0, uri, "").body()).contains("INVALID_ARGUMENT", "is repeated");
    }
    String json = "{'topic':'t','messages':[{'text':'x','text':'y'}]}".replace('\'', '"');
    assertThat(brokers.send(0, "/v1/Publish", json).body())
        .contains("INVALID_ARGUMENT", "Duplicate field 'text'");
  }

  @Test
  void shouldHandleByteOrderMarksAndUnusualUrls() throws IOException {
    assertThat(brokers.send(0, "/v1/CreateTopic", "\uFEFF{\"topic\":\"ä;b\"}").status())
        .isEqualTo(200);
    assertThat(brokers.send(0, "/v1/Read?topic=%C3%A4;b", "").status()).isEqualTo(200);
    assertThat(head("GET /v1/Read?topic=ä;b", "Host: localhost")).startsWith("HTTP/1.1 400");
    assertThat(head("HEAD /ready", "Host: localhost")).startsWith("HTTP/1.1 200");
    assertThat(brokers.send(0, "/v1%2FStatus", "").body()).contains("\"NOT_FOUND\"");
  }

  @Test
  void shouldCloseWebSocketWithFailureAfterBadFrame() throws IOException {
    byte[] compressed = {(byte) 0xc1, (byte) 0x80, 0, 0, 0, 0};
    byte[] tooLong = {(byte) 0x81, (byte) 0xff, 0, 0, 0, 0, 0, 0x20, 0, 0, 0, 0, 0, 0};
    for (byte[] frame : List.of(compressed, tooLong)) {
      try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), brokers.port(0))) {
        socket.setSoTimeout(20_000);
        String upgrade =
            """
            GET /v1/Follow?topic=t HTTP/1.1\r
            Host: localhost\r
            Connection: Upgrade\r
            Upgrade: websocket\r
            Sec-WebSocket-Version: 13\r
            Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r
            \r
            """;
        socket.getOutputStream().write(upgrade.getBytes(UTF_8));
        Scanner in = new Scanner(socket.getInputStream(), ISO_8859_1);
        in.findWithinHorizon("cursor", 0);

        socket.getOutputStream().write(frame);

        String close = in.findWithinHorizon("(?s)\\x88...", 0);
        assertThat(close.charAt(2) << 8 | close.charAt(3)).isEqualTo(4400);
      }
    }
  }

  @Test
  void shouldDescribeErrorsInTermsOfTheBrokerApi() {
    brokers.call(0, "Publish", publishing("t", "a").setProducer("p"));
    String json = "{\"topic\":\"t\",\"producer\":\"p\",\"messages\":[{\"text\":\"b\"}]}";

    assertThat(brokers.send(0, "/v1/Publish", json).body())
        .contains("FAILED_PRECONDITION", "another producer")
        .doesNotContain("log.producer", "client/");
  }

  @Test
  void shouldRejectOnlyLargeRequestsWhileUploadsFillTheBudget() throws IOException {
    String large = "{}" + " ".repeat(Api.MAX_REQUEST_BYTES - 2);
    String head = "POST /v1/Status HTTP/1.1\r\nHost: a\r\nContent-Length: " + large.length();
    List<Socket> uploads = new ArrayList<>();
    try {
      while (brokers.send(0, "/v1/Status", large).status() != 429) {
        assertThat(uploads).hasSizeLessThan(2 * Bodies.BUDGET_BYTES / large.length());
        Socket upload = new Socket(InetAddress.getLoopbackAddress(), brokers.port(0));
        uploads.add(upload);
        upload.getOutputStream().write((head + "\r\n\r\n" + large.substring(1)).getBytes(UTF_8));
      }

      assertThat(brokers.send(0, "/v1/Status", "{}").status()).isEqualTo(200);
    } finally {
      for (Socket upload : uploads) {
        upload.close();
      }
    }
    TestBrokers.until(() -> brokers.send(0, "/v1/Status", large).status() == 200);
  }

  @Test
  void shouldReturnAStatusForEveryInvalidGrpcCall() throws IOException {
    byte[] small = publishing("none", "a").build().toByteArray();
    byte[] large = new byte[Api.MAX_REQUEST_BYTES + 1];

    assertThat(grpcStatus(Buffer.buffer())).as("no message").isEqualTo("3");
    assertThat(grpcStatus(frame(0, small).slice(0, 7))).as("a truncated message").isEqualTo("3");
    assertThat(grpcStatus(frame(0, new byte[] {-1}))).as("invalid protobuf").isEqualTo("3");
    assertThat(grpcStatus(frame(0, large))).isEqualTo("8");
    assertThat(grpcStatus(frame(1, gzip(large)))).as("too large when decompressed").isEqualTo("8");
    assertThat(grpcStatus(frame(1, gzip(small)))).as("no such topic").isEqualTo("5");
  }

  private static Buffer frame(int compressed, byte[] message) {
    return Buffer.buffer()
        .appendByte((byte) compressed)
        .appendInt(message.length)
        .appendBytes(message);
  }

  private static byte[] gzip(byte[] plain) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(bytes)) {
      out.write(plain);
    }
    return bytes.toByteArray();
  }

  private static String grpcStatus(Buffer body) {
    HttpClient client = http2();
    try {
      return brokers.onLoop(
          () ->
              client
                  .request(HttpMethod.POST, brokers.port(0), HOST, GRPC_PUBLISH)
                  .compose(
                      request ->
                          request
                              .putHeader("Content-Type", "application/grpc")
                              .putHeader("grpc-encoding", "gzip")
                              .send(body))
                  .map(response -> response.getHeader("grpc-status")));
    } finally {
      client.close().await();
    }
  }

  @Test
  void shouldRejectOnlyLargeGrpcMessagesWhileUploadsFillTheBudget() {
    Buffer large = frame(0, new byte[Api.MAX_REQUEST_BYTES]);
    HttpClient uploads = http2();
    try {
      for (int i = 0; i < Bodies.BUDGET_BYTES / Api.MAX_REQUEST_BYTES; i++) {
        brokers.onLoop(
            () ->
                uploads
                    .request(HttpMethod.POST, brokers.port(0), HOST, GRPC_PUBLISH)
                    .compose(
                        request ->
                            request
                                .exceptionHandler(closed -> {})
                                .setChunked(true)
                                .putHeader("Content-Type", "application/grpc")
                                .write(large.slice(0, Api.MAX_REQUEST_BYTES - 1000))));
      }

      assertThat(grpcStatus(large)).isEqualTo("8");
      assertThat(grpcStatus(frame(0, publishing("none", "a").build().toByteArray())))
          .isEqualTo("5");
    } finally {
      uploads.close().await();
    }
    TestBrokers.until(() -> grpcStatus(large).equals("3"));
  }

  @Test
  void shouldFreeTheBudgetAfterEachGrpcCall() throws IOException {
    byte[] large = new byte[Api.MAX_REQUEST_BYTES];
    Buffer compressed = frame(1, gzip(large));
    for (int i = 0; i <= Bodies.BUDGET_BYTES / large.length; i++) {
      assertThat(grpcStatus(frame(0, large))).isEqualTo("3");
      assertThat(grpcStatus(compressed)).isEqualTo("3");
    }
  }

  private static HttpClient http2() {
    return brokers.vertx.createHttpClient(
        new HttpClientOptions()
            .setProtocolVersion(HttpVersion.HTTP_2)
            .setHttp2ClearTextUpgrade(false));
  }
}
