package io.raftlog.simulation.clients;

import io.raftlog.AppendOutcomeUnknownException;
import io.raftlog.AppendResult;
import io.raftlog.BackpressureException;
import io.raftlog.LogFailedException;
import io.raftlog.NoLeaderException;
import io.raftlog.NodeClosedException;
import io.raftlog.ProducerFencedException;
import io.raftlog.UnknownProducerException;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.format.entry.RecordBodies;
import io.raftlog.internal.replica.log.ControlOutcome;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.ReplicaProcess;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.World;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A producer that appends one record at a time, with long pauses. If its id expires or is evicted
 * during a pause, the next append fails, and the producer registers again.
 */
public final class SporadicProducer {
  private final World world;
  private final LogClients log;
  private final SeededRandom random;
  private final ProducerId id;
  private final long pauseNanos;

  private long registration;
  private long next;
  private long newestRegistration;

  /**
   * The process with a call in flight, or null. If the process crashes, the call never completes.
   */
  private @Nullable ReplicaProcess busyOn;

  public SporadicProducer(
      World world, LogClients log, SeededRandom random, String name, long pauseNanos) {
    this.world = world;
    this.log = log;
    this.random = random;
    this.id = ProducerId.of(name);
    this.pauseNanos = pauseNanos;
  }

  public void start() {
    world.queue.after(random.exponential(pauseNanos), () -> world.watch(this::step));
  }

  private void step() {
    ReplicaProcess process = log.anyProcess(random);
    boolean busy = busyOn != null && busyOn.isAlive();
    if (process != null && !busy) {
      busyOn = process;
      if (registration == 0) {
        register(process);
      } else {
        append(process);
      }
    }
    start();
  }

  private void register(ReplicaProcess process) {
    long nonce = 1 + (random.nextLong() >>> 1);
    var unused =
        process
            .replica(log.logId())
            .appends()
            .append(new ControlRun.Registration(id, newestRegistration, nonce))
            .whenComplete((outcome, failure) -> world.watch(() -> registered(outcome)));
  }

  private void registered(@Nullable ControlOutcome outcome) {
    busyOn = null;
    if (outcome == null) {
      return;
    }
    newestRegistration = outcome.currentEpoch();
    if (outcome.isDone()) {
      registration = newestRegistration;
      next = outcome.next();
      world.counters.add("sporadic.registered");
    }
  }

  private void append(ReplicaProcess process) {
    RecordBodies record = RecordBodies.of(List.of(new byte[] {1, 2, 3}));
    var unused =
        process
            .replica(log.logId())
            .appends()
            .append(id, registration, next, record)
            .whenComplete((result, failure) -> world.watch(() -> appended(result, failure)));
  }

  private void appended(@Nullable AppendResult result, @Nullable Throwable failure) {
    busyOn = null;
    if (result != null) {
      next++;
      world.counters.add("sporadic.appended");
    } else if (failure instanceof UnknownProducerException
        || failure instanceof ProducerFencedException) {
      registration = 0;
      world.counters.add("sporadic." + failure.getClass().getSimpleName());
    } else {
      Violation.unless(
          failure instanceof NoLeaderException
              || failure instanceof AppendOutcomeUnknownException
              || failure instanceof BackpressureException
              || failure instanceof NodeClosedException
              || failure instanceof LogFailedException,
          "Unexpected",
          () -> id + " at " + next + " failed with " + failure);
    }
  }
}
