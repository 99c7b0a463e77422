package io.raftlog.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.raftlog.Consistency;
import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerFeed;
import io.raftlog.ConsumerStatus;
import io.raftlog.DeadLetter;
import io.raftlog.LogOptions;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.Replicated;
import io.raftlog.Retention;
import io.raftlog.StartAt;
import io.raftlog.StateMachine;
import io.raftlog.StateStatus;
import io.raftlog.SubscribeOptions;
import io.raftlog.SubscriptionStatus;
import io.raftlog.admin.AdminServer;
import io.raftlog.admin.internal.advice.Blockages;
import io.raftlog.admin.internal.protocol.Finding;
import io.raftlog.admin.internal.protocol.NodeView;
import io.raftlog.admin.internal.protocol.Protocol;
import io.raftlog.internal.shared.StoreBatch;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
class RepairCommandsTest {
  private static final int MAX_PAYLOAD = 1_000;
  private static final LogOptions OPTIONS =
      LogOptions.builder()
          .electionTimeout(Duration.ofMillis(100))
          .heartbeatInterval(Duration.ofMillis(10))
          .maxPayloadBytes(MAX_PAYLOAD)
          .build();
  private static final ConsumeOptions ONE_ATTEMPT =
      ConsumeOptions.DEFAULT.withAttempts(1).withDeadLetters("failed");
  private static final String REPLAY = "subscriptions replay orders mails failed";

  @RegisterExtension final TestCluster cluster = new TestCluster();
  private final Shell shell = new Shell();
  private final RaftLogNode node =
      cluster.start(TestCluster.singleNode("n1").log("orders", OPTIONS).log("failed", OPTIONS));
  private final RaftLog log = node.log("orders");
  private final RaftLog failed = node.log("failed");
  private final AdminServer server = cluster.serve(node);
  private final List<String> handled = new CopyOnWriteArrayList<>();
  private volatile boolean isFixed;

  @BeforeEach
  void start() {
    shell.connectTo(server);
    until(node::isReady);
  }

  @Test
  void shouldReportABlockedConsumerAndSkipOneRecord() {
    shell.ok("append orders tea bad milk");
    ConsumerFeed feed = consume(ConsumeOptions.DEFAULT);
    until(() -> feed.status().state() == ConsumerStatus.State.BLOCKED && position() == 1);

    assertThat(shell.fails(Exit.PROBLEM_FOUND, "status"))
        .contains("group mails of log orders is blocked on n1 at offset 1", "IllegalStateException")
        .contains("raftlog subscriptions skip orders mails 1 --yes")
        .doesNotContainIgnoringCase("healthy");
    assertThat(shell.ok("status --wait 1m")).contains("is blocked").doesNotContain("Healthy");
    assertThat(shell.ok("subscriptions")).containsPattern("mails +1 +2 +n1 blocked");
    assertThat(shell.fails(Exit.USAGE, "subscriptions skip orders mails 1"))
        .contains("never handles", "--yes");
    for (String wrong : List.of("2", "2 --yes", "9")) {
      assertThat(shell.fails(Exit.FAILED, "subscriptions skip orders mails " + wrong))
          .doesNotContain("this moves");
    }
    assertThat(position()).isEqualTo(1);

    shell.ok("subscriptions skip orders mails 1 --yes");

    until(() -> position() == 3);
    assertThat(handled).containsExactly("tea", "milk");
    assertThat(shell.ok("status")).contains("Healthy");
    assertThat(shell.fails(Exit.FAILED, "subscriptions skip orders mails 1 --yes"))
        .contains("nothing was skipped");
  }

  @Test
  void shouldReportHealthyDuringBackoffWhenADeadLetterLogIsConfigured() {
    shell.ok("append orders bad");
    Duration hour = Duration.ofHours(1);
    ConsumerFeed feed =
        consume(ConsumeOptions.DEFAULT.withBackoff(hour, hour).withDeadLetters("failed"));
    until(() -> feed.status().blockedOffset().isPresent());

    assertThat(shell.ok("status")).contains("Healthy").doesNotContain("skip");
    assertThat(feed.status().problem()).contains("IllegalStateException");
  }

  @Test
  void shouldSeekToEachKindOfTarget() {
    shell.ok("append orders a b c");
    log.subscription("mails").join().close();
    assertThat(shell.fails(Exit.USAGE, "subscriptions seek orders mails end"))
        .contains("never handles 3 records");
    shell.fails(Exit.FAILED, "subscriptions seek orders mails 4 --yes");
    shell.fails(Exit.USAGE, "subscriptions seek orders mails soon --yes");
    shell.fails(Exit.FAILED, "subscriptions seek orders other end --yes");
    assertThat(position()).isZero();

    List<Long> positions = new ArrayList<>();
    for (String place : List.of("end", "start", "2", "1h", "2999-01-01T00:00Z")) {
      shell.ok("subscriptions seek orders mails --yes", place);
      positions.add(position());
    }

    assertThat(positions).containsExactly(3L, 0L, 2L, 0L, 3L);
  }

