package io.raftlog.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlog.NodeId;
import io.raftlog.NodeStartException;
import io.raftlog.NodeStartException.Reason;
import io.raftlog.spi.Frame;
import io.raftlog.spi.Transport;
import io.raftlog.spi.TransportContext;
import io.raftlog.testkit.internal.TestThreads;
import io.raftlog.testkit.internal.ThreadCensus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Tests an implementation of {@link Transport} against the contract of the SPI. Extend this class
 * and create your transports:
 *
 * <pre>{@code
 * class MyTransportContractTest extends TransportContract {
 *   @Override
 *   protected Transport newTransport() {
 *     return new MyTransport();
 *   }
 * }
 * }</pre>
 *
 * <p>Override the other methods to provide addresses, and to declare what your transport does not
 * support; the suite then reports the corresponding tests as skipped. The tests demand no more than
 * the SPI promises: a transport that drops, delays, duplicates and reorders frames passes them, as
 * long as some frames arrive.
 *
 * <p>JUnit creates one instance of your class for each test. So the transports of one test share
 * the fields of your class (a simulated network, for example), and different tests do not.
 */
@TestInstance(TestInstance.Lifecycle.PER_METHOD)
public abstract class TransportContract extends TransportMembers {
  /**
   * The time limit for the fastest of several {@code close} calls. One slow call may be due to a
   * busy CPU, but if all are slow, the transport is waiting for an event that never happens.
   */
  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(5);

  /** Constructor for subclasses. */
  protected TransportContract() {}

  @Test
  void shouldStartWhenNoPeerCanBeReached() {
    // given
    Map<NodeId, String> members = members("n1", "n2", "n3");

    // when
    TestNode alone = start("n1", members);

    // then
    alone.send(new NodeId("n2"), TestFrames.sealed(newSeed()));
    waitForUnwantedEvents();
    alone.close();
  }

  @Test
  void shouldStartWithoutPeers() {
    // given, when
    TestNode alone = start("n1", members("n1"));

    // then
    alone.send(new NodeId("n2"), TestFrames.sealed(newSeed()));
    alone.close();
  }

  @Test
  void shouldReachAPeerThatRestarts() {
    // given
    Map<NodeId, String> members = members("n1", "n2");
    TestNode survivor = start("n1", members);
    TestNode restarted = start("n2", members);
    connect(survivor, restarted);
    for (int i = 0; i < 3; i++) {
      // when
      restarted.close();
      restarted = start("n2", members);

      // then
      connect(survivor, restarted);
    }
  }

  @Test
  void shouldReachAPeerThatComesBackAsAnotherIncarnation() {
    // given
    Map<NodeId, String> members = members("n1", "n2");
    TestNode survivor = start("n1", members);
    TestNode wiped = start("n2", members);
    connect(survivor, wiped);

    // when
    wiped.close();
    reincarnate("n2");
    TestNode reborn = start("n2", members);

    // then
    connect(survivor, reborn);
  }

  @Test
  void shouldReportALostConnection() {
    assumeTrue(reportsDisconnects(), "the transport does not report lost connections");
    // given
    List<TestNode> nodes = startNodes(3);
    connect(nodes.get(0), nodes.get(1));
    connect(nodes.get(0), nodes.get(2));

    // when
    nodes.get(1).close();

    // then
    FrameRecorder recorder = nodes.get(0).recorder();
    newPatience()
        .until("onDisconnected is called", () -> recorder.wasDisconnectedFrom(nodes.get(1).id()));
    connect(nodes.get(0), nodes.get(2));
  }

  @Test
  void shouldRunTasksOnTheThreadThatItLends() {
    // given
    List<TestNode> nodes = startNodes(2);
    Optional<Executor> lent = nodes.get(0).frameThread();
    assumeTrue(lent.isPresent(), "the transport provides no frame thread");
    Executor thread = lent.orElseThrow();
    Frame frame = TestFrames.sealed(newSeed());
    AtomicBoolean ran = new AtomicBoolean();
    connect(nodes.get(0), nodes.get(1));

    // when: a task sends
    thread.execute(
        () -> {
          nodes.get(0).send(nodes.get(1), frame);
          ran.set(true);
        });

    // then
    newPatience().until("the task has run", ran::get);
    connect(nodes.get(0), nodes.get(1));

    // when: the transport is closed
    nodes.get(0).close();
    Throwable refusal = catchThrowable(() -> thread.execute(() -> {}));

    // then
    if (refusal != null) {
      assertThat(refusal).isInstanceOf(RejectedExecutionException.class);
    }
  }

  @Test
  void shouldRefuseAnAddressThatCannotBeParsed() {
    assumeTrue(malformedAddress().isPresent(), "the transport accepts any address");
    // given
    String malformed = malformedAddress().orElseThrow();
    TransportContext context = context("n1", Map.of(new NodeId("n1"), malformed));

    // when, then
    ThreadCensus census = ThreadCensus.take();
    assertRejected(context, Reason.BAD_ADDRESS);
    assertNoThreadsSince(census);
  }

  @Test
  void shouldRefuseAnAddressThatIsTaken() {
    assumeTrue(addressesAreExclusive(), "several transports may share an address");
    // given
    List<TestNode> nodes = startNodes(2);
    connect(nodes.get(0), nodes.get(1));
    TransportContext taken = nodes.get(0).context();

    // when, then
    ThreadCensus census = ThreadCensus.take();
    assertRejected(taken, Reason.ADDRESS_IN_USE);
    assertNoThreadsSince(census);

    // then: the transport that has the address still works
    connect(nodes.get(0), nodes.get(1));

    // when
    nodes.get(0).close();

    // then
    connect(start(taken), nodes.get(1));
  }

