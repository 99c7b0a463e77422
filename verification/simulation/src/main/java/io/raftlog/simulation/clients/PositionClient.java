package io.raftlog.simulation.clients;

import io.raftlog.LogFailedException;
import io.raftlog.RaftLogException;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.replica.Replica;
import io.raftlog.internal.replica.log.ControlOutcome;
import io.raftlog.internal.replica.tables.Subscribed;
import io.raftlog.simulation.checkers.Append;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.ReplicaProcess;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.World;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One of several consumers that compete for a durable subscription. It claims the subscription
 * through any node, and commits offsets until it learns that it has been fenced.
 *
 * <p>Some commits carry results, which are records appended atomically with the commit. Like the
 * production code, this client retries such a commit until its outcome is known, and sends no later
 * commit in the meantime.
 */
final class PositionClient {
  /** The state that all consumers of a subscription share. */
  static final class Shared {
    final SubscriptionId id;

    /**
     * The highest acknowledged committed offset. Not tracked if the subscription may be removed.
     */
    private long committed;

    /**
     * The probability that a consumer removes the subscription in a step. If it is above 0, {@link
     * #committed} is not tracked.
     */
    private final double removes;

    Shared(String name, double removes) {
      this.id = SubscriptionId.of(name);
      this.removes = removes;
    }
  }

  private final World world;
  private final LogClients log;
  private final SeededRandom random;
  private final Shared shared;
  private final double claims;

  private @Nullable ReplicaProcess home;
  private long generation;
  private long position;
  private final Map<ReplicaProcess, Integer> waiting = new HashMap<>();
  private boolean stopped;
  private final List<ControlRun.Position> withResults = new ArrayList<>();
  private long highestSent;

  /** The offset commit with result records whose outcome is still unknown, or null. */
  private ControlRun.@Nullable Position pendingCommit;

  PositionClient(World world, LogClients log, SeededRandom random, Shared shared) {
    this.world = world;
    this.log = log;
    this.random = random;
    this.shared = shared;
    this.claims = random.logUniform(5, 200) / 1000.0;
  }

  void start() {
    world.queue.after(
        random.exponential(world.settings.workload().thinkNanos() * 3),
        () -> world.watch(this::step));
  }

  void stop() {
    stopped = true;
  }

  /**
   * Whether this client has a call in flight on {@code process}, which is one run of a node from
   * its start to its stop or crash.
   */
  boolean waitsFor(ReplicaProcess process) {
    return waiting.containsKey(process);
  }

  /** All commits with results that this client has sent. */
  List<ControlRun.Position> withResults() {
    return withResults;
  }

  private void step() {
    if (stopped) {
      return;
    }
    ReplicaProcess current = home;
    if (generation == 0 || current == null || !current.isAlive() || random.chance(claims)) {
      ReplicaProcess process = log.anyProcess(random);
      if (process != null) {
        claim(process);
      }
    } else if (random.chance(shared.removes)) {
      call(current, new ControlRun.Removal(shared.id, generation));
    } else if (pendingCommit != null && pendingCommit.generation() == generation) {
      if (!waitsFor(current)) {
        call(current, pendingCommit);
      }
    } else {
      commit(current);
    }
    start();
  }

  private void commit(ReplicaProcess process) {
    long end = process.replica(log.logId()).reader().endOffset();
    long to = random.between(Math.min(position, end), end);
    ControlRun.Position run = new ControlRun.Position(shared.id, generation, to);
    if (to > Math.max(position, highestSent) && random.chance(0.3)) {
      run =
          run.with(
              List.of(log.payloads().of(Payloads.firstResult(run), (int) random.between(1, 3))));
      pendingCommit = run;
      withResults.add(run);
    }
    highestSent = Math.max(highestSent, to);
    call(process, run);
  }

  private void claim(ReplicaProcess process) {
    Replica replica = process.replica(log.logId());
    Subscribed known = replica.positions().get(shared.id);
    long replaces = known == null ? 0 : known.generation();
    long nonce = 1 + (random.nextLong() >>> 1);
    call(
        process,
        new ControlRun.Claim(
            shared.id, replaces, nonce, random.between(0, replica.reader().endOffset())));
  }

  private void call(ReplicaProcess process, ControlRun.OfSubscription run) {
    world.counters.add("client.positions." + run.kind());
    world.trace("position", process.session(), generation, run::toString);
    waiting.merge(process, 1, Integer::sum);
    long committedBefore = shared.committed;
    Append results =
        run instanceof ControlRun.Position moved && moved.count() > 0
            ? log.history().invoke(process.session(), Payloads.firstResult(moved), moved.count())
            : null;
    var unused =
        process
            .replica(log.logId())
            .appends()
            .append(run)
            .whenComplete(
                (outcome, failure) ->
                    world.watch(
                        () -> {
                          waiting.merge(
                              process, -1, (all, one) -> all + one == 0 ? null : all + one);
                          if (results != null) {
                            recordOutcome(results, outcome, failure);
                          }
                          completed(process, run, outcome, failure, committedBefore);
                        }));
  }

  private void recordOutcome(
      Append results, @Nullable ControlOutcome outcome, @Nullable Throwable failure) {
    if (outcome != null && outcome.isDone()) {
      world.counters.add("client.positions.results.done");
      log.history().acknowledged(results, -1, "committed");
      return;
    }
    boolean unknown =
        failure instanceof RaftLogException known && known.fate() == RaftLogException.Fate.UNKNOWN;
    log.history().failed(results, !unknown, outcome + " " + failure);
  }

  private void completed(
      ReplicaProcess process,
      ControlRun.OfSubscription run,
      @Nullable ControlOutcome outcome,
      @Nullable Throwable failure,
      long committedBefore) {
    world.trace("positioned", process.session(), generation, () -> run + " " + outcome);
    if (outcome == null) {
      world.counters.add("client.positions.failed");
      Violation.unless(
          failure instanceof RaftLogException,
          "Unexpected",
          () -> run + " on " + process.session() + " failed with " + failure);
      if (failure instanceof LogFailedException && home == process) {
        generation = 0;
      }
      return;
    }
    if (!outcome.isDone()) {
      world.counters.add("client.positions.fenced");
      if (!(run instanceof ControlRun.Claim)) {
        generation = 0;
      }
      return;
    }
    world.counters.add("client.positions.done");
    log.told(new Positions.Told(run, outcome));
    if (run instanceof ControlRun.Claim) {
      Violation.unless(
          outcome.next() >= committedBefore,
          "CommittedPositionIsSeen",
          () -> run + " " + outcome + " was called after " + committedBefore + " was committed");
      home = process;
      generation = outcome.currentEpoch();
      position = outcome.next();
    } else if (run instanceof ControlRun.Position moved) {
      if (moved.equals(pendingCommit)) {
        pendingCommit = null;
      }
      position = Math.max(position, moved.position());
      if (shared.removes == 0) {
        shared.committed = Math.max(shared.committed, moved.position());
      }
    } else {
      generation = 0;
    }
  }
}
