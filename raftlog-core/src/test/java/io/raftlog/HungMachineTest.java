package io.raftlog;

import static io.raftlog.MachineCluster.thrown;
import static io.raftlog.MachineCluster.until;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Queries while the application's {@code apply} does not return. */
class HungMachineTest {
  private final MachineCluster cluster =
      new MachineCluster(1, TestCluster.fast(), StateOptions.DEFAULT);
  private final Replicated<Ledger> machine = cluster.on("n1");
  private final Semaphore gate = new Semaphore(0);

  private void hang() {
    cluster.hook =
        (node, event) -> {
          if (event.equals("hang")) {
            gate.acquireUninterruptibly();
          }
        };
    var unused = machine.submit(bytes("hang"));
    until(gate::hasQueuedThreads);
  }

  @AfterEach
  void close() {
    gate.release();
    cluster.close();
  }

  @Test
  void shouldEndQueriesAndWaitsWhoseTimeIsUp() {
    cluster.submit("n1", "a");
    var earlier = machine.await(ledger -> Optional.empty(), Duration.ofMillis(300));
    cluster.assertLines("a");
    hang();

    var patient = machine.await(ledger -> Optional.of(ledger.lines.size()), Duration.ofHours(1));
    var query = machine.query(ReadOptions.DEFAULT.withTimeout(Duration.ofMillis(10)), ledger -> 1);

    assertThat(thrown(query)).isInstanceOf(StaleReadException.class);
    assertThat(get(earlier)).isEmpty();
    gate.release();
    assertThat(get(patient)).hasValue(2);
  }

  @Test
  void shouldLetGoOfCancelledCalls() {
    hang();

    WeakReference<?> cancelled =
        cancelled(machine.await(ledger -> Optional.empty(), Duration.ofHours(1)));

    until(
        () -> {
          System.gc();
          return cancelled.get() == null;
        });
  }

  private static WeakReference<?> cancelled(CompletableFuture<?> call) {
    call.cancel(false);
    return new WeakReference<>(call);
  }

  @Test
  void shouldFailWaitsWhenClosed() {
    hang();
    var waiting = machine.await(ledger -> Optional.empty(), Duration.ofHours(1));

    new Thread(machine::close).start();

    assertThat(thrown(waiting)).isInstanceOf(NodeClosedException.class);
  }
}
