package io.raftlog.simulation.operations;

import static io.raftlog.simulation.operations.Zones.EVENT;
import static io.raftlog.simulation.operations.Zones.EVENTS;
import static io.raftlog.simulation.operations.Zones.ORDERS;
import static io.raftlog.simulation.operations.Zones.SNAPSHOTS;
import static io.raftlog.simulation.operations.Zones.TABLE;
import static io.raftlog.simulation.operations.Zones.noise;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.Commands;
import io.raftlog.Decider;
import io.raftlog.LogOptions;
import io.raftlog.Message;
import io.raftlog.NoLeaderException;
import io.raftlog.table.internal.Command;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Overloads members and clients in virtual time, and requires that they recover by themselves. */
@Tag("slow")
class OverloadTest {
  /** The calls per second for which each scenario sizes its disks. */
  private static final int CAPACITY = 10;

  private static final long CALL_NANOS = Site.SECOND / CAPACITY;
  private static final int KEYS = 250;
  private static final int RECORD_BYTES = 4_000;
  private static final int CACHE_BYTES = 16 << 10;

  /**
   * Keeps the pending commands below capacity × timeout. Each retry of a command is written to the
   * log again, so with the default limit the retries alone would keep the disks overloaded.
   */
  private static final LogOptions COMMAND_OPTIONS =
      LogOptions.builder().maxInFlightAppends(CAPACITY / 2).build();

  enum Place {
    MEMBER,
    CLIENT
  }

  enum Kind {
    READ,
    HISTORY,
    LAST_EVENT,
    COLD_DECISION,
    HOT_DECISION,
    HOT_REQUEST,
    APPEND,
    COMMAND
  }

  /** Starts a request. Only a decider uses the timeout; {@link OpenLoad} ends the other calls. */
  private interface Call {
    CompletableFuture<?> start(int request, Duration timeout);
  }

  static Stream<Arguments> droppableCalls() {
    return everywhere(
        Kind.READ, Kind.HISTORY, Kind.LAST_EVENT, Kind.COLD_DECISION, Kind.HOT_DECISION);
  }

  static Stream<Arguments> writes() {
    return everywhere(Kind.HOT_REQUEST, Kind.APPEND, Kind.COMMAND);
  }

  private static Stream<Arguments> everywhere(Kind... kinds) {
    return Stream.of(kinds)
        .flatMap(kind -> Stream.of(Place.values()).map(place -> Arguments.of(kind, place)));
  }

  @ParameterizedTest
  @MethodSource("droppableCalls")
  void shouldKeepServingDuringABurstAndRecover(Kind kind, Place place) {
    run(
        place,
        (zones, caller) -> {
          Call call = prepare(kind, zones, caller);
          OpenLoad load =
              OpenLoad.impatient(zones, request -> call.start(request, OpenLoad.TIMEOUT));
          load.offer(3 * CAPACITY, 2);

          CompletableFuture<?> patient = call.start(KEYS - 1, Duration.ofSeconds(4));
          assertThat(load.offer(3 * CAPACITY, 3))
              .as("during the burst")
              .isBetween(0.5 * CAPACITY, 1.5 * CAPACITY);
          assertThat(patient).as("a patient call").isCompleted();

          load.offer(CAPACITY / 2, 5);
          assertRecovered(load);
        });
  }

  /** A write outlives its caller, so the backlog must drain while its callers retry. */
  @ParameterizedTest
  @MethodSource("writes")
  void shouldDrainABurstOfWritesDespiteRetries(Kind kind, Place place) {
    run(
        place,
        (zones, caller) -> {
          Call call = prepare(kind, zones, caller);
          OpenLoad load =
              OpenLoad.impatient(zones, request -> call.start(request, OpenLoad.TIMEOUT));

          assertThat(load.offer(3 * CAPACITY, 1)).as("during the burst").isLessThan(CAPACITY);

          load.offer(CAPACITY / 2, 10);
          assertRecovered(load);
        });
  }

  @ParameterizedTest
  @EnumSource
  void shouldUseSnapshotsAgainAfterTheDiskHasStalled(Place place) {
    run(
        place,
        (zones, caller) -> {
          int keys = 20;
          Decider<Long> decider = Zones.counter(caller).withSnapshots(SNAPSHOTS, "v1", Zones.COUNT);
          writeUncached(zones, keys, Zones.LONG_HISTORY);
          IntFunction<CompletableFuture<Long>> state =
              request ->
                  Zones.callConcurrently(caller, () -> decider.state("key" + request % keys));
          IntStream.range(0, keys).forEach(key -> zones.await(state.apply(key)));
          evict(zones, SNAPSHOTS);
          OpenLoad load = OpenLoad.impatient(zones, state::apply);
          Server server = zones.member(0).server;

          server.readNanos = 2 * Site.SECOND;
          load.offer(CAPACITY / 2, 2);
          server.readNanos = 10 * Site.MILLI;
          load.offer(CAPACITY / 2, 3);

          assertRecovered(load);
          assertThat(server.slowReads).as("disk reads").isLessThan(2L * Zones.LONG_HISTORY);
        });
  }

