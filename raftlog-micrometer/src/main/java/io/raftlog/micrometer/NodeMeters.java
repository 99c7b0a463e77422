package io.raftlog.micrometer;

import io.micrometer.core.instrument.Timer;
import io.raftlog.Consistency;
import io.raftlog.DiskSpace;
import io.raftlog.RaftLogNode;
import io.raftlog.RaftLogs;
import io.raftlog.ReadOptions;
import io.raftlog.internal.shared.NodeInternals;
import io.raftlog.spi.AppendTiming;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Holds the meters that all logs of a node share, because the logs also share its disk and threads.
 * Thread-safe.
 */
final class NodeMeters {
  /** False on a client, which has no replica and no disk. */
  final boolean isMember;

  final RaftLogs logs;
  final Timer writes;
  final ClientMeters clients;
  final FailureCounters readFailures;

  /** The counters of the open logs, by log id. */
  final Map<String, FailureCounters> appendFailures = new ConcurrentHashMap<>();

  private final Timer waiting;
  private final Timer disk;
  private final Timer network;
  private final Timer callback;
  private final Timer localReads;
  private final Timer linearizableReads;
  private volatile @Nullable DiskSpace space;

  NodeMeters(RaftLogs node, MeterGroup meters) {
    logs = node;
    clients = new ClientMeters(meters);
    isMember = node instanceof RaftLogNode;
    MeterGroup ofMember = meters.onlyIf(isMember);
    writes = ofMember.timer("raftlog.storage.write", "Time until a write is durable");
    readFailures = FailureCounters.ofReads(meters);
    waiting = phase(ofMember, "waiting");
    disk = phase(ofMember, "disk");
    network = phase(ofMember, "network");
    callback = phase(ofMember, "callback");
    localReads = reads(meters, "local");
    linearizableReads = reads(meters, "linearizable");
    meters.flag("raftlog.node.alive", "0 if the node needs a restart", node::isAlive);
    meters.flag("raftlog.node.ready", "1 if the node can serve all its logs", node::isReady);
    if (node instanceof RaftLogNode member) {
      registerMember(NodeInternals.of(member), meters);
    }
  }

  private void registerMember(NodeInternals node, MeterGroup meters) {
    meters.bytes(
        "raftlog.disk.free",
        "Free space on the storage's disk",
        () -> ofDisk(DiskSpace::freeBytes));
    meters.bytes(
        "raftlog.disk.used",
        "Used space on the storage's disk",
        () -> ofDisk(known -> known.totalBytes() - known.freeBytes()));
    meters.gauge(
        "raftlog.disk.level", "0 ok, 1 low, 2 full, 3 exhausted", () -> ofDisk(NodeMeters::level));
    meters.duration(
        "raftlog.node.loop.delay",
        "Age of the event loop's current iteration",
        () -> node.report().eventLoopDelay());
    meters.gauge(
        "raftlog.node.loop.starved",
        "Share of the time for which the event loop waited for CPU time or garbage collection",
        () -> node.report().starvedShare());
    meters.gauge(
        "raftlog.clients", "Clients connected to this member", () -> node.clients().size());
    // Registered even without TLS, because a client or admin port may be opened later.
    meters.seconds(
        "raftlog.certificate.expiry",
        "Earliest expiry of a certificate or CA certificate, as Unix time",
        () ->
            node.report().certificates().stream()
                .mapToDouble(status -> (double) status.expiresAt().getEpochSecond())
                .min()
                .orElse(Double.NaN));
    meters.flag(
        "raftlog.certificate.due",
        "1 if a certificate or CA certificate expires soon, or has expired",
        () ->
            node.report().certificates().stream().anyMatch(status -> status.isDue(Instant.now())));
    meters.flag(
        "raftlog.certificate.refused",
        "1 if the node rejects a renewed certificate, and must not be restarted",
        () ->
            node.report().certificates().stream().anyMatch(status -> status.refusal().isPresent()));
    if (node.report().backup().isPresent()) {
      meters.duration(
          "raftlog.backup.age",
          "Age of the newest restore point in the backup folder",
          () -> node.report().backup().orElseThrow().age());
      meters.flag(
          "raftlog.backup.healthy",
          "1 if the backup folder works, and has a recent restore point",
          () -> node.report().backup().orElseThrow().isHealthy());
    }
  }

  private static Timer phase(MeterGroup meters, String phase) {
    return meters.timer(
        "raftlog.append.phase", "Phases of raftlog.append.duration", "phase", phase);
  }

  private static Timer reads(MeterGroup meters, String consistency) {
    return meters.timer(
        "raftlog.read.duration",
        "Duration of reads that do not wait for new records",
        "consistency",
        consistency);
  }

  private double ofDisk(ToLongFunction<DiskSpace> value) {
    DiskSpace known = space;
    return known == null ? Double.NaN : (double) value.applyAsLong(known);
  }

  private static long level(DiskSpace known) {
    return switch (known.level()) {
      case OK -> 0;
      case LOW -> 1;
      case FULL -> 2;
      case EXHAUSTED -> 3;
    };
  }

  void diskMeasured(DiskSpace measured) {
    space = measured;
  }

  void appendTimed(AppendTiming timing) {
    waiting.record(timing.waitingNanos(), TimeUnit.NANOSECONDS);
    disk.record(timing.diskNanos(), TimeUnit.NANOSECONDS);
    network.record(timing.networkNanos(), TimeUnit.NANOSECONDS);
    callback.record(timing.callbackNanos(), TimeUnit.NANOSECONDS);
  }

  void read(ReadOptions options, long nanos) {
    if (options.waitFor().isZero()) {
      Timer timer = options.consistency() == Consistency.LOCAL ? localReads : linearizableReads;
      timer.record(nanos, TimeUnit.NANOSECONDS);
    }
  }
}
