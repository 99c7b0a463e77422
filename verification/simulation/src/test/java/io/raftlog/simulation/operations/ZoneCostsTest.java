package io.raftlog.simulation.operations;

import static io.raftlog.simulation.operations.Zones.EVENT;
import static io.raftlog.simulation.operations.Zones.EVENTS;
import static io.raftlog.simulation.operations.Zones.ORDERS;
import static io.raftlog.simulation.operations.Zones.TABLE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.raftlog.Commands;
import io.raftlog.ConsumeOptions;
import io.raftlog.Decider;
import io.raftlog.Message;
import io.raftlog.Producer;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.table.internal.Command;
import io.raftlog.table.internal.TableCalls;
import io.raftlog.table.internal.TableMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Measures and prints the tables of docs/operate/zones.md, and compares them with that page. */
@Tag("slow")
class ZoneCostsTest {
  private static final Path PAGE = Path.of("../../docs/operate/zones.md");
  private static final String SEND = "`Producer.send`";
  private static final String READ = "Linearizable `read`";
  private static final String DECIDE = "`decide`";
  private static final int GROUPS = 3;
  private static final int LOAD_SECONDS = 3;

  /** What a call waits for, one after another. */
  private record Cost(long roundTrips, long syncs) {
    @Override
    public String toString() {
      return roundTrips + " + sync".repeat((int) syncs);
    }
  }

  @Test
  void shouldTakeTheDocumentedRoundTripsAndSyncs() throws IOException {
    List<Map<String, Cost>> columns = new ArrayList<>();
    Zones.run(
        3,
        zones -> {
          NodeProcess learner = zones.addLearner();
          hostTable(zones);
          for (Instance caller :
              List.of(
                  zones.member(0),
                  zones.member(1),
                  zones.clientOf(0),
                  zones.clientOf(1),
                  learner)) {
            columns.add(costs(zones, caller));
          }
        });
    Zones.run(
        5,
        zones -> {
          hostTable(zones);
          assertThat(costs(zones, zones.member(0))).as("leader of five").isEqualTo(columns.get(0));
          assertThat(costs(zones, zones.member(1)))
              .as("follower of five")
              .isEqualTo(columns.get(4));
        });

    List<String> rows = new ArrayList<>();
    for (String call : columns.get(0).keySet()) {
      rows.add(printRow(call, columns.stream().map(column -> column.get(call)).toList()));
    }
    assertThat(documentedRows("| Call |")).containsExactlyElementsOf(rows);
  }

  private static void hostTable(Zones zones) {
    for (NodeProcess member : zones.site.running()) {
      var unused =
          member
              .running()
              .orElseThrow()
              .replicated(TABLE, TableMachine::new, TableMachine.OPTIONS, null);
    }
  }

  private static Map<String, Cost> costs(Zones zones, Instance caller) {
    Producer producer = zones.await(caller.log(ORDERS).producer(zones.newId()));
    Commands commands =
        caller instanceof NodeProcess member
            ? member.running().orElseThrow().commands(TABLE)
            : ((ClientProcess) caller).commands(TABLE);
    TableCalls table =
        new TableCalls(
            () -> commands,
            caller::nowNanos,
            retry -> zones.world.queue.after(100 * Site.MILLI, retry));
    String key = zones.newId();
    var put = Command.put(key, Command.ANY_VERSION, new byte[1]);
    zones.appendHistory(key);
    Decider<Long> plain = Zones.counter(caller);
    Decider<Long> withSnapshots = plain.withSnapshots(Zones.SNAPSHOTS, "v1", Zones.COUNT);

    Map<String, Supplier<CompletableFuture<?>>> calls = new LinkedHashMap<>();
    calls.put(SEND, () -> Zones.send(producer, EVENT));
    calls.put("`append`", () -> caller.log(ORDERS).append(zones.newId(), 0, EVENT));
    calls.put("Local `read`", () -> caller.log(ORDERS).read(0, 1));
    calls.put(READ, () -> caller.log(ORDERS).read(0, TableCalls.LINEARIZABLE));
    calls.put("`Table.put`", () -> table.change(zones.newId(), put));
    calls.put("`Table.get`", () -> table.get(key, TableCalls.LINEARIZABLE));
    calls.put(
        "`Events.append`", () -> caller.events(EVENTS).append(zones.newId(), 0, List.of(EVENT)));
    calls.put(
        DECIDE,
        () ->
            Zones.call(
                caller, () -> plain.decide(zones.newId(), key, "", count -> List.of(EVENT))));
    calls.put(
        "`decide` with snapshots",
        () ->
            Zones.call(
                caller,
                () -> withSnapshots.decide(zones.newId(), key, "", count -> List.of(EVENT))));
    calls.put(
        "`decide` that refuses",
        () -> Zones.call(caller, () -> plain.decide(zones.newId(), key, "", count -> List.of())));
    Map<String, Cost> costs = new LinkedHashMap<>();
    calls.forEach((name, call) -> costs.put(name, cost(zones, call)));
    return costs;
  }