  @Test
  void shouldDropTheReadsOfADisconnectedClient() {
    run(
        Place.CLIENT,
        (zones, client) -> {
          writeUncached(zones, 1, 20);
          Server server = zones.member(0).server;
          server.readNanos = Site.SECOND;
          List<CompletableFuture<?>> reads = new ArrayList<>();
          for (int i = 0; i < 10; i++) {
            reads.add(client.events(EVENTS).read("key0", 0, event -> {}));
            reads.add(client.events(EVENTS).last("key0"));
            reads.add(client.log(EVENTS).read(i, 1));
            reads.add(client.log(EVENTS).offsetAt(Instant.EPOCH));
          }
          zones.script.sleep(100 * Site.MILLI);
          assertThat(reads).noneMatch(CompletableFuture::isDone);

          ((ClientProcess) client).kill();
          zones.script.sleep(5 * Site.SECOND);

          assertThat(server.slowReads).as("the first read of each thread").isEqualTo(2);
        });
  }

  @ParameterizedTest
  @EnumSource
  void shouldBlameTheDiskForAReadThatTimesOut(Place place) {
    run(
        place,
        (zones, caller) -> {
          writeUncached(zones, 1, 20);
          zones.member(0).server.readNanos = Site.SECOND;

          for (CompletableFuture<?> read :
              List.of(
                  decide(caller, 0, "key0", OpenLoad.TIMEOUT),
                  caller.events(EVENTS).read("key0", 0, event -> {}))) {
            assertThatThrownBy(() -> zones.await(read))
                .cause()
                .isInstanceOf(NoLeaderException.class)
                .hasMessageContaining("disk")
                .hasMessageNotContaining("majority");
          }
        });
  }

  private static void assertRecovered(OpenLoad load) {
    assertThat(load.offer(CAPACITY / 2, 2)).as("after the burst").isEqualTo(CAPACITY / 2.0);
  }

  private static void run(Place place, BiConsumer<Zones, Instance> scenario) {
    Zones.run(
        3,
        CACHE_BYTES,
        Map.of(TABLE, COMMAND_OPTIONS),
        zones ->
            scenario.accept(zones, place == Place.MEMBER ? zones.member(0) : zones.clientOf(0)));
  }

  /** Slows the disks down to about {@link #CAPACITY} calls of a kind, and returns that call. */
  private static Call prepare(Kind kind, Zones zones, Instance caller) {
    switch (kind) {
      case READ -> slowReads(zones, 1, KEYS, CALL_NANOS);
      case LAST_EVENT -> slowReads(zones, KEYS, 1, CALL_NANOS);
      case HISTORY, COLD_DECISION -> slowReads(zones, KEYS, 2, CALL_NANOS / 2);
      case HOT_DECISION -> zones.setSyncNanos(CALL_NANOS);
      case HOT_REQUEST, APPEND, COMMAND ->
          zones.site.servers.forEach(
              server -> server.writeNanosPerByte = CALL_NANOS / RECORD_BYTES);
    }
    return switch (kind) {
      case READ -> (request, timeout) -> caller.log(EVENTS).read(request, 1);
      case HISTORY ->
          (request, timeout) -> caller.events(EVENTS).read("key" + request, 0, event -> {});
      case LAST_EVENT -> (request, timeout) -> caller.events(EVENTS).last("key" + request);
      case COLD_DECISION -> (request, timeout) -> decide(caller, request, "key" + request, timeout);
      case HOT_DECISION -> (request, timeout) -> decide(caller, request, "hot", timeout);
      case HOT_REQUEST ->
          (request, timeout) ->
              caller
                  .events(EVENTS)
                  .appendRequest(
                      "request" + request,
                      Message.of(noise(request, RECORD_BYTES)).withTextKey("hot"));
      case APPEND ->
          (request, timeout) ->
              caller.log(ORDERS).append("producer" + request, 0, noise(request, RECORD_BYTES));
      case COMMAND -> tableCommand(zones, caller);
    };
  }

  private static Call tableCommand(Zones zones, Instance caller) {
    zones.startTables();
    Commands commands = caller.commands(TABLE);
    Call put =
        (request, timeout) ->
            commands.submit(
                "request" + request,
                Command.put("key", Command.ANY_VERSION, noise(request, RECORD_BYTES)).encode());
    zones.await(put.start(-1, OpenLoad.TIMEOUT));
    return put;
  }

  private static CompletableFuture<?> decide(
      Instance caller, int request, String key, Duration timeout) {
    Decider<Long> decider = Zones.counter(caller).withTimeout(timeout);
    return Zones.callConcurrently(
        caller, () -> decider.decide("request" + request, key, "", count -> List.of(EVENT)));
  }

  private static void slowReads(Zones zones, int keys, int entries, long entryNanos) {
    writeUncached(zones, keys, entries);
    zones.member(0).server.readNanos = entryNanos;
  }

  /** Writes entries that each have one event of every key, and evicts them from the cache. */
  private static void writeUncached(Zones zones, int keys, int entries) {
    List<Message> events =
        IntStream.range(0, keys).mapToObj(key -> EVENT.withTextKey("key" + key)).toList();
    for (int i = 0; i < entries; i++) {
      zones.await(zones.member(0).log(EVENTS).appendMessages("writer", (long) i * keys, events));
      awaitIndexed(zones, EVENTS);
    }
    evict(zones, EVENTS);
  }

  private static void evict(Zones zones, String log) {
    for (int i = 0; i < 6; i++) {
      awaitIndexed(zones, log);
      zones.await(zones.member(0).log(log).append("filler", i, noise(i, CACHE_BYTES / 2)));
    }
    zones.script.sleep(Site.SECOND);
  }

  /** Waits for the key index, which would otherwise load evicted entries into memory again. */
  private static void awaitIndexed(Zones zones, String log) {
    zones.await(zones.member(0).events(log).last("absent"));
  }
}