  @Test
  void shouldRewindOnlyBackwards() {
    shell.ok("append orders a b c");
    log.subscription("mails").join().close();
    assertThat(shell.fails(Exit.USAGE, "subscriptions seek orders mails 1"))
        .contains("subscriptions rewind");
    shell.ok("subscriptions seek orders mails 2 --yes");
    assertThat(shell.fails(Exit.USAGE, "subscriptions rewind orders mails 1"))
        .contains("up to 2 records");

    List<Long> positions = new ArrayList<>();
    for (String place : List.of("end", "1", "2", "start")) {
      shell.ok("subscriptions rewind orders mails --yes", place);
      positions.add(position());
    }

    assertThat(positions).containsExactly(2L, 1L, 1L, 0L);
  }

  @Test
  void shouldSayThatATransactionalGroupSkipsAppliedRecordsAfterARewind() {
    shell.ok("append orders a b c");
    log.subscription("mails").join().close();
    assertThat(shell.ok("subscriptions seek orders mails end --yes --json")).doesNotContain("skip");
    String[] advice = {"skip the records that it has already applied", "Rebuilding a projection"};

    for (String command :
        List.of("subscriptions seek orders mails 0", "subscriptions remove orders mails")) {
      assertThat(shell.fails(Exit.USAGE, command)).contains(advice).doesNotContain("It handles");
      assertThat(shell.ok(command + " --yes --json")).contains("\"note\"").contains(advice);
    }
  }

  @Test
  void shouldRemoveOnlyASubscriptionWithoutConsumers() {
    ConsumerFeed feed = consume(ConsumeOptions.DEFAULT);
    until(() -> feed.status().state() == ConsumerStatus.State.ACTIVE);
    assertThat(shell.fails(Exit.FAILED, "subscriptions remove orders mails --yes"))
        .contains("Stop them first")
        .doesNotContain("this deletes");
    shell.fails(Exit.FAILED, "subscriptions remove orders mails");
    feed.close();
    feed.stopped().join();
    shell.fails(Exit.USAGE, "subscriptions remove orders mails");
    assertThat(log.subscriptions()).hasSize(1);

    shell.ok("subscriptions remove orders mails --yes");

    assertThat(log.subscriptions()).isEmpty();
  }

  @Test
  void shouldTrimAndAdviseASkipToAConsumerThatIsLeftBehind() {
    shell.ok("append orders a b c");
    log.subscription("mails").join().close();
    assertThat(shell.fails(Exit.USAGE, "trim orders --before 2"))
        .contains("2 records", "offsets 0 to 1", "[mails]");
    assertThat(log.status().startOffset()).isZero();

    assertThat(shell.ok("trim orders --before 2 --yes")).contains("begins at offset 2");

    ConsumerFeed feed = consume(ConsumeOptions.DEFAULT);
    until(() -> feed.status().state() == ConsumerStatus.State.BLOCKED);
    assertThat(shell.fails(Exit.PROBLEM_FOUND, "status"))
        .contains("raftlog subscriptions skip orders mails 0 --yes");
    shell.ok("subscriptions skip orders mails 0 --yes");
    until(() -> handled.equals(List.of("c")));
  }

  @Test
  void shouldReportTrimmedRecordsOfAPausedGroupWithoutAConsumer() {
    shell.ok("append orders a b c");
    log.subscription("mails").join().close();
    shell.ok("subscriptions pause orders mails");
    shell.ok("trim orders --before 2 --yes");

    assertThat(shell.fails(Exit.PROBLEM_FOUND, "status"))
        .contains("up to 2 records were trimmed", "skip orders mails 0 --yes", "is paused");
    shell.ok("status --wait 1m");
    shell.ok("subscriptions skip orders mails 0 --yes");
    assertThat(shell.ok("status")).doesNotContain("trimmed");
    assertThat(shell.ok("logs"))
        .containsPattern("SUBSCRIPTIONS +SIZE")
        .containsPattern("orders .* [\\d.]+ (Ki)?B");
  }

  @Test
  void shouldChangeEachRetentionOptionIndependently() {
    assertThat(shell.ok("retention orders"))
        .containsPattern("forever +0.0 B +unlimited +unlimited");
    assertThat(shell.fails(Exit.USAGE, "retention orders --keep-for 7d"))
        .containsPattern("new +7d");
    assertThat(log.retention()).isEqualTo(Retention.FOREVER);

    for (String option :
        List.of("--max-size 50GiB", "--keep-for 7d", "--held-size 2GiB", "--min-size 1GiB")) {
      shell.ok("retention orders --yes " + option);
    }

    assertThat(log.retention())
        .isEqualTo(new Retention(Duration.ofDays(7), 1L << 30, 2L << 30, 50L << 30));
    shell.ok(
        "retention orders --yes --keep-for forever --min-size 0 --held-size unlimited --max-size unlimited");
    assertThat(log.retention()).isEqualTo(Retention.FOREVER);
  }

