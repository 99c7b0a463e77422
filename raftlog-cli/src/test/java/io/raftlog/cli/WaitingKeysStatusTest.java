package io.raftlog.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.ConsumeOptions;
import io.raftlog.RetryLaterException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class WaitingKeysStatusTest extends OrdersNodeTest {
  private static final Duration HOUR = Duration.ofHours(1);

  @Test
  void shouldShowAWaitingKeyAndTraceTheOtherKeysAsCommitted() {
    shell.ok("append orders --key down a b");
    for (int i = 0; i < 8; i++) {
      shell.ok("append orders --key k" + i + " tea");
    }
    orders.consume(
        "mails",
        ConsumeOptions.DEFAULT.withSlices(2),
        record -> {
          if ("down".equals(record.keyText())) {
            throw RetryLaterException.forKey("no endpoint", HOUR);
          }
        });
    until(
        () ->
            orders.groups().stream()
                .flatMap(group -> group.waitingKeys().stream())
                .anyMatch(keys -> keys.aheadOffsets().equals(List.of(10L, 10L))));

    for (String command : List.of("status", "subscriptions")) {
      assertThat(shell.ok(command))
          .containsPattern("WAITING-KEYS.*\\R+orders +mails +1 +0 +\\d+s +2\\S+ +0 +0s")
          .doesNotContain("PROBLEM", "WARNING: group");
    }
    assertThat(shell.ok("trace orders --key down"))
        .contains("its key waits at this record, until 2", "its key waits at offset 0, until 2");
    for (int i = 0; i < 8; i++) {
      assertThat(shell.ok("trace orders --key k" + i)).containsPattern("mails +\\d +committed");
    }
  }

  @Test
  void shouldSkipOnlyTheOldestRecordOfAWaitingKey() {
    shell.ok("append orders --key first a");
    shell.ok("append orders --key second b c");
    orders.consume(
        "mails",
        ConsumeOptions.DEFAULT.withSlices(2),
        record -> {
          throw RetryLaterException.forKey("no endpoint", HOUR);
        });
    until(
        () ->
            orders.groups().stream()
                .flatMap(group -> group.waitingKeys().stream())
                .anyMatch(keys -> keys.count() == 2 && keys.aheadLag() == 0));

    shell.fails(Exit.FAILED, "subscriptions skip orders mails 2 --yes");
    shell.ok("subscriptions skip orders mails 1 --yes");

    assertThat(shell.ok("trace orders --key second"))
        .containsSubsequence("committed", "its key waits at this record");
  }

  @Test
  void shouldShowWhenABackoffEnds() {
    shell.ok("append orders bad");
    Instant start = Instant.now();
    var feed = consume(ConsumeOptions.DEFAULT.withBackoff(HOUR, HOUR));
    until(() -> feed.status().nextAttempt().isPresent());

    assertThat(feed.status().nextAttempt().orElseThrow())
        .isBetween(start.plus(HOUR.dividedBy(2)), start.plus(HOUR.multipliedBy(2)));
    until(() -> orders.consumers().get(0).nextAttempt().isPresent());
    assertThat(shell.ok("subscriptions"))
        .containsPattern("NEXT-ATTEMPT\\R+orders +mails +n1 +0 +2");
  }
}
