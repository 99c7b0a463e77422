package io.raftlog;

import static io.raftlog.TestCluster.SOON;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.management.ThreadMXBean;
import io.raftlog.internal.handles.NodeLog;
import io.raftlog.internal.port.LogPort;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests idle consumer groups on a node that has enough logs to let them sleep. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class IdleGroupsTest {
  private static final List<String> LOGS = List.of("orders", "mails", "refunds");

  private final TestCluster cluster = TestCluster.of(3, TestCluster.CALM);

  @BeforeEach
  void start() {
    for (String id : cluster.members()) {
      RaftLogNode.Builder builder = cluster.builder(id);
      LOGS.forEach(log -> builder.log(log, TestCluster.CALM));
      cluster.put(id, builder.start());
    }
    await().atMost(SOON).until(cluster.node("n1")::isReady);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void shouldReportALogsConsumersWithoutVisitingThoseOfOtherLogs() {
    // given
    RaftLog orders = cluster.node("n1").log("orders");
    consumeOnAllMembers("orders", 1);
    long alone = bytesAllocatedForStatus(orders);

    // when
    consumeOnAllMembers("mails", 100);

    // then
    assertThat(bytesAllocatedForStatus(orders)).isLessThan(2 * alone);
  }

  @Test
  void shouldRedeliverAfterASeekOfARestingConsumer() {
    // given
    ConsumerFeed feed = restingConsumer(ConsumeOptions.DEFAULT);

    // when
    get(cluster.node("n2").log("orders").seek("billing", StartAt.earliest()));

    // then
    await().atMost(SOON).until(() -> feed.status().handled() >= 2);
  }

  @Test
  void shouldReleaseTheSliceOfARestingConsumerWhoseLeaseExpires() {
    // given
    ConsumerFeed feed = restingConsumer(ConsumeOptions.DEFAULT.withLease(Duration.ofSeconds(1)));

    // when
    cluster.kill("n2");
    cluster.kill("n3");

    // then
    await().atMost(SOON).until(() -> feed.status().slices().isEmpty());
  }

  /** Returns a consumer that has committed one record, and whose log is asleep. */
  private ConsumerFeed restingConsumer(ConsumeOptions options) {
    RaftLog orders = cluster.node("n1").log("orders");
    ConsumerFeed feed = orders.consume("billing", options, record -> {});
    get(orders.append("p", 0, new byte[1]));
    get(feed.caughtUp());
    LogPort port = ((NodeLog) orders).backend();
    AtomicReference<LogStatus> last = new AtomicReference<>();
    await()
        .atMost(SOON)
        .pollInterval(Duration.ofMillis(250))
        .untilAsserted(
            () -> assertThat(last.getAndSet(port.briefStatus())).isSameAs(port.briefStatus()));
    return feed;
  }

  private void consumeOnAllMembers(String log, int groups) {
    for (String id : cluster.members()) {
      for (int i = 0; i < groups; i++) {
        cluster.node(id).log(log).consume("g" + i, record -> {});
      }
    }
    await().atMost(SOON).until(() -> cluster.node("n1").log(log).consumers().size() == 3 * groups);
  }

  /** Returns the minimum of several calls, because the first call after a heartbeat indexes it. */
  private static long bytesAllocatedForStatus(RaftLog log) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long least = Long.MAX_VALUE;
    for (int i = 0; i < 20; i++) {
      long before = threads.getCurrentThreadAllocatedBytes();
      var unused = log.consumers();
      least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
    }
    return least;
  }
}
