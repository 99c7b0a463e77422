package io.raftlog.simulation.tables;

import io.raftlog.Commands;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.World;
import io.raftlog.table.internal.Candidacy;
import io.raftlog.table.internal.Lease;
import io.raftlog.table.internal.Owner;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Drives a production {@link Candidacy} with its own clock and lease, and simulates its task. Owned
 * by the run's thread.
 */
final class Candidate {
  /** The rate of a slow clock. Elections tolerate a difference of less than 10%. */
  private static final double SLOW_RATE = 0.901;

  private final World world;
  private final TableWorkload workload;
  private final TableHost host;
  private final Terms terms;
  private final SeededRandom random;
  private final double clockRate;
  private final long leaseNanos;
  private final Candidacy candidacy;
  private long startedToken;
  private long interruptedToken;

  /** Identifies the step that was scheduled last. Earlier steps are canceled. */
  private long lastStep;

  private boolean isReplaced;

  Candidate(World world, TableWorkload workload, TableHost host, Terms terms) {
    this.world = world;
    this.workload = workload;
    this.host = host;
    this.terms = terms;
    random = world.newRandom();
    clockRate = random.chance(0.5) ? SLOW_RATE : 1;
    leaseNanos = workload.maxLeaseNanos / (random.chance(0.3) ? 2 : 1);
    long originNanos =
        random.chance(0.2) ? Long.MAX_VALUE - world.now() - leaseNanos : random.nextLong();
    Commands commands = new FaultyCommands(world, workload, host);
    candidacy =
        new Candidacy(
            terms.name,
            new Owner(random.uuid(), host.node.id().value(), leaseNanos),
            () -> commands,
            () -> originNanos + (long) (world.now() * clockRate),
            () -> host.after(0, this::step));
  }

  void start() {
    host.after(0, this::step);
    host.after(
        random.exponential(20 * leaseNanos),
        () -> {
          if (workload.hasFaults()) {
            candidacy.close();
          }
        });
  }

  private void step() {
    if (isReplaced) {
      return;
    }
    long delayNanos = candidacy.step();
    if (candidacy.isFinished()) {
      isReplaced = true;
      world.counters.add("table.candidates.closed");
      host.after(leaseNanos / 10, () -> new Candidate(world, workload, host, terms).start());
      return;
    }
    Lease lease = candidacy.lease();
    if (lease != null && lease.token() != startedToken) {
      startTask(lease);
    }
    if (lease != null && !lease.isValid() && lease.token() != interruptedToken) {
      interruptedToken = lease.token();
      host.after(
          workload.hasFaults() ? random.logUniform(1_000, leaseNanos) : 0,
          () -> endTask(lease, null));
    }
    long scheduled = ++lastStep;
    host.after(
        (long) Math.ceil(delayNanos / clockRate),
        () -> {
          if (scheduled == lastStep) {
            step();
          }
        });
  }

  private void startTask(Lease lease) {
    startedToken = lease.token();
    world.counters.add("table.terms");
    world.trace(
        "term",
        host.process.session(),
        lease.token(),
        () -> terms.name + " lease=" + leaseNanos + " clockRate=" + clockRate);
    terms.begin(host, lease);
    host.after(
        random.exponential(10 * leaseNanos),
        () -> {
          if (workload.hasFaults()) {
            endTask(lease, random.chance(0.5) ? null : new IOException("the task has failed"));
          }
        });
  }

  private void endTask(Lease lease, @Nullable Throwable failure) {
    if (lease.equals(candidacy.lease())) {
      candidacy.taskEnded(failure);
    }
  }
}
