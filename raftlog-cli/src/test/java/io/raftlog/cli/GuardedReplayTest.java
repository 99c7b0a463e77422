package io.raftlog.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.ConsumeOptions;
import io.raftlog.DeadLetter;
import io.raftlog.LogOptions;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.StartAt;
import io.raftlog.internal.shared.ExternalStore;
import io.raftlog.internal.shared.HiddenOptions;
import io.raftlog.internal.shared.deadletters.DeadLetterGuard;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the replay of dead letters whose group lets its database decide if a copy is needed. */
class GuardedReplayTest {
  private static final String REPLAY = "subscriptions replay orders billing failed";

  private static class PlainStore implements ExternalStore {
    @Override
    public UUID check(Expected expected) {
      return new UUID(1, 1);
    }
  }

  private final class GuardingStore extends PlainStore implements DeadLetterGuard.Store {
    @Override
    public DeadLetterGuard guard() {
      return DeadLetterGuard.of(orders.status().formationId().orElseThrow(), "orders", "billing");
    }
  }

  @RegisterExtension final TestCluster cluster = new TestCluster();
  private final LogOptions options =
      LogOptions.builder()
          .heartbeatInterval(Duration.ofMillis(10))
          .electionTimeout(Duration.ofMillis(100))
          .build();
  private final RaftLogNode node =
      cluster.start(TestCluster.singleNode("n1").log("failed", options).log("orders", options));
  private final RaftLog orders = node.log("orders");
  private final Shell shell = new Shell();

  @Test
  void shouldReplayAGuardedDeadLetterAfterASeek() {
    failAndSeek(true);

    assertThat(preview())
        .contains("appends 1 dead letter", "raftlog_failure")
        .doesNotContain("Warning");
    shell.ok(REPLAY + " --yes");

    assertThat(guardAt(orders, 1)).isPresent().isEqualTo(guardAt(node.log("failed"), 0));
  }

  @Test
  void shouldRemoveTheGuardToIncludeRedeliveredRecords() {
    failAndSeek(true);

    shell.ok(REPLAY + " --include-redelivered --yes");

    assertThat(guardAt(orders, 1)).isEmpty();
  }

  @Test
  void shouldRejectAReplayIfADatabaseMayHaveIgnoredTheSeekOfAnUnguardedDeadLetter() {
    failAndSeek(false);

    assertThat(shell.fails(Exit.FAILED, REPLAY + " --yes").replaceAll("\\s+", " "))
        .contains("may have ignored a later seek", "offset 0");

    assertThat(shell.ok(REPLAY + " --offset 0 --include-redelivered --yes")).contains("Replayed");
  }

  @Test
  void shouldWarnThatARebuildDuplicatesAnUnguardedDeadLetter() {
    fail(false);

    assertThat(preview()).contains("Warning: for 1 dead letter, the copy lacks the header");
  }

  @Test
  void shouldKeepTheFormatOfTheHeader() {
    DeadLetterGuard guard = DeadLetterGuard.of(new UUID(1, 2), "orders", "billing");
    String golden = "25fc53b2-574d-35e6-88cd-ea9a3db1bd6a/0/ffffffffffffff01";
    await().until(node::isReady);
    orders.append("shop", 0, Message.ofText("tea").withTextHeader("raftlog-guard", golden)).join();
    LogRecord record = recordAt(orders, 0);

    assertThat(guard.headerFor(record, -255)).contains(golden);
    assertThat(DeadLetterGuard.read(record)).contains(new DeadLetterGuard.Value(0, -255));
    assertThat(DeadLetterGuard.of(new UUID(1, 2), "orders", "mails").isOwn(record)).isFalse();
  }

  private void failAndSeek(boolean isGuarded) {
    fail(isGuarded);
    long failedAt = recordAt(node.log("failed"), 0).timestamp();
    await().until(() -> System.currentTimeMillis() > failedAt);
    orders.seek("billing", StartAt.earliest()).join();
  }

  private void fail(boolean isGuarded) {
    shell.connectTo(cluster.serve(node));
    await().until(node::isReady);
    orders.append("shop", 0, Message.ofText("tea")).join();
    var feed =
        orders.consume(
            "billing",
            HiddenOptions.withStore(
                ConsumeOptions.DEFAULT.withAttempts(1).withDeadLetters("failed"),
                isGuarded ? new GuardingStore() : new PlainStore()),
            record -> {
              throw new IllegalStateException("a bug");
            });
    await().until(() -> orders.subscriptions().stream().anyMatch(group -> group.position() == 1));
    feed.close();
    feed.stopped().join();
  }

  private String preview() {
    return shell.fails(Exit.USAGE, REPLAY).replaceAll("\\s+", " ");
  }

  private static Optional<String> guardAt(RaftLog log, long offset) {
    return DeadLetter.header(recordAt(log, offset), DeadLetterGuard.HEADER);
  }

  private static LogRecord recordAt(RaftLog log, long offset) {
    return log.read(offset, 1).join().records().get(0);
  }
}
