package io.raftlog.simulation.clients;

import io.raftlog.internal.format.entry.ClientNonces;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.format.entry.RunCursor;
import io.raftlog.internal.replica.Replica;
import io.raftlog.simulation.checkers.RecordKey;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.ReplicaProcess;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.World;

/**
 * Opens, uses, closes and evicts one producer id through random nodes, whose tables may be stale.
 * Checks that the log evicts the id only if its last use was a close.
 */
public final class EvictedProducer {
  private static final long MEAN_PAUSE_NANOS = 20_000_000;
  private static final ProducerId ID = ProducerId.of("pod");

  private final World world;
  private final LogClients log;
  private final SeededRandom random;
  private int calls;
  private boolean isStopped;
  private boolean isClosedInLog;

  public EvictedProducer(World world, LogClients log, SeededRandom random) {
    this.world = world;
    this.log = log;
    this.random = random;
  }

  public void start() {
    world.queue.after(
        random.exponential(MEAN_PAUSE_NANOS),
        () -> {
          if (!isStopped) {
            world.watch(this::step);
            start();
          }
        });
  }

  public void stop() {
    isStopped = true;
  }

  private void step() {
    ReplicaProcess process = log.anyProcess(random);
    if (process == null || !process.isAlive()) {
      return;
    }
    Replica replica = process.replica(log.logId());
    long registration = replica.registration(ID);
    long next = replica.producers().lastSequence(ID) + 1;
    calls++;
    // A delayed close can re-create an evicted id with no records. Only a new producer may append
    // with that id, so wait until it has been reopened.
    boolean mayAppend = next > 0 || replica.producers().evictable().isEmpty();
    if (registration != 0 && mayAppend && random.chance(0.3)) {
      var unused =
          replica
              .appends()
              .append(
                  ID,
                  registration,
                  next,
                  log.payloads().of(new RecordKey(ID.toString(), next, calls), 1));
    } else if (random.chance(0.5)) {
      long nonce =
          registration == 0 || random.chance(0.5)
              ? ClientNonces.open(calls)
              : ClientNonces.closed(next);
      var unused = replica.appends().append(new ControlRun.Registration(ID, registration, nonce));
    } else {
      for (ControlRun eviction : replica.producers().evictable()) {
        var unused = replica.appends().append(eviction);
      }
    }
  }

  /** Checks the next run of the committed log. */
  public void check(long index, RunCursor run) {
    if (!run.producer().equals(ID)) {
      return;
    }
    ControlRun control = run.isControl() ? run.control() : null;
    if (control instanceof ControlRun.Eviction) {
      Violation.unless(
          isClosedInLog,
          "OnlyClosedIdsAreEvicted",
          () -> "entry " + index + " evicts a producer that is in use");
      world.counters.add("producer.evicted");
    }
    isClosedInLog =
        control instanceof ControlRun.Registration mark && ClientNonces.isClose(mark.nonce());
  }
}