  /** Times a call with and without the disks' delay, which separates round trips from syncs. */
  private static Cost cost(Zones zones, Supplier<CompletableFuture<?>> call) {
    zones.await(call.get());
    zones.setSyncNanos(0);
    double networkNanos = medianNanos(zones, call);
    zones.setSyncNanos(Zones.SYNC_NANOS);
    double diskNanos = medianNanos(zones, call) - networkNanos;
    return new Cost(
        whole(networkNanos / Zones.ROUND_TRIP_NANOS), whole(diskNanos / Zones.SYNC_NANOS));
  }

  private static long whole(double count) {
    assertThat(count).isCloseTo(Math.rint(count), within(0.2));
    return Math.round(count);
  }

  private static double medianNanos(Zones zones, Supplier<CompletableFuture<?>> call) {
    double[] nanos = new double[3];
    for (int i = 0; i < nanos.length; i++) {
      zones.script.sleep(57 * Site.MILLI);
      long began = zones.world.now();
      nanos[i] = zones.await(call.get().thenApply(result -> (double) (zones.world.now() - began)));
    }
    Arrays.sort(nanos);
    return nanos[1];
  }

  @Test
  void shouldCauseTheDocumentedSyncsAndTraffic() throws IOException {
    List<String> rows = new ArrayList<>();
    for (int rate : List.of(50, 500, 2_000)) {
      Zones.run(3, zones -> rows.add(printRow(String.valueOf(rate), load(zones, rate))));
    }

    double[] measured = numbers(rows);
    double[] documented = numbers(documentedRows("| Records/s |"));
    assertThat(documented).hasSameSizeAs(measured);
    for (int i = 0; i < measured.length; i++) {
      assertThat(documented[i]).as("%s", rows).isCloseTo(measured[i], within(0.15 * measured[i]));
    }
  }

  /** Returns the syncs of the leader, those of a follower, and the kB sent, all per second. */
  private static List<Long> load(Zones zones, int rate) {
    AtomicLong handled = new AtomicLong();
    List<Producer> producers = new ArrayList<>();
    for (NodeProcess member : zones.site.running()) {
      producers.add(zones.await(member.log(ORDERS).producer(zones.newId())));
      for (int group = 0; group < GROUPS; group++) {
        var unused =
            member
                .log(ORDERS)
                .consume(
                    "group" + group,
                    ConsumeOptions.DEFAULT.withSlices(16),
                    record -> handled.incrementAndGet());
      }
    }
    zones.script.sleep(4 * Site.SECOND);
    zones.site.servers.forEach(server -> server.syncs = 0);
    zones.site.sentBytes = 0;
    SeededRandom random = zones.script.random;
    int records = rate * LOAD_SECONDS;
    for (int i = 0; i < records; i++) {
      byte[] payload = new byte[300];
      random.nextBytes(payload);
      Message message = Message.of(payload).withTextKey("k" + random.nextInt(1_000));
      zones.world.queue.after(
          random.nextLong(LOAD_SECONDS * Site.SECOND),
          () -> {
            var unused = Zones.send(random.pick(producers), message);
          });
    }
    zones.script.sleep(LOAD_SECONDS * Site.SECOND);
    List<Long> costs =
        List.of(
            zones.member(0).server.syncs / LOAD_SECONDS,
            (zones.member(1).server.syncs + zones.member(2).server.syncs) / 2 / LOAD_SECONDS,
            zones.site.sentBytes / 1_000 / LOAD_SECONDS);
    zones.script.await(
        "GroupsReachTheEnd", () -> "all records", () -> handled.get() >= (long) GROUPS * records);
    return costs;
  }

  private static String printRow(String name, List<?> cells) {
    StringBuilder row = new StringBuilder("| " + name + " |");
    cells.forEach(cell -> row.append(' ').append(cell).append(" |"));
    System.out.println(row);
    return row.toString();
  }

  private static List<String> documentedRows(String header) throws IOException {
    return Files.readAllLines(PAGE).stream()
        .dropWhile(line -> !line.startsWith(header))
        .skip(2)
        .takeWhile(line -> line.startsWith("|"))
        .toList();
  }

  private static double[] numbers(List<String> rows) {
    return Arrays.stream(String.join("", rows).replace(",", "").split("\\|", -1))
        .filter(cell -> !cell.isBlank())
        .mapToDouble(Double::parseDouble)
        .toArray();
  }
}
