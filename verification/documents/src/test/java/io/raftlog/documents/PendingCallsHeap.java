package io.raftlog.documents;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.Message;
import io.raftlog.Producer;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogClient;
import io.raftlog.RaftLogNode;
import io.raftlog.RaftLogs;
import io.raftlog.Subscription;
import io.raftlog.internal.shared.writes.ReopeningProducer;
import io.raftlog.internal.shared.writes.Writes;
import io.raftlog.junit.TestCluster;
import io.raftlog.table.Table;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Makes calls during an outage until they are rejected, and measures the heap that they hold. */
final class PendingCallsHeap {
  private enum Kind {
    APPEND,
    PRODUCER,
    TEMPLATE,
    REQUEST,
    CONDITIONAL_APPEND,
    COMMIT,
    COMMAND
  }

  private static final int MAX_CALLS = 70_000;
  private static final int MAX_COMMITS = 2_000;

  private PendingCallsHeap() {}

  /** Fills one log with one kind of call, which shows whether that kind is charged enough. */
  static void checkEachKind() throws IOException {
    for (Kind kind : Kind.values()) {
      check(List.of(kind), 1);
    }
  }

  static void checkAllKindsOnManyLogs() throws IOException {
    check(List.of(Kind.values()), 12);
  }

  private static void check(List<Kind> kinds, int logs) throws IOException {
    long share = new HeapFigures().share("Pending writes");
    for (int bytes : new int[] {20, 10_000}) {
      for (boolean onClient : new boolean[] {false, true}) {
        String what = "%s of %s bytes, onClient=%s".formatted(kinds, bytes, onClient);
        long held = measure(kinds, logs, new byte[bytes], onClient);
        System.out.printf("heap of %s: %s of %s bytes%n", what, held, share);
        assertThat(held).as(what).isLessThan(share);
      }
    }
  }

  private static long measure(List<Kind> kinds, int logs, byte[] payload, boolean onClient) {
    var options = TestCluster.quickOptions().appendTimeout(Duration.ofMinutes(1)).build();
    List<String> logIds = IntStream.range(0, logs).mapToObj(log -> "log" + log).toList();
    TestCluster.Builder builder = TestCluster.builder().nodes(2);
    logIds.forEach(id -> builder.log(id, options).indexKeys(id).log("table-" + id, options));
    try (TestCluster cluster = builder.start()) {
      cluster.onStart(node -> logIds.forEach(id -> Table.host(node, "table-" + id)));
      RaftLogNode member = cluster.leader(logIds.get(0));
      RaftLogClient client = cluster.addClient();
      List<IntFunction<CompletableFuture<?>>> calls = new ArrayList<>();
      for (String id : logIds) {
        kinds.forEach(
            kind -> calls.add(calls(cluster, kind, payload, onClient ? client : member, id)));
      }
      calls.forEach(call -> cluster.await(call.apply(0)));
      if (onClient) {
        cluster.isolate(client);
      } else {
        cluster.partition(member);
      }
      long before = AgedNode.liveBytes();
      List<IntFunction<CompletableFuture<?>>> accepted = new ArrayList<>(calls);
      for (int i = 1; i < MAX_CALLS && !accepted.isEmpty(); i++) {
        int number = i;
        accepted.removeIf(call -> isRejected(call.apply(number)));
      }
      long held = AgedNode.liveBytes() - before;
      cluster.heal();
      return held;
    }
  }

  /** Also checks the future, so that the cluster's close does not throw. */
  private static boolean isRejected(CompletableFuture<?> call) {
    return call.whenComplete((result, thrown) -> {}).isDone();
  }

  private static IntFunction<CompletableFuture<?>> calls(
      TestCluster cluster, Kind kind, byte[] payload, RaftLogs logs, String id) {
    RaftLog log = logs.log(id);
    return switch (kind) {
      case APPEND -> number -> log.append("shop", number, payload);
      case PRODUCER -> {
        List<Producer> all =
            IntStream.range(0, 4).mapToObj(i -> cluster.await(log.producer("p" + i))).toList();
        yield number -> all.get(number % all.size()).append(payload);
      }
      case TEMPLATE -> {
        var settings =
            new ReopeningProducer.Settings("template", false, Writes.of(log).account(), e -> {});
        ReopeningProducer producer = ReopeningProducer.on(log, settings);
        yield number -> producer.append(List.of(Message.of(payload)));
      }
      case REQUEST -> number -> logs.events(id).appendRequest("id " + number, Message.of(payload));
      case CONDITIONAL_APPEND ->
          number ->
              logs.events(id)
                  .append("event " + number, "k" + number, 0, List.of(Message.of(payload)));
      case COMMIT -> {
        List<Message> source = Collections.nCopies(MAX_COMMITS, Message.ofText(""));
        cluster.await(log.appendMessages("source", 0, source));
        Subscription subscription = cluster.await(log.subscription("results"));
        yield number ->
            number < MAX_COMMITS
                ? subscription.commit(number + 1, List.of(Message.of(payload)))
                : CompletableFuture.completedFuture(null);
      }
      case COMMAND -> {
        Table table = Table.of(logs, "table-" + id);
        yield number -> table.put("key " + number, payload);
      }
    };
  }
}
