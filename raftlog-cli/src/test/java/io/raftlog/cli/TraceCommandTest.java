package io.raftlog.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.Batch;
import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerFeed;
import io.raftlog.ConsumerStatus;
import io.raftlog.ConsumerStatus.FailingRecord;
import io.raftlog.Message;
import io.raftlog.StartAt;
import io.raftlog.admin.internal.protocol.Protocol;
import io.raftlog.admin.internal.protocol.Route;
import io.raftlog.admin.internal.protocol.TraceView;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
class TraceCommandTest extends OrdersNodeTest {
  private static final String TRACE = "trace orders --key k";

  @Test
  void shouldFollowARecordThroughFailuresAndReplays() {
    shell.ok("append orders --key other tea");
    shell.ok("append orders --key k bad");
    consume(ONE_ATTEMPT);
    orders.subscription("audit").join().close();
    awaitCaughtUp(orders, "mails");
    assertThat(shell.ok(TRACE))
        .containsPattern(
            "mails +0 +dead lettered +dead letter at offset 0 of failed: .*mailbox full")
        .containsPattern("audit +0 +waiting +behind offset 0: no known consumer")
        .contains("1 record with this key in offsets 0 to 1");

    replay();
    isFixed = true;
    replay();

    assertThat(shell.ok(TRACE))
        .containsSubsequence(
            "Offset 1",
            "copy at offset 2",
            "Offset 2 (replay of 1)",
            "copy at offset 3",
            "Offset 3 (replay of 1)",
            "committed")
        .containsOnlyOnce("audit");
    assertThat(shell.ok(TRACE + " --before 2")).containsPattern("replayed +dead letter");
    assertThat(trace("--from 2").withEarlier(trace("--before 2"))).isEqualTo(trace("--from 0"));
  }

  @Test
  void shouldCallARecordDiscardedOnlyIfNoCopyCanExist() {
    shell.ok("append orders --key k bad1 bad2");
    consume(ONE_ATTEMPT);
    awaitCaughtUp(orders, "mails");
    isFixed = true;
    shell.ok("subscriptions discard orders mails failed --before 1 --yes");
    shell.ok("subscriptions replay orders mails failed --all-groups --yes");

    assertThat(shell.ok(TRACE))
        .containsPattern("0 +discarded +dead letter at offset 0")
        .doesNotContainPattern("0 +discarded +dead letter at offset 1");
    assertThat(shell.ok("trace orders --offset 0")).containsPattern("0 +discarded +dead letter");
  }

  @Test
  void shouldSayWhyARecordIsWaiting() {
    shell.ok("append orders --key k bad tea");
    ConsumerFeed feed = consume(ConsumeOptions.DEFAULT.withSlices(4));
    until(() -> feed.status().state() == ConsumerStatus.State.BLOCKED);

    assertThat(shell.ok(TRACE))
        .contains(
            "at this record, which fails on n1",
            "behind offset 0, which fails on n1",
            "IllegalStateException");
    assertThat(trace("--local").records().get(0).groups().get(0).slice())
        .isEqualTo(Batch.sliceOf(orders.read(0).join().records().get(0), 4));

    orders.pause("mails").join();
    assertThat(shell.ok(TRACE)).contains("behind offset 0: the group is paused");
  }

  @Test
  void shouldNameTheRootCauseInEveryBlockedSlice() {
    for (int i = 0; i < 20; i++) {
      shell.ok("append orders --key k" + i + " bad");
    }
    consume(ConsumeOptions.DEFAULT.withSlices(4));
    until(
        () ->
            orders.consumers().stream().anyMatch(each -> each.failingRecords().size() == 4)
                && orders.consumers().get(0).blockedOffset().isPresent());

    for (FailingRecord failing : orders.consumers().get(0).failingRecords()) {
      assertThat(shell.ok("trace orders --offset " + failing.offset()))
          .containsPattern("at this record, which fails on n1: .*java.io.IOException")
          .doesNotContain("mailbox full");
    }
    until(() -> orders.consumers().get(0).state() == ConsumerStatus.State.BLOCKED);
    assertThat(shell.fails(Exit.PROBLEM_FOUND, "status"))
        .containsPattern("also fails at offset( \\d+ \\(java.io.IOException\\)[,.]){3}");
  }

  @Test
  void shouldTraceARecordWithoutAKeyAndItsCopyByOffset() {
    shell.ok("append orders tea bad milk");
    consume(ONE_ATTEMPT);
    awaitCaughtUp(orders, "mails");
    assertThat(shell.ok("trace orders --offset 1"))
        .contains("mailbox full")
        .doesNotContain("tea", "milk");

    isFixed = true;
    replay();

    assertThat(shell.ok("trace orders --offset 1"))
        .containsSubsequence("copy at offset 3", "Offset 3 (replay of 1)", "committed");
    assertThat(shell.fails(Exit.FAILED, "trace orders --offset 4")).contains("no record at");
    assertThat(shell.fails(Exit.USAGE, TRACE + "k".repeat(2_048))).contains("--offset");
    shell.fails(Exit.USAGE, TRACE + " --offset 1");
    shell.fails(Exit.USAGE, "trace orders");
    orders.trimBefore(1).join();
    shell.fails(Exit.FAILED, "trace orders --offset 0");
  }

