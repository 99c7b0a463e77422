package io.raftlog.internal.node.schedule;

import io.raftlog.AppendResult;
import io.raftlog.Compression;
import io.raftlog.DiskSpace;
import io.raftlog.LogStatus;
import io.raftlog.NodeId;
import io.raftlog.Retention;
import io.raftlog.internal.format.entry.LogSettings;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.format.entry.RecordBodies;
import io.raftlog.internal.format.message.Envelope;
import io.raftlog.internal.format.message.TimeoutNow;
import io.raftlog.internal.format.wire.Addressed;
import io.raftlog.internal.format.wire.NodeHeartbeat;
import io.raftlog.internal.format.wire.WireCodec;
import io.raftlog.internal.raft.state.CoreConfig;
import io.raftlog.internal.raft.state.MemberPlan;
import io.raftlog.internal.replica.Replica;
import io.raftlog.internal.replica.log.Journal;
import io.raftlog.internal.replica.memory.MemoryBudget;
import io.raftlog.internal.replica.port.FeatureLevels;
import io.raftlog.internal.replica.port.ReadPauses;
import io.raftlog.internal.replica.port.ReplicaConfig;
import io.raftlog.internal.replica.port.ReplicaPorts;
import io.raftlog.internal.support.Callbacks;
import io.raftlog.memory.MemoryStorage;
import io.raftlog.spi.Frame;
import io.raftlog.spi.LogStorage;
import io.raftlog.spi.StorageWrite;
import io.raftlog.spi.StoredState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Three nodes with many logs each, in virtual time. */
final class VirtualCluster {
  static final long TIMEOUT = 500_000_000;
  static final long BEAT = TIMEOUT / 5;

  /** The time that a message takes. */
  static final long STEP = BEAT / 10;

  private static final List<NodeId> IDS =
      List.of(new NodeId("a"), new NodeId("b"), new NodeId("c"));

  final List<Host> hosts = IDS.stream().map(Host::new).toList();
  final SplittableRandom random;
  BiPredicate<Host, Host> isLost = (from, to) -> false;
  Predicate<Envelope> isDropped = message -> false;
  BiPredicate<String, Envelope> isDroppedByLog = (log, message) -> false;
  long now;
  int logFrames;
  int nodeFrames;
  private final int logs;
  private final Retention retention;
  private final WireCodec codec = new WireCodec();
  private final List<Runnable> network = new ArrayList<>();

  final class Host {
    final NodeId id;
    final List<Replica> replicas = new ArrayList<>();
    MemoryStorage storage = new MemoryStorage();
    Optional<DiskSpace> disk = Optional.empty();
    Scheduler scheduler;
    boolean isUp;
    boolean isReluctant;
    boolean ignoresTransfers;
    boolean isDiskHung;

    /** Whether writes wait in {@link #slowWrites} until the next heartbeat without a hang. */
    boolean isDiskSlow;

    final List<Runnable> slowWrites = new ArrayList<>();
    LongConsumer onCheckpointBytes = bytes -> {};
    int featureLevel = FeatureLevels.OWN;
    private boolean isWoken;

    Host(NodeId id) {
      this.id = id;
    }

    void restart() {
      storage.close();
      storage = storage.reopened();
      UUID incarnation = storage.open("cluster", id);
      scheduler = new Scheduler(id, this::send, () -> now, () -> isWoken = true);
      replicas.clear();
      MemoryBudget memory = MemoryBudget.unlimited();
      CoreConfig core =
          new CoreConfig(
              id,
              incarnation,
              MemberPlan.configured(IDS),
              TIMEOUT,
              BEAT,
              1 << 16,
              1 << 20,
              64,
              1 << 20,
              new LogSettings(100, Long.MAX_VALUE),
              isReluctant);
      for (int i = 0; i < logs; i++) {
        String name = "log" + i;
        Slot slot = scheduler.newSlot();
        Journal journal = new Journal(slot::wakeUp);
        ReplicaPorts ports =
            new ReplicaPorts(
                this::send,
                new Gauged(storage.openLog(name, journal), this),
                Callbacks.onOneThread(Runnable::run),
                Runnable::run,
                Runnable::run,
                () -> 1,
                random.split(),
                slot::wakeUp,
                Map::of,
                () -> false,
                memory,
                ReadPauses.NONE,
                Runnable::run);
        ReplicaConfig config =
            new ReplicaConfig(
                name,
                name,
                core,
                now,
                60 * TIMEOUT,
                1 << 16,
                1 << 20,
                100,
                100,
                1 << 20,
                1 << 20,
                retention,
                ReplicaConfig.RetentionOrigin.INITIAL,
                Compression.AUTO,
                ReplicaConfig.MIN_COMPRESSED_BYTES,
                ReplicaConfig.RECENT_KEYS);
        replicas.add(new Replica(config, codec, ports, journal, now));
        scheduler.add(slot, replicas.get(i));
      }
      isUp = true;
    }

