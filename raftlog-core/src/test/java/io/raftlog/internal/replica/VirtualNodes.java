package io.raftlog.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.LogStatus;
import io.raftlog.NodeId;
import io.raftlog.internal.format.message.Envelope;
import io.raftlog.internal.format.wire.WireCodec;
import io.raftlog.internal.raft.state.CoreConfig;
import io.raftlog.internal.replica.log.Journal;
import io.raftlog.internal.replica.memory.MemoryBudget;
import io.raftlog.internal.replica.port.ReadPauses;
import io.raftlog.internal.replica.port.ReplicaConfig;
import io.raftlog.internal.replica.port.ReplicaPorts;
import io.raftlog.internal.support.Callbacks;
import io.raftlog.memory.MemoryStorage;
import io.raftlog.spi.Frame;
import io.raftlog.spi.LogStorage;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.Executor;

/** A cluster of replicas in virtual time, each with a simulated event loop. */
final class VirtualNodes {
  private static final long HOP_NANOS = 1_000;

  private final WireCodec codec = new WireCodec();
  private final List<Loop> loops = new ArrayList<>();
  private final Queue<Runnable> network = new ArrayDeque<>();
  private long now;

  Delivery delivery = Replica::receive;

  /** Hands a message to its receiver. */
  interface Delivery {
    void deliver(Replica to, Envelope envelope, List<ByteBuffer> body);
  }

  /** A node's loop: sleeps until the next deadline, or until it is woken. */
  final class Loop {
    final Replica replica;
    private long dueNanos;
    int rounds;
    Executor catchUpReads = Runnable::run;

    private Loop(ReplicaConfig config) {
      Journal journal = new Journal(this::wakeUp);
      MemoryStorage storage = new MemoryStorage();
      storage.open("cluster", config.core().self());
      LogStorage log = storage.openLog(config.logId(), journal);
      ReplicaPorts ports =
          new ReplicaPorts(
              (to, frame) -> send(to, frame),
              log,
              Callbacks.onOneThread(Runnable::run),
              Runnable::run,
              task -> catchUpReads.execute(task),
              () -> 1,
              new SplittableRandom(config.session()),
              this::wakeUp,
              Map::of,
              () -> false,
              MemoryBudget.unlimited(),
              ReadPauses.NONE,
              Runnable::run);
      replica = new Replica(config, codec, ports, journal, now);
      dueNanos = now;
    }

    private void wakeUp() {
      dueNanos = Math.min(dueNanos, now + 1);
    }

    private void comeRound() {
      dueNanos = Long.MAX_VALUE;
      replica.doWork(now);
      dueNanos = Math.min(dueNanos, replica.nextDeadlineNanos(now));
      rounds++;
    }

    LogStatus status() {
      return replica.status();
    }
  }

  /** Starts the nodes, and returns when one of them leads. */
  static VirtualNodes elected(int nodes) {
    VirtualNodes cluster = new VirtualNodes();
    for (int number = 1; number <= nodes; number++) {
      cluster.loops.add(cluster.new Loop(Configs.of(number, nodes, 10, 0)));
    }
    cluster.run(20 * Configs.ELECTION_NANOS);
    assertThat(cluster.loops).anyMatch(loop -> loop.status().role() == LogStatus.Role.LEADER);
    return cluster;
  }

  List<Loop> loops() {
    return loops;
  }

  Loop leader() {
    return loops.stream()
        .filter(loop -> loop != null)
        .filter(loop -> loop.status().role() == LogStatus.Role.LEADER)
        .findFirst()
        .orElseThrow();
  }

  /** Stops a node. Messages to it are dropped. */
  void kill(Loop loop) {
    loop.dueNanos = Long.MAX_VALUE;
    loops.set(loops.indexOf(loop), null);
  }

  /** Starts a node that was killed, with an empty storage. */
  Loop startEmpty(int number) {
    ReplicaConfig before = Configs.of(number, loops.size(), 10, 0);
    CoreConfig core = before.core();
    ReplicaConfig config =
        new ReplicaConfig(
            before.logId(),
            before.logId(),
            new CoreConfig(
                core.self(),
                new UUID(8, number),
                core.plan(),
                core.electionTimeoutNanos(),
                core.heartbeatNanos(),
                core.maxAppendBytes(),
                core.maxInflightBytes(),
                core.maxInflightRequests(),
                core.maxUncommittedBytes(),
                core.settings(),
                false),
            before.session() + loops.size(),
            before.appendTimeoutNanos(),
            before.maxBatchBytes(),
            before.maxInFlightBytes(),
            before.maxInFlightAppends(),
            before.maxWaitingReads(),
            before.cacheBytes(),
            before.checkpointBytes(),
            before.retention(),
            before.retentionOrigin(),
            before.compression(),
            before.minCompressedBytes(),
            ReplicaConfig.RECENT_KEYS);
    Loop loop = new Loop(config);
    loops.set(number - 1, loop);
    return loop;
  }

  private void send(NodeId to, Frame frame) {
    int receiver = Integer.parseInt(to.value().substring(1)) - 1;
    network.add(
        () -> {
          Loop loop = loops.get(receiver);
          if (loop != null) {
            delivery.deliver(loop.replica, codec.decode(frame.header()).envelope(), frame.body());
          }
        });
  }

  /** Runs all event loops and the network for the given duration. */
  void run(long nanos) {
    long end = now + nanos;
    while (now < end) {
      step(end);
    }
  }

  /**
   * Advances to the next due event loop round, runs it, and delivers the messages that it sends.
   */
  void step(long end) {
    Loop next =
        loops.stream()
            .filter(loop -> loop != null)
            .min(Comparator.comparingLong(loop -> loop.dueNanos))
            .orElseThrow();
    now = Math.max(now + 1, Math.min(end, next.dueNanos));
    if (next.dueNanos <= now) {
      next.comeRound();
    }
    if (!network.isEmpty()) {
      now += HOP_NANOS;
      List.copyOf(network).forEach(Runnable::run);
      network.clear();
    }
  }

  long now() {
    return now;
  }
}