  @Test
  void shouldNotLimitHeldBytesWhenALogBecomesAQueue() {
    shell.ok("retention orders --yes --keep-for 0s");

    assertThat(log.retention()).isEqualTo(Retention.NEEDED);
  }

  @Test
  void shouldLimitHeldBytesWhenALogFirstGetsARetentionAge() {
    shell.ok("retention orders --yes --keep-for 7d");
    assertThat(log.retention()).isEqualTo(Retention.ofAge(Duration.ofDays(7)));

    shell.ok("retention orders --yes --held-size unlimited");
    shell.ok("retention orders --yes --keep-for 1d");
    assertThat(log.retention().heldBytes()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void shouldRemoveDeadLetterRetentionHoldsWithTheirSubscriptionOrLog() {
    shell.ok("logs create topic");
    log.subscription("mails").join().close();
    for (String hold :
        List.of("/orders/mails", "-3/orders/mails", "/orders/mails/2", "-1/topic/mails")) {
      failed.subscription("dead-letters" + hold).join().close();
    }

    shell.ok("subscriptions remove orders mails --yes");
    shell.ok("logs delete topic --yes");

    assertThat(failed.subscriptions())
        .map(SubscriptionStatus::name)
        .containsExactly("dead-letters/orders/mails/2");
  }

  /** Leaves one pending dead letter of the group "mails", which then has no consumer. */
  private void failOneRecordAndStop() {
    shell.ok("append orders bad");
    ConsumerFeed feed = consume(ONE_ATTEMPT);
    until(() -> feed.status().deadLetters() == 1);
    feed.close();
    feed.stopped().join();
  }

  @Test
  void shouldRejectAReplayToARemovedGroupUntilItExistsAgain() {
    failOneRecordAndStop();
    log.removeSubscription("mails").join();

    for (String options : List.of("", " --yes", " --offset 0 --yes", " --from 1 --yes")) {
      assertThat(shell.fails(Exit.FAILED, REPLAY + options))
          .contains("no consumer would receive the copies", "discard");
    }

    assertThat(log.status().endOffset()).isEqualTo(1);
    assertThat(shell.ok("status"))
        .contains("1 pending dead letter", "The group no longer exists")
        .doesNotContain("subscriptions replay");
    isFixed = true;
    consume(ONE_ATTEMPT.withStart(StartAt.latest())).subscribed().join();
    shell.ok(REPLAY + " --yes");
    until(() -> handled.contains("bad"));
  }

  @Test
  void shouldDiscardTheDeadLettersOfARemovedGroup() {
    failOneRecordAndStop();
    log.removeSubscription("mails").join();

    shell.ok("subscriptions discard orders mails failed --before 1 --yes");

    assertThat(shell.ok("status")).doesNotContain("pending dead letter");
  }

  @Test
  void shouldWarnThatAnAgeDeletesDeadLettersOnlyIfAGroupConsumesThem() {
    failOneRecordAndStop();
    String command = "retention failed --keep-for 7d";
    assertThat(shell.fails(Exit.USAGE, command)).doesNotContain("does not protect");

    failed.subscription("retries").join().close();

    assertThat(shell.fails(Exit.USAGE, command))
        .contains("1 pending dead letter", "does not protect");
  }

  @Test
  void shouldReportAnOrphanedDeadLetterRetentionHold() {
    failed.subscription("dead-letters/orders/mails").join().close();
    assertThat(shell.fails(Exit.PROBLEM_FOUND, "status"))
        .contains("raftlog subscriptions remove failed dead-letters/orders/mails --yes");
    shell.ok("status failed");
    shell.ok("status --wait 1m");

    consume(ConsumeOptions.DEFAULT.withDeadLetters("failed"));

    until(() -> failed.subscriptions().isEmpty());
    assertThat(shell.ok("status")).contains("Healthy");
  }

  @Test
  void shouldRejectAReplayForAnUnknownGroup() {
    failed.append("p", 0, letter("mails", "a")).join();

    assertThat(shell.fails(Exit.FAILED, "subscriptions replay orders typo failed --yes"))
        .contains("no subscription \"typo\"");
  }

  @Test
  void shouldReplayTheDeadLettersOfADeletedLogOnlyOnRequest() {
    log.subscription("mails").join().close();
    shell.ok("append orders new");
    List<Message> letters =
        List.of(letterAt(0, "old"), letterAt(7, "older"), letterAt(0, "new"), letterAt(8, "late"));
    failed.appendMessages("p", 0, letters.subList(0, 3)).join();
    assertThat(shell.fails(Exit.FAILED, REPLAY + " --yes")).contains("2 dead letters", "--from 2");
    assertThat(shell.fails(Exit.USAGE, REPLAY + " --from 0")).contains("appends 3 dead letters");
    assertThat(shell.fails(Exit.USAGE, REPLAY + " --from 2")).contains("appends 1 dead letter");
    shell.fails(Exit.FAILED, REPLAY + " --yes --from 4");

    shell.ok(REPLAY + " --yes --from 2");
    assertThat(shell.ok(REPLAY)).contains("no dead letters");
    failed.append("p", 3, letters.get(3)).join();
    shell.fails(Exit.FAILED, REPLAY + " --yes");
    shell.ok(REPLAY + " --yes --from 0");

    assertThat(records(log, 1)).map(RepairCommandsTest::text).containsExactly("new", "late");
  }

  @Test
  void shouldRejectASmallSizeWithoutAUnit() {
    for (String command :
        List.of(
            "logs create a --max-size",
            "logs create a --min-size",
            "retention orders --yes --max-size",
            "retention orders --yes --min-size")) {
      assertThat(shell.fails(Exit.USAGE, command, 50)).contains("has no unit");
    }
    assertThat(shell.ok("retention orders --yes --max-size 50B")).contains("50.0 B");
  }

  @Test
  void shouldReplayEachDeadLetterToAllGroupsOnceAlthoughItFailsAgain() {
    String large = "bad" + "x".repeat(MAX_PAYLOAD - 3);
    shell.ok("append orders bad --key k -H a=b");
    shell.ok("append orders tea", large);
    consume(ConsumeOptions.DEFAULT.withAttempts(1).withDeadLetters("failed"));
    until(() -> position() == 3);
    assertThat(records(failed, 0)).hasSize(2);
    assertThat(shell.fails(Exit.USAGE, REPLAY + " --all-groups"))
        .contains("2 dead letters", "Every reader", "[mails]");
    assertThat(failed.subscriptions()).noneMatch(each -> each.name().startsWith("replay"));

    assertThat(shell.ok(REPLAY + " --yes --all-groups")).contains("Replayed 2 dead letters");

    until(() -> position() == 5);
    assertThat(records(log, 3))
        .map(record -> List.of(text(record), record.headers(), record.key() != null))
        .containsExactly(
            List.of("bad", records(log, 0).get(0).headers(), true),
            List.of(large, List.of(), false));
    assertThat(shell.fails(Exit.USAGE, REPLAY)).contains("2 dead letters");
  }

  @Test
  void shouldReplayOnlyForTheGroupThatFailed() {
    String large = "bad" + "x".repeat(MAX_PAYLOAD - 3);
    shell.ok("append orders tea bad", large);
    List<Long> billed = new CopyOnWriteArrayList<>();
    log.consume("payments", record -> billed.add(record.offset()));
    consume(ONE_ATTEMPT.withSlices(4));
    until(() -> log.subscriptions().size() == 2);
    awaitAllAt(3);

    assertThat(shell.ok(REPLAY + " --yes")).contains("Replayed 2");
    awaitAllAt(5);
    isFixed = true;
    assertThat(shell.ok(REPLAY + " --yes")).contains("Replayed 2");
    awaitAllAt(7);

    assertThat(billed).containsExactly(0L, 1L, 2L);
    assertThat(handled).containsExactlyInAnyOrder("tea", "bad", large);
    LogRecord copy =
        records(log, 5).stream()
            .filter(record -> text(record).equals("bad"))
            .findAny()
            .orElseThrow();
    assertThat(copy.headers()).hasSize(3);
    assertThat(DeadLetter.header(copy, DeadLetter.REPLAY_OFFSET)).contains("1");
  }

  @Test
  void shouldReplayARecordOnlyOnceIfItFailedAgainAfterASeek() {
    shell.ok("append orders bad0 bad1 bad2");
    consume(ONE_ATTEMPT);
    awaitAllAt(3);
    log.seek("mails", StartAt.offset(1)).join();
    awaitAllAt(3);
    isFixed = true;

    assertThat(shell.ok(REPLAY + " --yes")).contains("Replayed 3");

    awaitAllAt(6);
    assertThat(handled).containsExactly("bad0", "bad1", "bad2");
  }

  @Test
  void shouldNotReplayARecordThatSucceededAfterASeek() {
    shell.ok("append orders bad0 bad1");
    consume(ONE_ATTEMPT);
    awaitAllAt(2);
    awaitClockAfterLetters();
    isFixed = true;
    log.seek("mails", StartAt.offset(1)).join();
    log.subscription("payments").join().close();
    log.seek("payments", StartAt.earliest()).join();
    assertThat(shell.fails(Exit.USAGE, REPLAY)).contains("skips 1 dead letter");
    assertThat(shell.fails(Exit.USAGE, REPLAY + " --include-redelivered")).contains("appends 2");

    assertThat(shell.ok(REPLAY + " --yes")).contains("Replayed 1");

    until(() -> position() == 3);
    assertThat(handled).containsExactly("bad1", "bad0");
  }

  @Test
  void shouldNotReplayRecordsThatSucceededAfterAnEarlierSeek() {
    shell.ok("append orders bad0 bad1 bad2 tea");
    consume(ONE_ATTEMPT.withSlices(4));
    awaitAllAt(4);
    seekAndCatchUp(2); // bad2 fails a second time
    isFixed = true;
    seekAndCatchUp(1);
    seekAndCatchUp(3);
    assertThat(shell.fails(Exit.USAGE, REPLAY)).contains("skips 3").doesNotContain("Warning");

    shell.ok(REPLAY + " --yes");

    assertThat(records(log, 4)).map(RepairCommandsTest::text).containsExactly("bad0");
  }

  private void seekAndCatchUp(long offset) {
    awaitClockAfterLetters();
    log.seek("mails", StartAt.offset(offset)).join();
    awaitAllAt(log.status().endOffset());
  }

  private void awaitClockAfterLetters() {
    long last = records(failed, failed.status().endOffset() - 1).get(0).timestamp();
    until(() -> failed.subscriptions().isEmpty() && System.currentTimeMillis() > last);
  }

  @Test
  void shouldReplayARecordThatASecondSeekHasSkipped() {
    shell.ok("append orders bad");
    failed.append("p", 0, letterAt(0, "bad")).join();
    log.subscription("mails").join().close();
    awaitClockAfterLetters();
    shell.ok("subscriptions seek orders mails start --yes");
    shell.ok("subscriptions seek orders mails end --yes");
    assertThat(shell.fails(Exit.USAGE, REPLAY)).contains("for 1 dead letter, the log cannot tell");

    assertThat(shell.ok(REPLAY + " --yes")).contains("Replayed 1");
  }

  @Test
  void shouldWarnOfDeadLettersUntilTheyAreReplayedOrSkipped() {
    shell.ok("append failed unrelated");
    assertThat(shell.ok("status")).contains("Healthy");
    shell.ok("append orders bad0 bad1", "bad" + "x".repeat(MAX_PAYLOAD - 3));
    ConsumerFeed first = consume(ONE_ATTEMPT);
    awaitAllAt(3);
    first.close();
    first.stopped().join();
    shell.ok("append failed unrelated");
    isFixed = true;
    consume(ONE_ATTEMPT);

    assertThat(shell.ok("status orders --wait 1m"))
        .contains("3 pending dead letters", REPLAY, "discard orders mails failed --before 5")
        .doesNotContain("Healthy");
    assertThat(shell.ok("status --json")).contains("\"healthy\":true", "3 pending");
    shell.ok(REPLAY + " --offset 3 --yes");
    assertThat(shell.ok("subscriptions")).contains("2 pending dead letters");
    shell.ok("subscriptions discard orders mails failed --before 5 --yes");
    assertThat(shell.ok("status")).doesNotContain("dead letter");
  }

  @Test
  void shouldWarnOfAPausedGroupAndOfLagWithoutAConsumer() {
    ConsumerFeed feed = consume(ConsumeOptions.DEFAULT.withSlices(2));
    until(() -> feed.status().slices().size() == 2);
    shell.fails(Exit.FAILED, "subscriptions pause orders typo");
    shell.ok("subscriptions pause orders mails");
    until(() -> feed.status().state() == ConsumerStatus.State.STANDBY);
    shell.ok("append orders a b c");
    assertThat(shell.ok("status")).containsOnlyOnce("WARNING").contains("is paused");
    assertThat(shell.ok("status --json")).containsPattern("\"usedFeatureLevel\": ?1\\d");
    assertThat(shell.ok("subscriptions --slices"))
        .containsPattern("mails +1 +0 +3")
        .containsPattern("standby +[0-9]+s");

    shell.ok("subscriptions resume orders mails");

    awaitAllAt(3);
    assertThat(shell.ok("status")).contains("Healthy");
    log.subscription("connect/copy").join().close();
    assertThat(shell.ok("status")).contains("Healthy").doesNotContain("WARNING");
    log.subscription("retired").join().close();
    assertThat(shell.ok("status")).contains("lags by 3 records and has no consumer");
    log.subscription("outbox/old").join().close();
    assertThat(shell.ok("status")).contains("outbox/old", "If the outbox was renamed");
  }

  @Test
  void shouldShowAWarningReportedByAHandler() {
    try (ConsumerFeed feed =
        log.consumeBatches(
            "mails",
            ConsumeOptions.DEFAULT,
            records -> StoreBatch.of(records).warn("check the mail server"))) {
      shell.ok("append orders a");
      until(() -> feed.status().problem().contains("mail server"));

      assertThat(shell.ok("status")).contains("WARNING", "check the mail server");
    }
  }

  @Test
  void shouldWarnOfAStandbyWithAProblem() {
    String status =
        """
        {"node": "n1", "logs": [{"log": "orders", "subscriptions": [], "consumers": [
          {"name": "mails", "node": "n1", "state": "STANDBY", "problem": "its disk is full"}]}]}
        """;
    List<NodeView> nodes = List.of(Protocol.JSON.fromJson(status, NodeView.class));

    assertThat(Blockages.of(nodes)).isEmpty();
    assertThat(Blockages.warnings(nodes, (source, group) -> false))
        .extracting(Finding::text)
        .singleElement()
        .asString()
        .contains("its disk is full");
  }

  @Test
  void shouldFindRecordsByKeyHeaderTextAndTime() {
    shell.ok("append orders tea milk --key a -H shop=north");
    long later = records(log, 1).get(0).timestamp() + 1;
    until(() -> System.currentTimeMillis() > later);
    shell.ok("append orders steak --key ab -H shop=south");
    String read = "read orders --raw --since 2w ";

    assertThat(shell.ok(read + "--key a").lines()).containsExactly("tea", "milk");
    assertThat(shell.ok(read + "-H shop=south -n 1").lines()).containsExactly("steak");
    assertThat(shell.ok(read + "-H shop --contains tea").lines()).containsExactly("tea", "steak");
    assertThat(shell.ok(read + "--contains tea --until", Values.time(later)).lines())
        .containsExactly("tea");
    shell.fails(Exit.USAGE, read + "--until 3w");
  }

  @Test
  void shouldReplayOneChosenDeadLetterOnceAndKeepTheOthersPending() {
    log.subscription("mails").join().close();
    failed
        .appendMessages(
            "p", 0, Stream.of("a", "b", "c").map(each -> letter("mails", each)).toList())
        .join();
    shell.fails(Exit.USAGE, REPLAY + " --offset 1");

    assertThat(shell.ok(REPLAY + " --offset 1 --yes")).contains("Replayed 1");
    shell.fails(Exit.FAILED, REPLAY + " --offset 1 --yes");
    assertThat(shell.ok(REPLAY + " --yes")).contains("Replayed 2");

    assertThat(records(log, 0)).map(RepairCommandsTest::text).containsExactly("b", "a", "c");
    assertThat(failed.subscriptions()).hasSize(1);
  }

  @Test
  void shouldFinishInterruptedReplaysOfSingleDeadLetters() {
    log.subscription("mails").join().close();
    failed
        .appendMessages(
            "p", 0, Stream.of("a", "b", "c").map(each -> letter("mails", each)).toList())
        .join();
    shell.ok(REPLAY + " --offset 1 --yes");
    failed.removeSubscription("replay/@1/orders/mails").join();
    // Simulate replays interrupted at three stages: dead-letter record 0 is only reserved, record 1
    // is reserved and appended, and record 2 is not yet reserved.
    for (int offset = 0; offset < 3; offset++) {
      failed
          .subscription(
              "replay-end/@" + offset + "/orders/mails",
              StartAt.offset(Math.min(2, offset + 1)),
              SubscribeOptions.DEFAULT)
          .join()
          .close();
    }

    assertThat(shell.ok(REPLAY + " --yes")).contains("had appended 1");

    assertThat(records(log, 0)).map(RepairCommandsTest::text).containsExactly("b", "a", "c");
    assertThat(failed.subscriptions()).hasSize(1);
  }

  @Test
  void shouldNotShowAReplayBookmarkAsASubscription() {
    log.subscription("mails").join().close();
    failed.append("p", 0, letter("mails", "a")).join();
    shell.ok(REPLAY + " --yes");
    log.removeSubscription("mails").join();
    failed.append("p", 1, letter("other", "b")).join();

    assertThat(shell.ok("status")).contains("REPLAY-BOOKMARK").doesNotContain("LAG");
    assertThat(shell.fails(Exit.USAGE, "subscriptions remove failed replay/orders/mails"))
        .contains("may then duplicate");
  }

  @Test
  void shouldNotAdviseDroppingValidDeadLettersAlongWithThoseOfADeletedLog() {
    log.subscription("mails").join().close();
    shell.ok("append orders new");
    failed.appendMessages("p", 0, List.of(letterAt(0, "new"), letterAt(7, "old"))).join();

    assertThat(shell.fails(Exit.FAILED, REPLAY))
        .contains("drop 1 valid dead letter")
        .doesNotContain("--from 2");
  }

  @Test
  void shouldNotAdviseASkipWhenABatchHangs() {
    String status =
        """
        {"node": "n1", "logs": [{"log": "orders", "subscriptions": [], "consumers": [
          {"name": "mails", "node": "n1", "state": "BLOCKED", "failing": [],
           "problem": "batch of offsets 0 to 49: the handler has not returned"}]}]}
        """;

    assertThat(Blockages.of(List.of(Protocol.JSON.fromJson(status, NodeView.class))))
        .extracting(Finding::text)
        .singleElement()
        .asString()
        .doesNotContain("skip");
  }

  @Test
  void shouldAcceptOptionsOnEitherSideOfASubcommand() {
    assertThat(shell.ok("logs --keep-for 7d --timeout=20s create list --yes")).contains("7d");
    assertThat(shell.ok("--json logs --timeout 20s")).contains("\"log\":\"list\"");
    assertThat(shell.ok("logs --json --yes -- delete list")).contains("\"existed\":true");
    shell.ok("members --wait 1s");
    for (String wrong :
        List.of(
            "logs --keep-for 7d",
            "logs drop a",
            "logs create",
            "machine status a b",
            "logs --node")) {
      shell.fails(Exit.USAGE, wrong);
    }
  }

  private void awaitAllAt(long offset) {
    until(
        () ->
            position() == offset
                && log.subscriptions().stream().allMatch(each -> each.position() == offset));
  }

  @Test
  void shouldReplayOnlyTheGroupsDeadLettersAndFindHeadersAcrossReadBatches() {
    log.subscription("mails").join().close();
    List<Message> letters = new ArrayList<>();
    IntStream.range(0, 99).forEach(i -> letters.add(letter("other", "no")));
    letters.addAll(
        List.of(
            Message.of("large".getBytes(UTF_8)),
            letter("mails", ""),
            Message.of("foreign".getBytes(UTF_8)),
            letter("mails", "small")));
    failed.appendMessages("p", 0, letters).join();

    shell.ok(REPLAY + " --yes");

    assertThat(shell.ok(REPLAY)).contains("no dead letters");
    assertThat(shell.ok(REPLAY + " --yes")).contains("Replayed 0");
    assertThat(records(log, 0)).map(RepairCommandsTest::text).containsExactly("large", "small");
    assertThat(failed.subscriptions())
        .containsExactly(new SubscriptionStatus("replay/orders/mails", 103, 0));
  }

  @Test
  void shouldResumeAReplayInterruptedBeforeItsCommit() {
    log.subscription("mails").join().close();
    failed.appendMessages("p", 0, List.of(letter("mails", "a"), letter("mails", "b"))).join();
    shell.ok(REPLAY + " --yes");
    failed.seek("replay/orders/mails", StartAt.earliest()).join();
    failed
        .subscription("replay-end/orders/mails", StartAt.offset(2), SubscribeOptions.DEFAULT)
        .join()
        .close();
    failed.append("p", 2, letter("mails", "c")).join();

    assertThat(shell.ok(REPLAY + " --yes")).contains("had appended 2");

    assertThat(records(log, 0)).map(RepairCommandsTest::text).containsExactly("a", "b", "c");
  }

  @Test
  void shouldReplayEachDeadLetterOnceWhenReplaysCompeteAndTimeOut() {
    log.subscription("mails").join().close();
    List<String> payloads = IntStream.range(0, 450).mapToObj(Integer::toString).toList();
    failed
        .appendMessages("p", 0, payloads.stream().map(each -> letter("mails", each)).toList())
        .join();

    Stream.of("20ms", "50ms", "10s", "10s")
        .map(
            timeout ->
                CompletableFuture.runAsync(
                    () -> replayWithAnyOutcome(timeout), task -> new Thread(task).start()))
        .toList()
        .forEach(CompletableFuture::join);
    // Retry, because the request of a timed-out command may still be running on the server.
    until(() -> replayWithAnyOutcome("10s") == Exit.OK.code);

    assertThat(records(log, 0)).map(RepairCommandsTest::text).isEqualTo(payloads);
  }

  private int replayWithAnyOutcome(String timeout) {
    OutputStream none = OutputStream.nullOutputStream();
    return Main.run(
        new Terminal(InputStream.nullInputStream(), none, none, shell.environment),
        (REPLAY + " --yes --timeout " + timeout).split(" ", -1));
  }

  @Test
  void shouldSkipAFailingStateMachineCommandAndWriteASnapshot() {
    Replicated<Counter> machine = node.replicated("orders", Counter::new);
    machine.submit("a".getBytes(UTF_8)).join();
    shell.ok("append orders bad b");
    until(() -> machine.status().phase() == StateStatus.Phase.STOPPED);
    long offset = machine.status().nextOffset();
    assertThat(shell.fails(Exit.PROBLEM_FOUND, "machine"))
        .contains("stopped", "raftlog machine skip orders " + offset);
    shell.fails(Exit.FAILED, "machine skip orders --yes", offset + 1);
    shell.fails(Exit.USAGE, "machine skip orders", offset);

    shell.ok("machine skip orders --yes", offset);

    assertThat(machine.query(Consistency.LINEARIZABLE, state -> state.count).join()).isEqualTo(2);
    assertThat(shell.fails(Exit.FAILED, "trim orders --before end --yes"))
        .contains("raftlog machine snapshot orders")
        .doesNotContain("this deletes");
    shell.fails(Exit.FAILED, "trim orders --before end");
    assertThat(shell.ok("machine snapshot orders")).contains("before offset");
    shell.fails(Exit.USAGE, "trim orders --before", machine.status().snapshotOffset());
    shell.fails(Exit.USAGE, "machine rebuild orders 0");
    assertThat(shell.ok("machine rebuild orders 0 --yes")).contains("rebuilt");
    assertThat(shell.fails(Exit.FAILED, REPLAY + " --yes")).contains("has a state machine");
  }

  @Test
  void shouldOnlyPreviewChangesOnAReadOnlyEndpoint() {
    shell.ok("append orders a");
    log.subscription("mails").join().close();
    failed.append("p", 0, letter("mails", "a")).join();
    try (AdminServer readOnly = TestCluster.endpoint(node).readOnly(true).start()) {
      shell.connectTo(readOnly);
      for (String command :
          List.of(
              "trim orders --before end",
              "retention orders --keep-for 1d",
              "subscriptions skip orders mails 0",
              REPLAY)) {
        assertThat(shell.fails(Exit.USAGE, command)).contains("Nothing was changed");
        shell.fails(Exit.DENIED, command + " --yes");
      }
    }
  }

  @Test
  void shouldReportANodeThatLacksARouteAndTryTheNextNode() throws IOException {
    HttpServer older =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    older.createContext(
        "/",
        exchange -> {
          exchange.getResponseHeaders().set(Protocol.VERSION_HEADER, "1");
          exchange.sendResponseHeaders(404, 0);
          exchange
              .getResponseBody()
              .write(
                  "{\"error\":\"NOT_FOUND\",\"message\":\"no such operation: GET /v1/retention\",\"unknownOperation\":\"GET /v1/retention\"}"
                      .getBytes(UTF_8));
          exchange.close();
        });
    older.start();
    try {
      String command = "retention orders --node 127.0.0.1:" + older.getAddress().getPort();
      assertThat(shell.fails(Exit.UNAVAILABLE, command)).contains("runs an older version");
      shell.ok(command + "," + shell.environment.get("RAFTLOG_NODES"));
      for (String newer :
          List.of(
              "trace orders --key k",
              "subscriptions dead-letters",
              "subscriptions discard orders mails failed --offset 0")) {
        assertThat(
                shell.fails(
                    Exit.UNAVAILABLE, newer + " --node 127.0.0.1:" + older.getAddress().getPort()))
            .contains("runs an older version");
      }
    } finally {
      older.stop(0);
    }
  }

  private ConsumerFeed consume(ConsumeOptions options) {
    return log.consume(
        "mails", options, record -> handled.add(isFixed ? text(record) : checked(record)));
  }

  private static String checked(LogRecord record) {
    if (text(record).startsWith("bad")) {
      throw new IllegalStateException("a bad record");
    }
    return text(record);
  }

  private static String text(LogRecord record) {
    return new String(record.payloadBytes(), UTF_8);
  }

  private static Message letter(String subscription, String payload) {
    return Message.of(payload.getBytes(UTF_8))
        .withHeader(DeadLetter.LOG, "orders".getBytes(UTF_8))
        .withHeader(DeadLetter.SUBSCRIPTION, subscription.getBytes(UTF_8));
  }

  private static Message letterAt(long offset, String payload) {
    return letter("mails", payload)
        .withHeader(DeadLetter.OFFSET, Long.toString(offset).getBytes(UTF_8));
  }

  private static List<LogRecord> records(RaftLog log, long from) {
    List<LogRecord> all = new ArrayList<>();
    while (from + all.size() < log.status().endOffset()) {
      all.addAll(log.read(from + all.size()).join().records());
    }
    return all;
  }

  private long position() {
    return log.subscriptions().stream()
        .mapToLong(SubscriptionStatus::position)
        .findAny()
        .orElse(-1);
  }

  private static void until(Callable<Boolean> condition) {
    await().pollInterval(Duration.ofMillis(10)).atMost(Duration.ofSeconds(30)).until(condition);
  }

  private static final class Counter implements StateMachine {
    long count;

    @Override
    public byte[] apply(LogRecord record) {
      byte[] answer = checked(record).getBytes(UTF_8);
      count++;
      return answer;
    }

    @Override
    public void save(DataOutputStream out) throws IOException {
      out.writeLong(count);
    }

    @Override
    public void load(DataInputStream in) throws IOException {
      count = in.readLong();
    }
  }
}
