package io.raftlog.trials.payments;

import io.raftlog.harness.ChildProcess;
import io.raftlog.harness.Console;
import io.raftlog.harness.ProcessCluster;
import io.raftlog.harness.Scratch;
import io.raftlog.harness.Waiting;
import io.raftlog.harness.faults.TcpProxy;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;

/**
 * The kinds of fault. If a fault leaves an instance down or without a database, the other instances
 * must finish its work before it is repaired.
 */
enum Fault {
  /** Kills an instance, and leaves it down. */
  KILL,
  /** Restarts all instances gracefully, one at a time. */
  ROLLOUT,
  /** Stops an instance's threads for longer than its lease and its transactions' idle timeout. */
  PAUSE,
  /** Kills a member, and starts it with an empty disk. */
  WIPED_DISK,
  /** Closes all database connections three times, so that some commits lose their responses. */
  DROPPED_CONNECTIONS,
  /** Crashes the primary. The standby stays read-only for longer than a record's attempts last. */
  FAILOVER,
  /** Crashes the primary, and restarts all instances while the standby is still read-only. */
  ROLLOUT_IN_OUTAGE,
  /** Fails over from a primary whose connections never respond or close. */
  SILENT_PRIMARY,
  /** Silences the database connections of one instance, and leaves it without a database. */
  SILENT_LINK;

  boolean isFailover() {
    return this == FAILOVER || this == ROLLOUT_IN_OUTAGE || this == SILENT_PRIMARY;
  }

  void inject(Deployment deployment, Random random, Console console)
      throws IOException, InterruptedException {
    ProcessCluster cluster = deployment.cluster();
    List<String> candidates = this == WIPED_DISK ? Deployment.MEMBERS : Deployment.INSTANCES;
    String id = candidates.get(random.nextInt(candidates.size()));
    boolean hasVictim = EnumSet.of(KILL, PAUSE, WIPED_DISK, SILENT_LINK).contains(this);
    console.say("%s%s at %tT", this, hasVictim ? " of " + id : "", System.currentTimeMillis());
    switch (this) {
      case KILL -> cluster.kill(cluster.node(id));
      case ROLLOUT -> rollOut(cluster);
      case PAUSE -> {
        cluster.node(id).pause();
        Thread.sleep(random.nextInt(6_000, 10_000));
        cluster.node(id).resume();
      }
      case WIPED_DISK -> {
        cluster.kill(cluster.node(id));
        Scratch.delete(cluster.directory().resolve(id));
        cluster.startMissing();
      }
      case DROPPED_CONNECTIONS -> {
        for (int i = 0; i < 3; i++) {
          deployment.links().forEach(TcpProxy::dropConnections);
          Thread.sleep(random.nextInt(1_000, 2_000));
        }
      }
      case FAILOVER -> {
        deployment.losePrimary();
        Thread.sleep(random.nextInt(15_000, 30_000));
        deployment.promoteStandby();
      }
      case ROLLOUT_IN_OUTAGE -> {
        deployment.losePrimary();
        rollOut(cluster);
        // Only new instances are left. The outage outlasts a record's attempts on them too.
        Thread.sleep(random.nextInt(10_000, 15_000));
        deployment.promoteStandby();
      }
      case SILENT_PRIMARY -> {
        deployment.links().forEach(TcpProxy::silence);
        Thread.sleep(random.nextInt(5_000, 15_000));
        deployment.losePrimary();
        deployment.promoteStandby();
      }
      case SILENT_LINK -> deployment.link(id).silence();
    }
  }

  private static void rollOut(ProcessCluster cluster) throws IOException, InterruptedException {
    for (String id : Deployment.INSTANCES) {
      ChildProcess instance = cluster.node(id);
      instance.terminate();
      Waiting.until(id + " to shut down", ProcessCluster.LIMIT, () -> !instance.isAlive());
      cluster.kill(instance);
      cluster.startMissing();
    }
  }
}
