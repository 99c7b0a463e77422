package io.raftlog.simulation.clients;

import io.raftlog.RaftLogException;
import io.raftlog.Retention;
import io.raftlog.internal.format.entry.LogSettings;
import io.raftlog.internal.format.entry.Membership;
import io.raftlog.internal.replica.Replica;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.LogImage;
import io.raftlog.simulation.cluster.ReplicaProcess;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.Settings;
import io.raftlog.simulation.cluster.TrimSettings;
import io.raftlog.simulation.cluster.World;
import io.raftlog.spi.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/**
 * Trims a log manually, changes its retention and producer limits, and awaits deletions, through
 * any node.
 */
final class TrimClient {
  private static final String RULE = "AcknowledgedTrimIsThere";

  private final World world;
  private final LogClients log;
  private final SeededRandom random;
  private final Trims model;
  private final List<ReplicaProcess> waiting = new ArrayList<>();
  private boolean stopped;

  TrimClient(World world, LogClients log, SeededRandom random, Trims model) {
    this.world = world;
    this.log = log;
    this.random = random;
    this.model = model;
  }

  void start() {
    if (world.settings.trims().callIntervalNanos() > 0) {
      stepAfter(world.settings.trims().firstCallNanos());
    }
  }

  void stop() {
    stopped = true;
  }

  /** Whether a call on this process has no outcome yet. */
  boolean waitsFor(ReplicaProcess process) {
    return waiting.contains(process);
  }

  private void stepAfter(long nanos) {
    world.queue.after(nanos, () -> world.watch(this::step));
  }

  private void step() {
    if (stopped) {
      return;
    }
    ReplicaProcess process = log.anyProcess(random);
    if (process != null && random.chance(0.6)) {
      trim(process);
    } else if (process != null) {
      changeRetention(process);
    }
    stepAfter(random.exponential(world.settings.trims().callIntervalNanos()));
  }

  private void trim(ReplicaProcess process) {
    Replica replica = process.replica(log.logId());
    long end = replica.reader().endOffset();
    long offset =
        random.chance(0.2)
            ? end
            : random.between(Math.max(0, replica.reader().startOffset() - 2), end);
    model.called(offset);
    world.trace("trim", process.session(), offset, () -> log.logId() + " before " + offset);
    await(
        process,
        replica.trims().trimBefore(offset, process.nowNanos()),
        start -> {
          Violation.unless(
              start >= offset
                  && replica.reader().startOffset() >= start
                  && log.committed().hasBegunAt(start),
              RULE,
              () -> "a trim before " + offset + " returned " + start);
          // Only sometimes, because a waiting erasure hastens the checkpoint.
          if (offset % 4 == 0) {
            awaitDeletion(process, offset);
          } else if (offset % 8 == 1) {
            raiseLimits(process, (int) offset);
          }
        });
  }

  private void raiseLimits(ReplicaProcess process, int addedProducers) {
    if (!world.settings.replica().log().equals(Settings.FORGETS_NOBODY)) {
      return; // The models of eviction assume fixed limits.
    }
    Replica replica = process.replica(log.logId());
    int wanted = Settings.FORGETS_NOBODY.maxProducers() + addedProducers;
    await(
        process,
        replica.trims().raiseSettings(new LogSettings(wanted, 1), process.nowNanos()),
        start -> {
          Membership members = replica.members().committed();
          Violation.unless(
              members != null && members.settings().maxProducers() >= wanted,
              RULE,
              () -> "maxProducers " + wanted + " is not in " + members);
          world.counters.add("client.limits.raised");
        });
  }

  /** Waits as an erasure does before it lets the storage rewrite its files. */
  private void awaitDeletion(ReplicaProcess process, long offset) {
    waiting.add(process);
    var unused =
        process
            .replica(log.logId())
            .trims()
            .deletions()
            .await(offset, process.nowNanos())
            .whenComplete(
                (first, failure) -> {
                  waiting.remove(process);
                  world.counters.add(
                      first == null ? "client.deletions.failed" : "client.deletions.done");
                  if (first != null) {
                    world.watch(() -> checkDeleted(process, offset));
                  } else if (!isObstacle(failure)) {
                    world.report(new Violation("Unexpected", "a deletion failed with " + failure));
                  }
                });
  }

  private static boolean isObstacle(Throwable failure) {
    return failure instanceof RaftLogException
        || failure instanceof StorageException
        || String.valueOf(failure.getMessage()).contains("share an entry");
  }

  private void checkDeleted(ReplicaProcess process, long offset) {
    LogImage disk = process.durable(log.logId());
    long firstStored = 1;
    while (firstStored <= disk.lastIndex() && disk.storedBytesAt(firstStored) == null) {
      firstStored++;
    }
    long firstOffset = log.committed().endOffsetAt(firstStored - 1);
    Violation.unless(
        firstOffset >= offset,
        "ConfirmedDeletionIsDurable",
        () -> process.session() + " confirmed offset " + offset + ", but stores " + firstOffset);
  }

  private void changeRetention(ReplicaProcess process) {
    Retention retention =
        random.chance(0.1) ? Retention.FOREVER : TrimSettings.drawRetention(random);
    if (retention.minBytes() % 4 == 1) {
      model.calledToLengthen(retention);
      await(
          process,
          process.replica(log.logId()).trims().lengthenRetention(retention, process.nowNanos()),
          start -> {});
      return;
    }
    model.called(retention);
    world.trace("retain", process.session(), retention.minBytes(), retention::toString);
    await(
        process,
        process.replica(log.logId()).trims().changeRetention(retention, process.nowNanos()),
        start ->
            Violation.unless(
                log.committed().hasRetained(retention),
                RULE,
                () -> retention + " is not in the log"));
  }

  private void await(ReplicaProcess process, CompletableFuture<Long> call, LongConsumer check) {
    waiting.add(process);
    var unused =
        call.whenComplete(
            (start, failure) -> {
              waiting.remove(process);
              world.counters.add(start == null ? "client.trims.failed" : "client.trims.done");
              if (start != null) {
                world.watch(() -> check.accept(start));
              } else if (!(failure instanceof RaftLogException)) {
                world.report(new Violation("Unexpected", "a trim failed with " + failure));
              }
            });
  }
}
