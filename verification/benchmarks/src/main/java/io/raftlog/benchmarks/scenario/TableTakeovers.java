package io.raftlog.benchmarks.scenario;

import io.raftlog.RaftLogClient;
import io.raftlog.RaftLogs;
import io.raftlog.benchmarks.contender.Contender;
import io.raftlog.benchmarks.contender.RaftLogNodes;
import io.raftlog.harness.Console;
import io.raftlog.harness.FreePorts;
import io.raftlog.harness.JavaProcess;
import io.raftlog.harness.NodeMain;
import io.raftlog.harness.ProcessCluster;
import io.raftlog.harness.TrialException;
import io.raftlog.harness.Waiting;
import io.raftlog.table.Election;
import io.raftlog.table.Table;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.HdrHistogram.Histogram;

/**
 * Measures how long a member needs to take over an election whose owner is closed or killed. Used
 * by one thread.
 */
public final class TableTakeovers {
  private static final String ELECTION = "importer";
  private static final String LEASE_PROPERTY = "lease";
  private static final int MAX_TAKEOVERS = 10;

  private final LocalCluster cluster;
  private final Scenario.Setting setting;
  private final Duration lease;
  private final int count;

  TableTakeovers(LocalCluster cluster, Scenario.Setting setting, Duration lease) {
    this.cluster = cluster;
    this.setting = setting;
    this.lease = lease;
    this.count = Math.min(setting.kills(), MAX_TAKEOVERS);
  }

  /**
   * Runs the election owner that {@link #afterKill} kills. It is a client of the member named in
   * the arguments.
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    String address = NodeMain.begin(arguments).members().get(0).split("=", 2)[1];
    Duration lease = Duration.parse(System.getProperty(LEASE_PROPERTY));
    try (RaftLogClient client = RaftLogNodes.connect(address)) {
      var unused = elect(client, lease, () -> NodeMain.tell(ProcessCluster.LEADS, 1));
      NodeMain.obey(line -> {});
    }
  }

  FigureMap afterClose() throws InterruptedException {
    Histogram nanos = new Histogram(3);
    for (int i = 0; i < count; i++) {
      try (Election owner = elect(cluster.node(0), lease, () -> {})) {
        Waiting.until("the first owner", Contender.LEADER_LIMIT, owner::isLeader);
        nanos.recordValue(takeoverNanos(owner::close));
      }
    }
    return inLeases(nanos);
  }

  FigureMap afterKill() throws InterruptedException {
    String address = RaftLogNodes.serveClients(cluster.node(0), FreePorts.address());
    JavaProcess jvm =
        JavaProcess.QUICK.withNativeAccess().with("-Xmx128m", "-D" + LEASE_PROPERTY + "=" + lease);
    ProcessCluster owners =
        new ProcessCluster(setting.directory(), jvm, TableTakeovers.class, 0, Console.standard());
    Histogram nanos = new Histogram(3);
    try {
      for (int i = 0; i < count; i++) {
        owners.start("owner", Map.of("member", address));
        owners.await("the first owner", () -> owners.least(ProcessCluster.LEADS) > 0);
        nanos.recordValue(takeoverNanos(owners::killAll));
      }
    } finally {
      owners.killAll();
    }
    return inLeases(nanos);
  }

  /** Returns the time from stopping the owner until the task of the only other candidate starts. */
  private long takeoverNanos(Runnable stopOwner) throws InterruptedException {
    CompletableFuture<Long> started = new CompletableFuture<>();
    randomizePhase();
    try (Election standby =
        elect(cluster.node(1), lease, () -> started.complete(System.nanoTime()))) {
      Waiting.until(
          "the standby to see the owner",
          Contender.LEADER_LIMIT,
          () -> standby.leader().isPresent());
      randomizePhase();
      long stoppedNanos = System.nanoTime();
      TrialException.unless(
          !started.isDone(), "the owner lost its lease before it was stopped; use an idle machine");
      stopOwner.run();
      Waiting.until("the takeover", Contender.LEADER_LIMIT, started::isDone);
      return started.join() - stoppedNanos;
    }
  }

  /**
   * Sleeps for up to one renewal interval, so that renewals, polls and the stop are not aligned.
   */
  private void randomizePhase() throws InterruptedException {
    Thread.sleep(ThreadLocalRandom.current().nextLong(lease.toMillis() / 5));
  }

  private static Election elect(RaftLogs logs, Duration lease, Runnable onElected) {
    return Table.of(logs, LocalCluster.LOG)
        .elect(
            ELECTION,
            lease,
            term -> {
              onElected.run();
              Thread.sleep(Long.MAX_VALUE); // The end of the term interrupts the task.
            });
  }

  private FigureMap inLeases(Histogram nanos) {
    double leaseNanos = (double) lease.toNanos();
    return new FigureMap()
        .put("p50 leases", nanos.getValueAtPercentile(50) / leaseNanos)
        .put("max leases", nanos.getMaxValue() / leaseNanos);
  }
}
