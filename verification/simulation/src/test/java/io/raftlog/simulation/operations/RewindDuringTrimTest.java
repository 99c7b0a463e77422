package io.raftlog.simulation.operations;

import static io.raftlog.simulation.operations.Zones.EVENT;
import static io.raftlog.simulation.operations.Zones.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.RaftLog;
import io.raftlog.StartAt;
import io.raftlog.SubscriptionStatus;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Lets a trim remove the target of a rewind before the rewind is committed, in virtual time. */
@Tag("slow")
class RewindDuringTrimTest {
  @ParameterizedTest
  @CsvSource({"8, 5", "3, 0"})
  void shouldPassTheTrimmedRecordsOnlyIfTheyWereHandled(long committed, long expected) {
    Zones.run(
        3,
        zones -> {
          RaftLog log = zones.member(0).log(ORDERS);
          zones.await(log.appendMessages("shop", 0, Collections.nCopies(10, EVENT)));
          zones.await(zones.await(log.subscription("mails")).commit(committed));
          zones.setSyncNanos(50 * Site.MILLI);

          CompletableFuture<Long> trim = log.trimBefore(5);
          assertThat(zones.await(log.rewind("mails", StartAt.earliest()))).isZero();

          assertThat(zones.await(trim)).isEqualTo(5);
          assertThat(log.subscriptions())
              .map(SubscriptionStatus::position)
              .containsExactly(expected);
        });
  }
}
