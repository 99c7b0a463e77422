package io.raftlog;

import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.failure;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.spi.AppendTiming;
import io.raftlog.spi.LogObserver;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the events that observers receive, and that a failing observer cannot harm the node. */
class ObserverContractTest {
  private final TestCluster cluster = TestCluster.started(3);
  private final RaftLogNode node = cluster.node("n1");
  private final RaftLog log = cluster.log("n1");
  private final Recorder seen = new Recorder();

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void shouldReportAppendsAndReads() {
    node.observe((opened, usage) -> seen);

    get(log.appendMessages("p", 0, List.of(Message.ofText("a"), Message.ofText("b"))));
    get(log.append("p", 1, bytes("b")));
    failure(log.append("p", 9, bytes("c")), SequenceGapException.class);
    get(log.read(0, ReadOptions.DEFAULT));

    assertThat(seen.events)
        .containsExactly(
            "appends=1 records=2 duplicates=0",
            "appends=0 records=0 duplicates=1",
            "SequenceGapException",
            "read 2");
  }

  @Test
  void shouldSplitTheLatencyThatTheCallerSees() {
    node.observe((opened, usage) -> seen);

    long before = System.nanoTime();
    get(log.append("p", 0, bytes("a")));
    long took = System.nanoTime() - before;

    AppendTiming timing = seen.timings.get(0);
    assertThat(timing.totalNanos()).isBetween(1L, took);
    assertThat(List.of(timing.waitingNanos(), timing.diskNanos(), timing.networkNanos()))
        .allMatch(nanos -> nanos >= 0);
  }

  @Test
  void shouldKeepWorkingWhenObserversThrow() {
    Object throwing =
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {LogObserver.class},
            (proxy, method, arguments) -> {
              throw new StackOverflowError();
            });
    node.observe((opened, usage) -> (LogObserver) throwing);
    node.observe((opened, usage) -> null);
    node.observe((opened, usage) -> seen);

    get(log.append("p", 0, bytes("a")));
    failure(log.append("p", 9, bytes("c")), SequenceGapException.class);
    get(log.read(0, ReadOptions.DEFAULT));
    assertThat(node.isAlive()).isTrue();
    cluster.stop("n1");

    assertThat(seen.events).hasSize(4).endsWith("closed");
  }

  @Test
  void shouldReportNothingAfterTheFeedIsClosed() {
    node.observe((opened, usage) -> seen).close();

    get(log.append("p", 0, bytes("a")));

    assertThat(seen.events).containsExactly("closed");
  }

  @Test
  void shouldEndWithTheNode() {
    Feed feed = node.observe((opened, usage) -> seen);

    cluster.stop("n1");

    failure(feed.ended(), NodeClosedException.class);
    failure(node.observe((opened, usage) -> seen).ended(), NodeClosedException.class);
    assertThat(seen.events).containsExactly("closed");
  }

  private static final class Recorder implements LogObserver {
    final List<String> events = new CopyOnWriteArrayList<>();
    final List<AppendTiming> timings = new CopyOnWriteArrayList<>();

    @Override
    public void appended(int appends, long records, long bytes, int duplicates) {
      events.add("appends=" + appends + " records=" + records + " duplicates=" + duplicates);
    }

    @Override
    public void appendTimed(AppendTiming timing) {
      timings.add(timing);
    }

    @Override
    public void appendFailed(Throwable cause) {
      events.add(cause.getClass().getSimpleName());
    }

    @Override
    public void read(ReadOptions options, int records, long nanos) {
      events.add("read " + records);
    }

    @Override
    public void closed() {
      events.add("closed");
    }
  }
}
