package io.raftlog.simulation.clients;

import io.raftlog.RaftLogException;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.simulation.checkers.Append;
import io.raftlog.simulation.checkers.RecordKey;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.ReplicaProcess;
import io.raftlog.simulation.cluster.World;

/** Appends one record through one process, and retries until it is acknowledged. */
public final class Probe {
  private static final long RETRY_NANOS = 50_000_000;

  private final World world;
  private final LogClients log;
  private final ReplicaProcess process;
  private final RecordKey key;
  private final ProducerId producer;
  private boolean done;
  private Runnable onDone = () -> {};

  public Probe(World world, LogClients log, ReplicaProcess process, RecordKey key) {
    this.world = world;
    this.log = log;
    this.process = process;
    this.key = key;
    this.producer = ProducerId.of(key.producer());
  }

  public void call() {
    Append append = log.history().invoke(process.session(), key, 1);
    var unused =
        process
            .replica(log.logId())
            .appends()
            .append(producer, 0, 0, log.payloads().of(key, 1))
            .whenComplete(
                (result, failure) ->
                    world.watch(
                        () -> {
                          if (result != null) {
                            log.history().acknowledged(append, result.offset(), "probe");
                            done = true;
                            onDone.run();
                          } else {
                            retry(append, failure);
                          }
                        }));
  }

  private void retry(Append append, Throwable failure) {
    if (!(failure instanceof RaftLogException refusal)) {
      throw new Violation("Unexpected", append + " failed with " + failure);
    }
    boolean definite = refusal.fate() == RaftLogException.Fate.NOT_APPENDED;
    log.history().failed(append, definite, refusal.toString());
    world.queue.after(RETRY_NANOS, () -> world.watch(this::call));
  }

  /** Reads the log as soon as the record is acknowledged, before a retention trims it. */
  public void thenRead() {
    onDone = new ReadBack(world, log, process)::read;
  }

  public boolean isDone() {
    return done;
  }
}
