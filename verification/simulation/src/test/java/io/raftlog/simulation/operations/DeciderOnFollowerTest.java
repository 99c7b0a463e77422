package io.raftlog.simulation.operations;

import static io.raftlog.simulation.operations.Zones.COUNT;
import static io.raftlog.simulation.operations.Zones.EVENT;
import static io.raftlog.simulation.operations.Zones.EVENTS;
import static io.raftlog.simulation.operations.Zones.LONG_HISTORY;
import static io.raftlog.simulation.operations.Zones.SNAPSHOTS;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.Codec;
import io.raftlog.Decider;
import io.raftlog.Producer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests a decider whose replicas are behind the leader's. */
class DeciderOnFollowerTest {
  private static final String KEY = "key";

  private final AtomicLong appliedEvents = new AtomicLong();

  @Test
  void shouldRefuseOnceAndOnACurrentStateWhileAKeyIsHot() {
    Zones.run(
        3,
        zones -> {
          Producer writer = zones.await(zones.member(0).log(EVENTS).producer("writer"));
          AtomicLong acknowledged = new AtomicLong();
          int events = 400;
          for (int i = 0; i < events; i++) {
            zones.world.queue.after(
                i * Site.MILLI,
                () -> {
                  var unused =
                      Zones.send(writer, EVENT.withTextKey(KEY))
                          .thenRun(acknowledged::incrementAndGet);
                });
          }

          for (int i = 0; i < 10; i++) {
            zones.script.sleep(zones.script.random.nextLong(10 * Site.MILLI));
            NodeProcess follower = zones.member(1 + i % 2);
            long before = acknowledged.get();
            List<Long> states = new ArrayList<>();
            zones.await(
                Zones.call(
                    follower,
                    () ->
                        Zones.counter(follower)
                            .decide(
                                zones.newId(),
                                KEY,
                                "",
                                count -> {
                                  states.add(count);
                                  return List.of();
                                })));

            assertThat(states).hasSize(1);
            assertThat(states.get(0)).isGreaterThanOrEqualTo(before);
          }
          assertThat(acknowledged).as("the key is still hot").hasValueBetween(1, events - 1);
        });
  }

  @Test
  void shouldNotReplaceANewerSnapshotWithAnOlderSnapshot() {
    Zones.run(
        3,
        zones -> {
          NodeProcess follower = zones.member(1);
          zones.appendHistory(KEY);
          CompletableFuture<Boolean> newerIsSaved = new CompletableFuture<>();
          var older = state(follower, () -> follower.runtime.awaitDone(newerIsSaved));
          zones.script.sleep(100 * Site.MILLI);
          zones.appendHistory(KEY);
          zones.site.starved.add(follower.id());
          zones.await(state(zones.member(0), () -> {}));

          newerIsSaved.complete(true);
          assertThat(zones.await(older)).isEqualTo(LONG_HISTORY);
          zones.site.starved.clear();
          zones.script.sleep(3 * Site.SECOND);

          assertThat(zones.await(state(follower, () -> {}))).isEqualTo(2L * LONG_HISTORY);
          assertThat(appliedEvents).hasValue(0);
        });
  }

  @Test
  void shouldSuspendSavesWhileTheReplicaOfTheSnapshotLogLags() {
    Zones.run(
        3,
        zones -> {
          NodeProcess follower = zones.member(1);
          zones.appendHistory(KEY);
          zones.site.starved.add(follower.id());
          Set<Integer> savingCalls = new HashSet<>();

          for (int i = 0; i < 5; i++) {
            int call = i;
            assertThat(zones.await(state(follower, () -> savingCalls.add(call))))
                .isEqualTo(LONG_HISTORY);
            zones.script.sleep(2 * Site.SECOND);
          }
          assertThat(savingCalls).containsExactly(0);

          zones.site.starved.clear();
          for (int i = 0; i < 2; i++) {
            zones.script.sleep(3 * Site.SECOND);
            assertThat(zones.await(state(follower, () -> {}))).isEqualTo(LONG_HISTORY);
          }
          assertThat(appliedEvents).hasValue(0);
        });
  }

  /** Starts to read the key's state with snapshots, and counts the events that this applies. */
  private CompletableFuture<Long> state(Instance instance, Runnable beforeSave) {
    appliedEvents.set(0);
    Codec<Long> codec =
        COUNT.map(
            count -> count,
            count -> {
              beforeSave.run();
              return count;
            });
    Decider<Long> decider =
        instance.decider(
            EVENTS,
            () -> 0L,
            (count, event) -> {
              appliedEvents.incrementAndGet();
              return count + 1;
            });
    return Zones.call(instance, () -> decider.withSnapshots(SNAPSHOTS, "v1", codec).state(KEY));
  }
}
