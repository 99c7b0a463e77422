package io.raftlog.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.RaftLog;
import io.raftlog.RaftLogs;
import io.raftlog.Retention;
import io.raftlog.junit.RaftLogCluster;
import io.raftlog.junit.TestCluster;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A listener receives the very first record that is appended after its start. */
@RaftLogCluster(nodes = 1)
@Tag("slow")
class ListenerStartTest {
  private final List<String> calls = new CopyOnWriteArrayList<>();

  final class Group {
    @RaftLogListener(
        log = "${LOG:test}",
        subscription = "s",
        start = RaftLogListener.Start.LATEST,
        deadLetterLog = "${DEAD:}")
    void take(String text) {
      calls.add(text);
    }
  }

  final class Everywhere {
    @RaftLogListener(log = "test", subscription = "", start = RaftLogListener.Start.LATEST)
    void take(String text) {
      calls.add(text);
    }
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void shouldDeliverTheFirstAppendAfterTheStart(
      boolean isClient, boolean isGroup, TestCluster cluster) {
    cluster.await(cluster.log().append("p", 0, new byte[] {'a'}));
    RaftLogs logs = isClient ? cluster.addClient() : cluster.leader();
    try (var context =
        Contexts.on(
            logs, isGroup ? new Group() : new Everywhere(), "listener.auto-startup=false")) {
      context.getBean(RaftLogListeners.class).start();
      cluster.await(logs.log("test").append("p", 1, new byte[] {'b'}));
      cluster.await(() -> calls.contains("b"));
    }
    assertThat(calls).containsExactly("b");
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  @RaftLogCluster(nodes = 2)
  void shouldDeliverTheFirstAppendAfterAStartWithoutALeader(
      boolean isClient, boolean isGroup, TestCluster cluster) {
    RaftLogs logs = isClient ? cluster.addClient() : cluster.node("n1");
    cluster.kill(cluster.node("n2"));
    try (var context = Contexts.on(logs, isGroup ? new Group() : new Everywhere())) {
      var appended = context.getBean(RaftLogs.class).log("test").append("p", 0, new byte[] {'a'});
      cluster.restart(cluster.node("n2"));

      cluster.await(appended);
      cluster.await(() -> calls.contains("a"));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldStopAfterARemovalOfItsGroupUntilItIsStartedAgain(
      boolean isClient, TestCluster cluster) {
    RaftLogs logs = isClient ? cluster.addClient() : cluster.leader();
    try (var context = Contexts.on(logs, new Group())) {
      RaftLogListeners listeners = context.getBean(RaftLogListeners.class);
      RaftLogTemplate template = context.getBean(RaftLogTemplate.class);
      cluster.await(template.append("test", "a"));
      cluster.await(() -> calls.contains("a"));

      cluster.await(cluster.log().removeSubscription("s"));

      cluster.await(() -> listeners.statuses().get(0).state() == ListenerStatus.State.STOPPED);
      assertThat(listeners.statuses().get(0).problem()).contains("group was removed");
      cluster.await(template.append("test", "b"));
      assertThat(cluster.log().subscriptions()).isEmpty();
      listeners.stop();
      listeners.start();
      cluster.await(template.append("test", "c"));
      cluster.await(() -> calls.contains("c"));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldDeliverTheFirstAppendToALogThatIsCreatedLater(boolean isClient, TestCluster cluster) {
    RaftLogs logs = isClient ? cluster.addClient() : cluster.leader();
    try (var context = Contexts.on(logs, new Group(), "LOG=queue", "DEAD=dead")) {
      RaftLog queue =
          cluster.await(
              cluster
                  .leader()
                  .createLog(
                      "queue", TestCluster.quickOptions().retention(Retention.NEEDED).build()));
      cluster.await(
          isClient
              ? context.getBean(RaftLogTemplate.class).append("queue", "a")
              : queue.append("p", 0, new byte[] {'a'}));
      cluster.await(cluster.leader().createLog("dead", TestCluster.quickOptions().build()));

      cluster.await(() -> calls.contains("a"));
    }
  }
}
