package io.raftlog.internal.node;

import io.raftlog.NodeId;
import io.raftlog.internal.cluster.ShutdownTurn;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Retries a closing node's claim of its {@link ShutdownTurn}, and logs whom the node waits for.
 * Runs on the closing thread.
 */
record MajorityWait(NodeConfig config, InstanceRuntime runtime, ShutdownTurn turn) {
  private static final Logger LOG = LoggerFactory.getLogger(Node.class);

  /** The range of the random backoff, which separates members whose claims have collided. */
  private static final long MIN_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final long MAX_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(600);

  /** Blocks until the node may stop, is no longer alive, or has reached its time limit. */
  void await(BooleanSupplier isAlive) {
    long beganNanos = runtime.timer().nowNanos();
    RandomGenerator random = runtime.newRandom();
    Set<NodeId> logged = new TreeSet<>();
    while (isAlive.getAsBoolean()) {
      CompletableFuture<List<NodeId>> claim = turn.claim();
      long remainingNanos = remainingNanos(beganNanos);
      if (remainingNanos == 0 || !runtime.awaitDone(claim, remainingNanos)) {
        LOG.warn(
            "node={} is closing although the other members may have no majority without it, because its closeWaitsForMajority limit of {} s has passed",
            config.id(),
            config.majorityWait().toSeconds());
        return;
      }
      List<NodeId> missing = claim.getNow(List.of());
      if (missing.isEmpty()) {
        return;
      }
      turn.withdraw(missing);
      // Log each voter once. Other closing members enter and leave the list with every claim.
      if (logged.addAll(missing)) {
        LOG.warn(
            "node={} delays its shutdown for up to {} s, until the other members have a majority without it; it waits for {}",
            config.id(),
            Math.round(remainingNanos / 1e9),
            missing);
      }
      long backoffNanos = random.nextLong(MIN_BACKOFF_NANOS, MAX_BACKOFF_NANOS);
      runtime.sleep(Math.min(backoffNanos, remainingNanos(beganNanos)));
    }
  }

  private long remainingNanos(long beganNanos) {
    long limitNanos = TimeUnit.NANOSECONDS.convert(config.majorityWait());
    return Math.max(0, limitNanos - (runtime.timer().nowNanos() - beganNanos));
  }
}