  @Test
  void shouldSayThatARecordWasSkippedUntilASeekRedeliversIt() {
    shell.ok("append orders --key k bad tea");
    ConsumerFeed feed = consume(ConsumeOptions.DEFAULT);
    until(() -> feed.status().state() == ConsumerStatus.State.BLOCKED);
    orders.skip("mails", 0).join();
    awaitCaughtUp(orders, "mails");

    assertThat(shell.ok(TRACE))
        .containsPattern("committed +skipped at 2")
        .containsOnlyOnce("skipped at");
    orders.seek("mails", StartAt.offset(1)).join();
    assertThat(shell.ok(TRACE)).containsOnlyOnce("skipped at");

    isFixed = true;
    orders.seek("mails", StartAt.offset(0)).join();
    awaitCaughtUp(orders, "mails");
    assertThat(shell.ok(TRACE)).doesNotContain("skipped at");
  }

  @Test
  void shouldForgetTheSkipsOfARemovedGroup() {
    shell.ok("append orders --key k bad tea");
    ConsumerFeed feed = consume(ConsumeOptions.DEFAULT.withSlices(1));
    until(() -> feed.status().state() == ConsumerStatus.State.BLOCKED);
    orders.skip("mails", 0).join();
    feed.close();
    feed.stopped().join();
    orders.removeSubscription("mails").join();

    isFixed = true;
    consume(ConsumeOptions.DEFAULT.withSlices(1));
    awaitCaughtUp(orders, "mails");

    assertThat(handled).contains("bad");
    assertThat(shell.ok(TRACE)).doesNotContain("skipped at");
  }

  @Test
  void shouldFindLargeRecordsThatExceedOneWindow() {
    for (int i = 0; i < 40; i++) {
      byte[] key = (i % 13 == 0 ? "k" : "other").getBytes(UTF_8);
      orders.append("p", i, Message.of(new byte[600_000]).withKey(key)).join();
    }

    assertThat(shell.ok(TRACE))
        .containsSubsequence("Offset 0 ", "Offset 13 ", "Offset 26 ", "Offset 39 ")
        .contains("4 records with this key in offsets 0 to 39");
  }

  @Test
  void shouldEscapeSingleBadBytesOfAPayloadButNotOfAKey() {
    byte[] text = {'c', 'a', 'f', (byte) 0xE9, 0, (byte) 0xC3, (byte) 0xA9};
    orders.append("p", 0, Message.of(text).withKey(text)).join();
    orders.append("p", 1, Message.of(new byte[] {0, 1, 'a'})).join();

    assertThat(shell.ok("read orders"))
        .contains("key=base64:Y2Fm6QDDqQ==  caf\\xe9\\x00é", "base64:AAFh");
  }

  @Test
  void shouldWarnThatTheDeadLetterMayHaveBeenTrimmed() {
    shell.ok("append orders --key k bad0 bad1");
    consume(ONE_ATTEMPT);
    awaitCaughtUp(orders, "mails");
    assertThat(shell.ok(TRACE)).doesNotContain("WARNING");
    failed.trimBefore(1).join();

    assertThat(shell.ok(TRACE))
        .contains("WARNING: the dead letters before offset 1 of log failed were trimmed");
  }

  @Test
  void shouldRejectSearchTextThatTheLocaleCouldNotDecode() {
    for (String command :
        List.of(
            "trace orders --key",
            "read orders --key",
            "read orders --contains",
            "tail orders -H")) {
      assertThat(shell.fails(Exit.USAGE, command + " caf" + (char) 0xFFFD))
          .contains("LC_ALL=C.UTF-8");
    }
  }

  @Test
  void shouldReportTheSearchedOffsetRange() {
    assertThat(shell.ok(TRACE)).contains("no records in the requested range");
    shell.ok("append orders --key k a b c d");
    orders.trimBefore(1).join();

    assertThat(shell.ok(TRACE + " -n 1")).contains("offsets 3 to 3", "--from 1 --before 3");
    assertThat(shell.ok(TRACE + " --since 1h"))
        .contains("3 records", "before offset 1 were trimmed");
    assertThat(shell.ok(TRACE + " --from 9")).contains("no records in the requested range");
    assertThat(shell.ok("trace orders --key base64:aw==")).contains("3 records");
    assertThat(shell.ok("trace orders --key base64:&?")).contains("0 records");
    shell.fails(Exit.USAGE, TRACE + " -n 0");
  }

  @Test
  void shouldFindEveryLargeRecordAcrossPages() {
    for (int i = 0; i < 12; i++) {
      orders.append("p", i, Message.of(new byte[600_000]).withKey("k".getBytes(UTF_8))).join();
    }

    assertThat(firstPage().more()).isTrue();
    assertThat(shell.ok(TRACE))
        .contains("12 records with this key in offsets 0 to 11", "... (600000 bytes)")
        .hasSizeLessThan(10_000);
  }

  @Test
  @Tag("slow")
  void shouldContinueASearchAcrossSeveralRequests() {
    shell.ok("append orders --key k first");
    shell.input = "x\n".repeat(100_000);
    shell.ok("append orders");

    assertThat(firstPage().records()).isEmpty();
    assertThat(shell.ok(TRACE)).contains("1 record with this key in offsets 0 to 100000");
  }

  private TraceView firstPage() {
    return endpoint.call(
        Endpoint.Query.of(Route.TRACE).with("log", "orders").with("key", "k").with("shorten", 1));
  }

  private TraceView trace(String options) {
    return Protocol.JSON.fromJson(shell.ok(TRACE + " --json " + options), TraceView.class);
  }

  private void replay() {
    shell.ok("subscriptions replay" + GROUP + "--yes");
    awaitCaughtUp(orders, "mails");
  }
}
