package io.raftlog.simulation.operations;

import static io.raftlog.simulation.operations.Zones.EVENT;
import static io.raftlog.simulation.operations.Zones.EVENTS;
import static io.raftlog.simulation.operations.Zones.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.Producer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Measures how long a handler's requests take, in virtual time. */
@Tag("slow")
class HandlerRequestsTest {
  private static final int BURST = 20;

  /** A group on the leader, whose handler makes one request for each record. */
  private static final class Step {
    final Zones zones;
    final Producer input;
    final List<Long> nanos = new ArrayList<>();

    Step(Zones zones) {
      this.zones = zones;
      Instance member = zones.member(0);
      input = zones.await(member.log(ORDERS).producer("input"));
      var feed = member.log(ORDERS).consume("step", record -> request(member, record.offset()));
      zones.await(feed.caughtUp());
    }

    private void request(Instance member, long offset) {
      long start = zones.world.queue.nowNanos();
      CompletableFuture<?> stored = member.events(EVENTS).appendRequest("r" + offset, EVENT);
      var unused = stored.thenRun(() -> nanos.add(zones.world.queue.nowNanos() - start));
    }

    /** Delivers records together, and returns the time that their slowest request took. */
    long deliver(int records) {
      nanos.clear();
      zones.await(input.appendMessages(Collections.nCopies(records, EVENT)));
      zones.script.await("RequestsComplete", () -> "all requests", () -> nanos.size() == records);
      zones.script.sleep(Site.SECOND / 2);
      return Collections.max(nanos);
    }
  }

  @Test
  void shouldStoreABurstInOneCallOnceBurstsAreExpected() {
    Zones.run(
        3,
        zones -> {
          Step step = new Step(zones);
          long single = LongStream.of(step.deliver(1), step.deliver(1)).min().orElseThrow();

          assertThat(step.deliver(BURST)).isGreaterThan(single * 7 / 4);
          assertThat(step.deliver(BURST)).isLessThan(single * 6 / 4);
        });
  }

  @Test
  void shouldStopLingeringWhenNoRequestFollows() {
    Zones.run(
        3,
        zones -> {
          Step step = new Step(zones);
          var unused = step.deliver(BURST);

          long lingering = step.deliver(1);

          assertThat(step.deliver(1)).isLessThan(lingering - Site.MILLI / 2);
        });
  }
}
