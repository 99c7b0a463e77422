package io.raftlog.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.RetryLaterException;
import io.raftlog.junit.RaftLogCluster;
import io.raftlog.junit.TestCluster;
import io.raftlog.spring.actuate.RaftLogEndpoint;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
@RaftLogCluster(nodes = 1, logs = "test")
class WaitingKeyListenerTest {
  private TestCluster cluster;

  @BeforeEach
  void append(TestCluster started) {
    cluster = started;
    List<Message> messages =
        IntStream.range(0, 10).mapToObj(i -> Message.ofText("x").withTextKey("k" + i)).toList();
    cluster.await(cluster.log("test").appendMessages("p", 0, messages));
  }

  private static void post(LogRecord record) {
    if (record.offset() == 0) {
      throw RetryLaterException.forKey("no endpoint", Duration.ofHours(1));
    }
  }

  static final class Plain {
    @RaftLogListener(log = "test", subscription = "s", concurrency = "2")
    void take(LogRecord record) {
      post(record);
    }
  }

  static final class Batched {
    @RaftLogListener(log = "test", subscription = "s", concurrency = "2", batch = true)
    void take(List<LogRecord> records) {
      records.forEach(WaitingKeyListenerTest::post);
    }
  }

  static final class Staged {
    @RaftLogListener(log = "test", subscription = "s", concurrency = "2")
    CompletionStage<Void> take(LogRecord record) {
      return CompletableFuture.runAsync(() -> post(record));
    }
  }

  static class ExactlyOnce {
    @RaftLogListener(log = "test", subscription = "s", concurrency = "2", transactional = true)
    public void take(LogRecord record) {
      post(record);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "batched", "staged"})
  void shouldLetOnlyTheKeyWait(String kind) {
    Object bean =
        Map.of("plain", new Plain(), "batched", new Batched(), "staged", new Staged()).get(kind);
    try (var context =
        Contexts.on(
            cluster.addClient(), bean, "MANAGEMENT_ENDPOINTS_WEB_EXPOSURE_INCLUDE=raftlog")) {
      cluster.awaitAsserted(
          () -> {
            assertThat(context.getBean(RaftLogEndpoint.class).node().toString())
                .contains("waitingKeys={s={count=1, oldestOffset=0, oldestMillis=", "aheadLag=0}");
            ListenerStatus status = context.getBean(RaftLogListeners.class).statuses().get(0);
            assertThat(status.state()).isEqualTo(ListenerStatus.State.ACTIVE);
            assertThat(status.problem()).contains("no endpoint");
            assertThat(status.failures()).isZero();
          });
    }
  }

  @Test
  void shouldHoldTheWholeSliceOfATransactionalListener() {
    try (TestDatabase database = new TestDatabase();
        var context = database.start(cluster.addClient(), new ExactlyOnce())) {
      cluster.awaitAsserted(
          () ->
              assertThat(context.getBean(RaftLogListeners.class).statuses().get(0).problem())
                  .contains("the whole slice waits", "no endpoint"));
    }
  }
}
