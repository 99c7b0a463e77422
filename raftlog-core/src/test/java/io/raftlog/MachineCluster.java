package io.raftlog;

import static io.raftlog.TestCluster.LOG;
import static io.raftlog.TestCluster.SOON;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.awaitility.Awaitility;

/** A {@link TestCluster} with a {@link Ledger} on each node. */
final class MachineCluster implements AutoCloseable {
  final TestCluster nodes;

  /** Called with a node id and its ledger's event: a command, "save" or "load". */
  volatile BiConsumer<String, String> hook = (node, event) -> {};

  private final StateOptions options;
  private final Map<String, Replicated<Ledger>> machines = new HashMap<>();

  MachineCluster(int size, LogOptions.Builder log, StateOptions options) {
    this.nodes = TestCluster.of(size, log.build());
    this.options = options;
    nodes.members().forEach(this::start);
  }

  MachineCluster(StateOptions options) {
    this(3, TestCluster.fast(), options);
  }

  void start(String id) {
    nodes.start(id);
    startMachine(id);
  }

  void startMachine(String id) {
    machines.put(
        id,
        nodes.node(id).replicated(LOG, () -> new Ledger(event -> hook.accept(id, event)), options));
  }

  void restartMachine(String id) {
    on(id).close();
    startMachine(id);
  }

  /** Makes only the given nodes' ledgers throw at an event: a command, "save" or "load". */
  void throwAt(String event, String... ids) {
    hook =
        (node, seen) -> {
          if (seen.equals(event) && List.of(ids).contains(node)) {
            throw new ArithmeticException("a bug");
          }
        };
  }

  Replicated<Ledger> on(String id) {
    return machines.get(id);
  }

  Answer submit(String id, String command) {
    return get(on(id).submit(bytes(command)));
  }

  List<String> lines(String id) {
    return get(on(id).query(Consistency.LINEARIZABLE, ledger -> List.copyOf(ledger.lines)));
  }

  void awaitPhase(String id, StateStatus.Phase phase) {
    until(() -> on(id).status().phase() == phase);
  }

  void assertLines(String... expected) {
    for (String id : nodes.running()) {
      until(() -> on(id).status().isReady());
      assertThat(lines(id)).as(id).containsExactly(expected);
    }
  }

  static String text(Answer answer) {
    return new String(answer.value(), StandardCharsets.UTF_8);
  }

  static Throwable thrown(CompletableFuture<?> future) {
    return get(future.handle((value, cause) -> cause));
  }

  static void until(Callable<Boolean> condition) {
    Awaitility.await().atMost(SOON).pollInterval(Duration.ofMillis(10)).until(condition);
  }

  @Override
  public void close() {
    nodes.close();
  }
}
