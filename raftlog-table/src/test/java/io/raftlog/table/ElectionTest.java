package io.raftlog.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.RaftLogNode;
import io.raftlog.internal.shared.ModuleThreads;
import io.raftlog.junit.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ElectionTest {
  private static final Duration LEASE = Duration.ofSeconds(1);

  private static final ThreadLocal<String> TENANT = new InheritableThreadLocal<>();

  private final TestCluster cluster = TestCluster.builder().log("shared").start();
  private final List<Term> terms = new CopyOnWriteArrayList<>();

  @BeforeEach
  void host() {
    cluster.onStart(node -> Table.host(node, "shared"));
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void lead(Term term) throws InterruptedException {
    terms.add(term);
    new CountDownLatch(1).await();
  }

  @Test
  void shouldHandOverAfterACloseWithoutWaitingForTheLease() {
    RaftLogNode node = cluster.leader();
    Table table = Table.of(node, "shared");
    table.get("key").join(); // waits for the state machine
    Election first = table.elect("job", Duration.ofHours(1), this::lead);
    cluster.await(() -> terms.size() == 1);
    try (Election second =
        Table.of(cluster.addClient(), "shared").elect("job", LEASE, this::lead)) {
      cluster.await(() -> second.leader().equals(Optional.of(node.id().value())));

      first.close();

      assertThat(terms.get(0).isValid()).isFalse();
      assertThat(table.elections()).isEmpty();
      cluster.await(() -> terms.size() > 1);
      assertThat(terms.get(1).token()).isGreaterThan(terms.get(0).token());
    }
  }

  @Test
  void shouldEscapeTheNameInTheThreadNameThatLogLinesShow() {
    CompletableFuture<String> thread = new CompletableFuture<>();
    Table table = Table.of(cluster.leader(), "shared");

    try (Election election =
        table.elect("a\nb", LEASE, term -> thread.complete(Thread.currentThread().getName()))) {
      assertThat(cluster.await(thread)).endsWith("a\\nb");
      assertThat(election.name()).isEqualTo("a\nb");
    }
  }

  @Test
  void shouldLeadAfterATaskThreadCouldNotStart() {
    AtomicInteger created = new AtomicInteger();
    ThreadFactory threads =
        work ->
            created.incrementAndGet() != 2
                ? ModuleThreads.factory("test").newThread(work)
                : new Thread(work) {
                  @Override
                  public synchronized void start() {
                    throw new OutOfMemoryError("unable to create native thread");
                  }
                };
    try (Election election =
        new Election(cluster.leader(), "shared", "job", LEASE, this::lead, threads)) {
      election.start(() -> {});

      cluster.await(() -> !terms.isEmpty());
      assertThat(created).hasValueGreaterThan(2);
    }
  }

  @Test
  void shouldEndTheTermOfAPartitionedClientAndLeadAgainLater() {
    var client = cluster.addClient();
    try (Election election = Table.of(client, "shared").elect("job", LEASE, this::lead)) {
      cluster.await(() -> !terms.isEmpty());

      cluster.isolate(client);
      cluster.await(() -> !election.isLeader() && election.problem().isPresent());
      cluster.heal();

      cluster.await(() -> election.isLeader() && election.problem().isEmpty());
      assertThat(terms.get(0).isValid()).isFalse();
    }
  }

  @Test
  void shouldReportAFailedTaskAndRunItAgain() {
    LeaderTask failing =
        term -> {
          terms.add(term);
          throw new IOException("the feed is down");
        };
    try (Election election = Table.of(cluster.leader(), "shared").elect("job", LEASE, failing)) {
      cluster.await(() -> election.problem().orElse("").contains("the feed is down"));
      cluster.await(() -> terms.size() > 1);
      assertThat(terms.get(0).isValid()).isFalse();
    }
  }

  @Test
  void shouldReportADeletedLogAndStillStopWithItsMember() {
    RaftLogNode node = cluster.leader();
    node.createLog("temporary").join();
    Table table = Table.of(node, "temporary");
    node.deleteLog("temporary").join();
    cluster.await(() -> node.findLog("temporary").isEmpty());
    Election election = table.elect("job", LEASE, this::lead);
    cluster.await(() -> election.problem().orElse("").contains("temporary"));
    assertThat(table.get("key")).isCompletedExceptionally();

    cluster.stop(node);

    cluster.await(() -> table.elections().isEmpty());
  }

  @Test
  void shouldStopWhenItsMemberCloses() {
    RaftLogNode node = cluster.followers().get(0);
    Table table = Table.of(node, "shared");
    Election election = table.elect("job", LEASE, this::lead);
    cluster.await(election::isLeader);

    cluster.stop(node);

    cluster.await(() -> table.elections().isEmpty());
    assertThat(election.isLeader()).isFalse();
  }

  @Test
  void shouldNotWaitForAHandoverAfterTheLeaseHasExpired() {
    var client = cluster.addClient();
    Table table = Table.of(client, "shared");
    List<Election> elections =
        IntStream.range(0, 8).mapToObj(i -> table.elect("job-" + i, LEASE, this::lead)).toList();
    cluster.await(() -> elections.stream().allMatch(Election::isLeader));
    cluster.isolate(client);
    long beganNanos = System.nanoTime();

    elections.forEach(Election::close);

    // Waiting one lease for each election would take eight leases.
    assertThat(Duration.ofNanos(System.nanoTime() - beganNanos)).isLessThan(LEASE.multipliedBy(6));
  }

  @Test
  @Tag("jdk")
  void shouldRunTheTaskWithTheCallersClassLoaderButWithoutItsThreadLocals() {
    ClassLoader original = Thread.currentThread().getContextClassLoader();
    ClassLoader application = new ClassLoader(original) {};
    CompletableFuture<String> tenant = new CompletableFuture<>();
    CompletableFuture<ClassLoader> loader = new CompletableFuture<>();
    LeaderTask task =
        term -> {
          tenant.complete(TENANT.get());
          loader.complete(Thread.currentThread().getContextClassLoader());
          lead(term);
        };
    TENANT.set("caller");
    Thread.currentThread().setContextClassLoader(application);
    try (Election election = Table.of(cluster.leader(), "shared").elect("job", LEASE, task)) {
      cluster.await(election::isLeader);

      assertThat(cluster.await(tenant)).isNull();
      assertThat(cluster.await(loader)).isSameAs(application);
    } finally {
      TENANT.remove();
      Thread.currentThread().setContextClassLoader(original);
    }
  }
}