  /**
   * Checks that the transport refuses to start, and closes it, which must not disturb other
   * transports.
   */
  private void assertRejected(TransportContext context, Reason reason) {
    Transport transport = newTransport();
    FrameRecorder recorder = new FrameRecorder(context);
    try {
      assertThatThrownBy(() -> transport.start(context, recorder))
          .isInstanceOfSatisfying(
              NodeStartException.class,
              e -> {
                assertThat(e.reason()).isEqualTo(reason);
                assertThat(e.getMessage()).isNotBlank();
              });
    } finally {
      transport.close();
    }
  }

  private void assertNoThreadsSince(ThreadCensus census) {
    assertThat(census.newcomers(this::belongsToTheJvm))
        .as("threads leaked by a closed transport")
        .isEmpty();
  }

  @Test
  void shouldCloseBeforeStart() {
    Transport transport = newTransport();

    transport.close();
    transport.close();
  }

  @Test
  void shouldCloseAgain() {
    // given
    List<TestNode> nodes = startNodes(2);
    connect(nodes.get(0), nodes.get(1));

    // when
    nodes.get(0).close();
    nodes.get(0).close();
    TestNode restarted = start(nodes.get(0).context());
    nodes.get(0).close();

    // then: the last close affected only the old transport
    connect(restarted, nodes.get(1));
  }

  @Test
  void shouldFreeItsAddressWhenClosed() {
    // given
    Map<NodeId, String> members = members("n1", "n2");
    TestNode peer = start("n2", members);
    for (int i = 0; i < 10; i++) {
      TestNode node = start("n1", members);
      if (i % 2 == 0) {
        connect(node, peer);
      }

      // when, then: the next transport can bind the address immediately
      node.close();
    }
  }

  @Test
  void shouldLeaveNoThreadsWhenClosed() {
    // given
    ThreadCensus census = ThreadCensus.take();
    Map<NodeId, String> members = members("n1", "n2", "n3");
    TestNode one = start("n1", members);
    TestNode other = start("n2", members);
    connect(one, other);

    // when
    one.close();
    other.close();

    // then
    assertNoThreadsSince(census);
  }

  @Test
  void shouldCallNobodyAfterCloseInTheMiddleOfTraffic() throws InterruptedException {
    List<Duration> took = new ArrayList<>();
    for (int round = 0; round < 8; round++) {
      // given
      final ThreadCensus census = ThreadCensus.take();
      List<TestNode> nodes = startNodes(3);
      connect(nodes.get(0), nodes.get(1));
      connect(nodes.get(1), nodes.get(2));
      nodes.forEach(node -> node.recorder().keepOnly(received -> false));
      AtomicBoolean stop = new AtomicBoolean();
      TestThreads senders = new TestThreads();
      for (TestNode node : nodes) {
        senders.start(() -> sendToAll(node, nodes, stop));
      }

      // when: the recorder reports each later call of the listener as a violation
      long begin = System.nanoTime();
      nodes.get(0).close();
      nodes.get(1).close();
      took.add(Duration.ofNanos(System.nanoTime() - begin));
      LockSupport.parkNanos(Duration.ofMillis(10).toNanos());

      // then
      stop.set(true);
      senders.join();
      nodes.get(2).close();
      assertNoThreadsSince(census);
    }
    assertSoon(took);
  }

  private void assertSoon(List<Duration> took) {
    assertThat(Collections.min(took)).as("the shortest of %s", took).isLessThan(CLOSE_LIMIT);
    assertThat(Collections.max(took)).as("the longest of %s", took).isLessThan(patience());
  }

  private static void sendToAll(TestNode from, List<TestNode> nodes, AtomicBoolean stop) {
    Frame small = TestFrames.sealed(1);
    Frame large = TestFrames.sealed(2, 10_000);
    while (!stop.get()) {
      for (TestNode to : nodes) {
        if (to != from) {
          from.send(to, small);
          from.send(to, large);
        }
      }
    }
  }

  @Test
  void shouldCloseFromSeveralThreadsAtOnce() throws InterruptedException {
    List<Duration> took = new ArrayList<>();
    for (int round = 0; round < 8; round++) {
      // given
      List<TestNode> nodes = startNodes(2);
      connect(nodes.get(0), nodes.get(1));

      // when
      long begin = System.nanoTime();
      TestThreads closers = new TestThreads();
      for (int i = 0; i < 4; i++) {
        closers.start(nodes.get(i / 3)::close);
      }
      closers.join();
      took.add(Duration.ofNanos(System.nanoTime() - begin));
    }

    // then
    assertSoon(took);
  }

  @Test
  void shouldCloseWhenTheCallerIsInterrupted() {
    // given
    ThreadCensus census = ThreadCensus.take();
    List<TestNode> nodes = startNodes(2);
    connect(nodes.get(0), nodes.get(1));

    // when
    boolean stillInterrupted;
    Thread.currentThread().interrupt();
    try {
      nodes.get(0).close();
    } finally {
      stillInterrupted = Thread.interrupted();
    }
    nodes.get(1).close();

    // then
    assertThat(stillInterrupted).isTrue();
    assertNoThreadsSince(census);
  }
}
