package io.raftlog.simulation.clients;

import io.raftlog.AppendResult;
import io.raftlog.RaftLogException;
import io.raftlog.UnknownProducerException;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.simulation.checkers.RecordKey;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.ReplicaProcess;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A producer that appends records through random nodes, one per call, without waiting for the
 * outcomes. If its id has expired or been evicted, it restarts at sequence 0, and from then on uses
 * only the node that reported the failure. After any other failure it switches to a new producer
 * id.
 */
public final class RestlessProducer {
  private static final long MILLI = 1_000_000;
  private static final long LONG_PAUSE_NANOS = 5_000 * MILLI;

  /** A call and its outcome. */
  private static final class Call {
    final RecordKey key;
    final ReplicaProcess process;
    @Nullable AppendResult result;
    @Nullable Throwable failure;

    Call(RecordKey key, ReplicaProcess process) {
      this.key = key;
      this.process = process;
    }
  }

  private final World world;
  private final LogClients log;
  private final SeededRandom random;
  private final String name;
  private final boolean mayExpire;
  private final List<Call> calls = new ArrayList<>();
  private int ids;
  private String id;
  private long next;
  private int version;
  private boolean stopped;

  /** The process that the producer must keep using after a restart at sequence 0, or null. */
  private @Nullable ReplicaProcess home;

  public RestlessProducer(World world, LogClients log, SeededRandom random, String name) {
    this.world = world;
    this.log = log;
    this.random = random;
    this.name = name;
    this.mayExpire = world.settings.replica().log().producerExpiryNanos() < Long.MAX_VALUE;
    this.id = name + "." + ids;
  }

  public void start() {
    world.queue.after(
        random.exponential(mayExpire && random.chance(0.005) ? LONG_PAUSE_NANOS : 50 * MILLI),
        () -> {
          if (!stopped) {
            world.watch(this::step);
            start();
          }
        });
  }

  public void stop() {
    stopped = true;
  }

  private void step() {
    ReplicaProcess process = home == null ? log.anyProcess(random) : home;
    if (process == null) {
      return;
    }
    if (!process.isAlive() || random.chance(0.01)) {
      takeNewId();
      return;
    }
    Call call = new Call(new RecordKey(id, next, version++), process);
    calls.add(call);
    next++;
    var unused =
        process
            .replica(log.logId())
            .appends()
            .append(ProducerId.of(id), 0, call.key.sequence(), log.payloads().of(call.key, 1))
            .whenComplete((told, thrown) -> world.watch(() -> told(call, process, told, thrown)));
  }

  private void takeNewId() {
    ids++;
    id = name + "." + ids;
    next = 0;
    home = null;
  }

  private void told(
      Call call,
      ReplicaProcess process,
      @Nullable AppendResult result,
      @Nullable Throwable failure) {
    call.result = result;
    call.failure = failure;
    if (result != null) {
      world.counters.add("restless.appended");
    } else if (failure instanceof UnknownProducerException
        && call.key.producer().equals(id)
        && home == null) {
      home = process;
      next = 0;
      world.counters.add("restless.begun.again");
    } else if (call.key.producer().equals(id)) {
      takeNewId();
    }
  }

  /** Checks that each call on a running process has an outcome. */
  public void checkNobodyWaits(ReplicaProcess process) {
    for (Call call : calls) {
      Violation.unless(
          call.process != process || call.result != null || call.failure != null,
          "Liveness",
          () -> call.key + " has no outcome");
    }
  }

  /** Checks that acknowledged records are in the log, and that rejected records are not. */
  public void check(Map<RecordKey, List<Long>> offsets) {
    for (Call call : calls) {
      List<Long> places = offsets.getOrDefault(call.key, List.of());
      if (call.result != null) {
        long offset = call.result.offset();
        Violation.unless(
            places.contains(offset) || (offset < 0 && !places.isEmpty()),
            "AcknowledgedIsThere",
            () -> call.key + " was acknowledged at " + offset + ", and is at " + places);
      } else if (call.failure instanceof RaftLogException known
          && known.fate() == RaftLogException.Fate.NOT_APPENDED) {
        Violation.unless(
            places.isEmpty(),
            "RefusedIsNotThere",
            () -> call.key + " is at " + places + ", and its caller was told " + call.failure);
      }
    }
  }
}
