package io.raftlog.simulation.operations;

import static io.raftlog.simulation.operations.Zones.EVENT;
import static io.raftlog.simulation.operations.Zones.EVENTS;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.Decider;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends concurrent requests with one record key, in virtual time. */
@Tag("slow")
class BusyKeyTest {
  private static final int REQUESTS = 200;
  private static final long SYNC_NANOS = 50 * Site.MILLI;

  @ParameterizedTest
  @ValueSource(strings = {"leader", "follower", "client"})
  void shouldShareCommits(String place) {
    Zones.run(
        3,
        zones -> {
          Instance caller =
              place.equals("client")
                  ? zones.clientOf(1)
                  : zones.member(place.equals("leader") ? 0 : 1);
          zones.setSyncNanos(SYNC_NANOS);

          List<CompletableFuture<Long>> requests = sendAll(caller);
          zones.script.sleep(10 * SYNC_NANOS);

          assertThat(requests).allMatch(CompletableFuture::isDone);
          assertThat(requests).map(CompletableFuture::join).doesNotHaveDuplicates();
        });
  }

  @Test
  void shouldStoreConcurrentCopiesOnce() {
    Zones.run(
        3,
        zones -> {
          zones.await(send(zones.member(0), "first"));
          List<List<Long>> offsets =
              List.of(zones.clientOf(2), zones.member(0), zones.member(1)).stream()
                  .map(BusyKeyTest::sendAll)
                  .toList()
                  .stream()
                  .map(requests -> requests.stream().map(zones::await).toList())
                  .toList();

          assertThat(offsets).containsOnly(offsets.get(0));
          assertThat(zones.member(0).log(EVENTS).status().endOffset()).isEqualTo(1 + REQUESTS);
        });
  }

  @Test
  void shouldRepeatADecisionThatAnUncommittedRequestHasOutdated() {
    Zones.run(
        3,
        zones -> {
          zones.await(send(zones.member(0), "first"));
          zones.setSyncNanos(SYNC_NANOS);
          var unused = send(zones.member(0), "second");
          Decider<Long> counter = Zones.counter(zones.member(1));

          zones.await(
              Zones.call(
                  zones.member(1),
                  () ->
                      counter.decide(
                          "third",
                          "hot",
                          "",
                          count -> List.of(EVENT.withTextHeader("seen", "" + count)))));

          assertThat(
                  zones
                      .await(zones.member(0).events(EVENTS).last("hot"))
                      .orElseThrow()
                      .header("seen"))
              .hasValueSatisfying(seen -> assertThat(seen.text()).isEqualTo("2"));
        });
  }

  private static List<CompletableFuture<Long>> sendAll(Instance caller) {
    return IntStream.range(0, REQUESTS).mapToObj(i -> send(caller, "request" + i)).toList();
  }

  private static CompletableFuture<Long> send(Instance caller, String id) {
    return caller.events(EVENTS).appendRequest(id, EVENT.withTextKey("hot"));
  }
}
