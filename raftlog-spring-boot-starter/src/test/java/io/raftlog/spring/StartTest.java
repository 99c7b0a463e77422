package io.raftlog.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlog.Message;
import io.raftlog.RaftLogNode;
import io.raftlog.admin.AdminServer;
import io.raftlog.internal.shared.ReplicaReport;
import io.raftlog.spring.internal.StartFailureAnalyzer;
import io.raftlog.spring.internal.node.KeepAlive;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.core.io.support.SpringFactoriesLoader;

class StartTest {
  private static List<Thread> keepers() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().endsWith("-keep-alive"))
        .toList();
  }

  private static FailureAnalysis analyze(Runnable start) {
    FailureAnalyzer analyzer =
        SpringFactoriesLoader.forDefaultResourceLocation()
            .load(FailureAnalyzer.class, (type, name, failure) -> {})
            .stream()
            .filter(StartFailureAnalyzer.class::isInstance)
            .findAny()
            .orElseThrow();
    return analyzer.analyze(catchThrowable(start::run));
  }

  @Test
  void shouldKeepTheJvmRunningUntilTheContextIsClosed() throws Exception {
    List<Thread> before = keepers();
    var context = Contexts.start("in-memory=true");
    List<Thread> added = keepers().stream().filter(thread -> !before.contains(thread)).toList();
    assertThat(added).singleElement().matches(thread -> !thread.isDaemon());

    context.close();

    added.get(0).join(30_000);
    assertThat(added.get(0).isAlive()).isFalse();
  }

  @Test
  void shouldIndexTheKeysOfTheEventLogs() {
    try (var context = Contexts.start("in-memory=true", "logs=a,b,c", "RAFTLOG_EVENTS_LOGS=a,b")) {
      RaftLogNode node = context.getBean(RaftLogNode.class);

      assertThat(
              node.events("b")
                  .append("k", 0, List.of(Message.ofText("opened")))
                  .join()
                  .isAppended())
          .isTrue();
      assertThat(ReplicaReport.of(node, "c").keyIndex()).isEmpty();
    }
  }

  @Test
  void shouldLetTheJvmExitWhenConfiguredTo() {
    try (var context = Contexts.start("in-memory=true", "SPRING_MAIN_KEEP_ALIVE=false")) {
      assertThat(context.getBeansOfType(KeepAlive.class)).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({"127.0.0.1:21950, 0", "127.0.0.1:0, 1"})
  void shouldBindNoFixedPortInMemory(String address, int servers) {
    try (var context =
        Contexts.start(
            "in-memory=true",
            "admin.enabled=true",
            "admin.token=0123456789abcdef",
            "admin.address=" + address)) {
      assertThat(context.getBeansOfType(AdminServer.class)).hasSize(servers);
    }
  }

  @Test
  void shouldServeTheConsoleWithAReadOnlyToken() throws IOException {
    String viewer = "fedcba9876543210";
    try (var context =
        Contexts.start(
            "in-memory=true",
            "admin.console=true",
            "admin.address=127.0.0.1:0",
            "admin.token=0123456789abcdef",
            "RAFTLOG_ADMIN_READ_ONLY_TOKEN=" + viewer)) {
      AdminServer server = context.getBean(AdminServer.class);
      assertThat(statusCode(server, "GET", "/", "none")).isEqualTo(200);
      assertThat(statusCode(server, "GET", "/v1/overview", viewer)).isEqualTo(200);
      assertThat(statusCode(server, "POST", "/v1/trim", viewer)).isEqualTo(403);
    }
  }

  @Test
  void shouldServeNoConsoleWhenTheAdminEndpointIsDisabled() {
    try (var context =
        Contexts.start(
            "in-memory=true",
            "admin.console=true",
            "admin.enabled=false",
            "admin.address=127.0.0.1:0")) {
      assertThat(context.getBeansOfType(AdminServer.class)).isEmpty();
    }
  }

  static int statusCode(AdminServer server, String method, String path, String token)
      throws IOException {
    URI uri = URI.create("http://127.0.0.1:" + server.address().getPort() + path);
    var http = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
    try {
      http.setRequestMethod(method);
      http.setRequestProperty("Authorization", "Bearer " + token);
      return http.getResponseCode();
    } finally {
      http.disconnect();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "logs=a, set raftlog.id",
    "in-memory=true logs=a/b, log id must be",
    "in-memory=true producer-id=${POD}, placeholder in raftlog.producer-id",
    "in-memory=true admin.console=true admin.address=127.0.0.1:0, raftlog.admin.token",
    "in-memory=true admin.console=true admin.address=127.0.0.1:0 admin.token=0123456789abcdef admin.read-only-token=${UNDEFINED_VIEWER_TOKEN}, placeholder in raftlog.admin.read-only-token",
    "in-memory=true admin.enabled=true admin.address=127.0.0.1:0, raftlog.admin.token"
  })
  void shouldExplainAMistakeInTheProperties(String settings, String explanation) {
    assertThat(analyze(() -> Contexts.start(settings.split(" ", -1))).getDescription())
        .contains(explanation)
        .hasLineCount(1);
  }

  @Test
  @Tag("slow")
  void shouldNameThePropertiesWhenAMemberWouldListenBeyondLoopbackWithoutTls(@TempDir Path data) {
    FailureAnalysis analysis =
        analyze(
            () -> Contexts.start("id=a", "cluster=c", "data=" + data, "members.a=0.0.0.0:7400"));

    assertThat(analysis.getAction())
        .contains("raftlog.tls.bundle", "raftlog.transport.without-tls");
  }

  @Test
  @Tag("long")
  void shouldExplainAStartupFailureWhenThePortIsInUse(@TempDir Path data) throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String address = "127.0.0.1:" + taken.getLocalPort();

      FailureAnalysis analysis =
          analyze(
              () -> Contexts.start("id=a", "cluster=c", "data=" + data, "members.a=" + address));

      assertThat(analysis.getDescription()).contains(address);
      assertThat(analysis.getAction()).contains("raftlog.members");
    }
  }

  @Test
  void shouldNotAnalyzeFailuresOfApplicationCode() {
    RaftLogNodeCustomizer faulty =
        builder -> {
          throw new IllegalArgumentException("a bug");
        };

    assertThat(
            analyze(
                () ->
                    Contexts.start(
                        context -> context.registerBean(RaftLogNodeCustomizer.class, () -> faulty),
                        "in-memory=true")))
        .isNull();
  }
}
