package io.raftlog.examples.deploy.alerts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlog.ConsumeOptions;
import io.raftlog.Events;
import io.raftlog.LogOptions;
import io.raftlog.Message;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.SequenceReusedException;
import io.raftlog.StartAt;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Events that must raise no alert. */
@AlertScenarios
class OrdinaryDayAlertsTest extends Scenario {
  private static final Predicate<Scrape> HEALTHY =
      ready(4).and(total(12, "peer_connected")).and(total(0, "subscription_lag"));

  @Test
  void shouldIgnoreARollout() throws Exception {
    for (String id : Cluster.MEMBERS) {
      cluster.stop(id);
      recordBusy(3, ready(3).and(total(0, "peer_connected", id)));
      cluster.startMember(id);
      recordIdle(1, anyState -> true);
      recordBusy(1, HEALTHY);
    }
    recordBusy(LONG, HEALTHY);

    assertAlerts();
  }

  @Test
  void shouldIgnoreLeaderTransfersAndAnIdleNight() throws Exception {
    for (int transfer = 0; transfer < 3; transfer++) {
      await()
          .atMost(Duration.ofMinutes(1))
          .ignoreExceptions()
          .untilAsserted(
              () -> {
                String leader = orders.status().leader().orElseThrow().value();
                cluster.member(leader).log("orders").transferLeadership().join();
              });
      recordBusy(1, HEALTHY);
    }
    recordIdle(6 * 60, HEALTHY);

    assertAlerts();
  }

  @Test
  void shouldIgnoreADelayedGroup() throws Exception {
    orders.consume(
        "reminders", ConsumeOptions.DEFAULT.withDelay(Duration.ofHours(1)), record -> {});
    append(orders).join();
    recordBusy(LONG, lagging("reminders").and(total(4, "subscription_delayed")));

    assertAlerts();
  }

  @Test
  void shouldIgnoreAShortPauseAndARewind() throws Exception {
    append(orders).join();
    orders.consume("billing", record -> {});
    Predicate<Scrape> caughtUp =
        total(4, "subscription_position", "billing").and(total(0, "subscription_lag_time_seconds"));
    recordIdle(10, caughtUp);
    orders.pause("billing").join();
    orders.seek("billing", StartAt.earliest()).join();
    recordIdle(20, lagging("billing").and(total(4, "subscription_paused")));
    recordWork(
        45,
        lagging("billing"),
        () -> orders.resume("billing").join(),
        caughtUp.and(total(0, "subscription_paused")));

    assertAlerts();
  }

  @Test
  void shouldIgnoreADeletedLogAndARemovedGroup() throws Exception {
    RaftLogNode member = cluster.member("n1");
    RaftLog old = member.createLog("old").join();
    old.subscription("archive").join();
    abandonGroup("billing");
    append(old).join();
    append(orders).join();
    recordBusy(5, lagging("archive").and(lagging("billing")));
    member.deleteLog("old").join();
    member.log("orders").removeSubscription("billing").join();
    recordBusy(LONG, HEALTHY.and(total(0, "term", "old")));

    assertAlerts();
  }

  @Test
  void shouldIgnoreCallersMistakes() throws Exception {
    Events events = cluster.startClient("api").events("other");
    awaitState(ready(5));
    Message keyed = ORDER.withTextKey("key");
    long version = events.appendRequest("request", keyed).join();
    events.append("key", version, List.of(ORDER)).join();
    Runnable mistakes =
        () -> {
          assertThatThrownBy(
                  () ->
                      events
                          .appendRequest("request", Message.ofText("changed").withTextKey("key"))
                          .join())
              .hasCauseInstanceOf(SequenceReusedException.class);
          assertThatThrownBy(
                  () ->
                      orders
                          .append(
                              "oversized", 0, new byte[2 * LogOptions.DEFAULT_MAX_PAYLOAD_BYTES])
                          .join())
              .hasStackTraceContaining("IllegalArgumentException");
          assertThat(events.append("key", version, List.of(ORDER)).join().isAppended()).isFalse();
        };
    recordWork(LONG, ready(5), mistakes, total(2, "append_failures_total", "invalid"));

    assertAlerts();
  }

  @Test
  void shouldIgnoreAClientJobThatEnds() throws Exception {
    recordBusy(5, HEALTHY);
    cluster.stop("web");
    recordBusy(LONG, ready(3));

    assertAlerts();
  }
}