    private void send(NodeId to, Frame frame) {
      Host receiver = hosts.get(IDS.indexOf(to));
      if (receiver.isUp && !isLost.test(this, receiver)) {
        network.add(() -> receiver.receive(this, frame));
      }
    }

    private void receive(Host from, Frame frame) {
      if (NodeHeartbeat.isIn(frame)) {
        nodeFrames++;
        scheduler.receive(from.id, NodeHeartbeat.decode(frame));
        return;
      }
      logFrames++;
      Addressed addressed = codec.decode(frame.header());
      Envelope sent = addressed.envelope();
      if (isDropped.test(sent)
          || isDroppedByLog.test(addressed.logId(), sent)
          || (ignoresTransfers && sent.message() instanceof TimeoutNow)) {
        return;
      }
      int level = Math.min(sent.featureLevel(), Math.min(featureLevel, from.featureLevel));
      scheduler.log(addressed.logId()).receive(sent.with(sent.message(), level), frame.body());
    }

    boolean leads(int log) {
      return isUp && replicas.get(log).status().role() == LogStatus.Role.LEADER;
    }

    int led() {
      return (int) IntStream.range(0, logs).filter(this::leads).count();
    }

    CompletableFuture<AppendResult> append(int log) {
      return replicas
          .get(log)
          .appends()
          .append(ProducerId.of("p" + now), 0, 0, RecordBodies.of(List.of(new byte[10])));
    }
  }

  private record Gauged(LogStorage log, Host host) implements LogStorage {
    @Override
    public StoredState storedState() {
      return log.storedState();
    }

    @Override
    public void write(StorageWrite write) {
      if (write.checkpoint() != null) {
        host.onCheckpointBytes.accept(write.checkpoint().remaining());
      }
      if (host.isDiskSlow) {
        host.slowWrites.add(() -> log.write(write));
      } else if (!host.isDiskHung) {
        log.write(write);
      }
    }

    @Override
    public List<ByteBuffer> read(long fromIndex, int maxBytes) {
      return log.read(fromIndex, maxBytes);
    }

    @Override
    public long indexOf(long offset) {
      return log.indexOf(offset);
    }

    @Override
    public Optional<DiskSpace> space() {
      return host.disk;
    }
  }

  VirtualCluster(int logs, Retention retention, long seed, String... reluctant) {
    this.logs = logs;
    this.retention = retention;
    this.random = new SplittableRandom(seed);
    hosts.forEach(host -> host.isReluctant = List.of(reluctant).contains(host.id.value()));
    hosts.forEach(Host::restart);
  }

  void run(long nanos) {
    for (long end = now + nanos; now < end; now += STEP) {
      network.forEach(Runnable::run);
      network.clear();
      for (Host host : hosts) {
        if (now % BEAT == 0 && !host.isDiskHung) {
          host.slowWrites.forEach(Runnable::run);
          host.slowWrites.clear();
        }
        if (host.isUp && (host.isWoken || host.scheduler.nextDeadlineNanos() <= now)) {
          host.isWoken = false;
          host.scheduler.runRound();
        }
      }
    }
  }

  VirtualCluster settle() {
    run(20 * TIMEOUT);
    return this;
  }

  Host leader(int log) {
    return hosts.stream().filter(host -> host.leads(log)).findFirst().orElseThrow();
  }

  Host after(Host host) {
    return hosts.get((hosts.indexOf(host) + 1) % hosts.size());
  }

  List<Integer> led() {
    return hosts.stream().map(Host::led).toList();
  }

  boolean isAsleep() {
    return hosts.stream()
        .filter(host -> host.isUp)
        .allMatch(
            host ->
                IntStream.range(0, logs).allMatch(log -> host.scheduler.log("log" + log).isAsleep));
  }
}
