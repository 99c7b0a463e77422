package io.raftlog;

import static io.raftlog.MachineCluster.thrown;
import static io.raftlog.MachineCluster.until;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests calls to a state machine whose {@code apply} is slow or never returns. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class HungMachineTest {
  private final MachineCluster cluster =
      new MachineCluster(1, TestCluster.fast(), StateOptions.DEFAULT);
  private final Replicated<Ledger> machine = cluster.on("n1");
  private final Semaphore gate = new Semaphore(0);

  /** Submits a command that blocks in {@code apply}, and returns its future. */
  private CompletableFuture<Answer> hang() {
    cluster.hook =
        (node, event) -> {
          if (event.equals("hang")) {
            gate.acquireUninterruptibly();
          }
        };
    CompletableFuture<Answer> answer = machine.submit(bytes("hang"));
    until(gate::hasQueuedThreads);
    return answer;
  }

  @AfterEach
  void close() {
    gate.release();
    cluster.close();
  }

  @Test
  void shouldTimeOutQueriesAndWaits() {
    cluster.submit("n1", "a");
    var earlier = machine.await(ledger -> Optional.empty(), Duration.ofMillis(300));
    cluster.assertLines("a");
    var unused = hang();

    var patient = machine.await(ledger -> Optional.of(ledger.lines.size()), Duration.ofHours(1));
    var query = machine.query(ReadOptions.DEFAULT.withTimeout(Duration.ofMillis(10)), ledger -> 1);

    assertThat(thrown(query)).isInstanceOf(StaleReadException.class);
    assertThat(get(earlier)).isEmpty();
    gate.release();
    assertThat(get(patient)).hasValue(2);
  }

  @Test
  void shouldReleaseCancelledCalls() {
    var unused = hang();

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
  void shouldNotBeReadyUntilTheCommandEnds() {
    var answer = hang();

    until(() -> !cluster.nodes.node("n1").isReady());

    assertThat(machine.status().delay()).isGreaterThanOrEqualTo(StateStatus.MAX_DELAY);
    gate.release();
    get(answer);
    until(cluster.nodes.node("n1")::isReady);
  }

  @Test
  void shouldNotBeReadyWhileItIsFarBehindAndStillAnswerQueries() {
    cluster.assertLines();
    AtomicBoolean isSlow = new AtomicBoolean(true);
    cluster.hook = (node, event) -> LockSupport.parkNanos(isSlow.get() ? 10_000_000 : 0);
    get(
        cluster
            .nodes
            .log("n1")
            .appendMessages("p", 0, Collections.nCopies(6_000, Message.ofText("a"))));

    until(() -> !machine.status().isReady());

    assertThat(get(machine.<Integer>query(Consistency.LOCAL, ledger -> ledger.lines.size())))
        .isLessThan(6_000);
    isSlow.set(false);
    until(() -> machine.status().isReady() && machine.status().lag() == 0);
  }

  @Test
  void shouldAnswerTheCommandsBeforeTheOneThatHangs() {
    var unused = hang();
    var before = machine.submit(bytes("before"));
    var second = machine.submit(bytes("hang"));
    until(() -> cluster.nodes.log("n1").status().endOffset() == 3);

    gate.release();

    assertThat(MachineCluster.text(get(before))).isEqualTo("2");
    assertThat(second).isNotDone();
  }

  @Test
  void shouldEndAllCallsAtCloseAndLetANewMachineStart() {
    var hanging = hang();
    var snapshot = machine.snapshot();

    machine.close();

    assertThat(machine.status().phase()).isEqualTo(StateStatus.Phase.CLOSED);
    assertThat(thrown(hanging)).isInstanceOf(AppendOutcomeUnknownException.class);
    assertThat(thrown(snapshot)).isInstanceOf(NodeClosedException.class);
    assertThat(thrown(machine.submit(bytes("late")))).isInstanceOf(NodeClosedException.class);
    cluster.hook = (node, event) -> {};
    cluster.startMachine("n1");
    gate.release(); // the old thread exits, and must not affect the new state machine
    cluster.submit("n1", "next");
    cluster.assertLines("hang", "next");
  }

  @Test
  void shouldFailWaitsWhenClosed() {
    var unused = hang();
    var waiting = machine.await(ledger -> Optional.empty(), Duration.ofHours(1));

    new Thread(machine::close).start();

    assertThat(thrown(waiting)).isInstanceOf(NodeClosedException.class);
  }
}
