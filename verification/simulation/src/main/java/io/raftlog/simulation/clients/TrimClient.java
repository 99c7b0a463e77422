package io.raftlog.simulation.clients;

import io.raftlog.RaftLogException;
import io.raftlog.Retention;
import io.raftlog.internal.replica.Replica;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.Life;
import io.raftlog.simulation.cluster.LogImage;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.TrimSettings;
import io.raftlog.simulation.cluster.World;
import io.raftlog.spi.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/** Trims a log manually, changes its retention and awaits deletions, through any node. */
final class TrimClient {
  private static final String RULE = "AcknowledgedTrimIsThere";

  private final World world;
  private final LogClients log;
  private final SeededRandom random;
  private final Trims model;
  private final List<Life> waiting = new ArrayList<>();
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
  boolean waitsFor(Life life) {
    return waiting.contains(life);
  }

  private void stepAfter(long nanos) {
    world.queue.after(nanos, () -> world.watch(this::step));
  }

  private void step() {
    if (stopped) {
      return;
    }
    Life life = log.anyLife(random);
    if (life != null && random.chance(0.6)) {
      trim(life);
    } else if (life != null) {
      changeRetention(life);
    }
    stepAfter(random.exponential(world.settings.trims().callIntervalNanos()));
  }

  private void trim(Life life) {
    Replica replica = life.replica(log.logId());
    long end = replica.reader().endOffset();
    long offset =
        random.chance(0.2)
            ? end
            : random.between(Math.max(0, replica.reader().startOffset() - 2), end);
    model.called(offset);
    world.trace("trim", life.session(), offset, () -> log.logId() + " before " + offset);
    await(
        life,
        replica.trims().trimBefore(offset, life.nowNanos()),
        start -> {
          Violation.unless(
              start >= offset
                  && replica.reader().startOffset() >= start
                  && log.committed().hasBegunAt(start),
              RULE,
              () -> "a trim before " + offset + " returned " + start);
          // Only sometimes, because a waiting erasure hastens the checkpoint.
          if (offset % 4 == 0) {
            awaitDeletion(life, offset);
          }
        });
  }

  /** Waits as an erasure does before it lets the storage rewrite its files. */
  private void awaitDeletion(Life life, long offset) {
    waiting.add(life);
    var unused =
        life.replica(log.logId())
            .trims()
            .deletions()
            .await(offset, life.nowNanos())
            .whenComplete(
                (first, failure) -> {
                  waiting.remove(life);
                  world.counters.add(
                      first == null ? "client.deletions.failed" : "client.deletions.done");
                  if (first != null) {
                    world.watch(() -> checkDeleted(life, offset));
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

  private void checkDeleted(Life life, long offset) {
    LogImage disk = life.durable(log.logId());
    long firstStored = 1;
    while (firstStored <= disk.lastIndex() && disk.storedBytesAt(firstStored) == null) {
      firstStored++;
    }
    long firstOffset = log.committed().endOffsetAt(firstStored - 1);
    Violation.unless(
        firstOffset >= offset,
        "ConfirmedDeletionIsDurable",
        () -> life.session() + " confirmed offset " + offset + ", but stores " + firstOffset);
  }

  private void changeRetention(Life life) {
    Retention retention =
        random.chance(0.1) ? Retention.FOREVER : TrimSettings.drawRetention(random);
    model.called(retention);
    world.trace("retain", life.session(), retention.minBytes(), retention::toString);
    await(
        life,
        life.replica(log.logId()).trims().changeRetention(retention, life.nowNanos()),
        start ->
            Violation.unless(
                log.committed().hasRetained(retention),
                RULE,
                () -> retention + " is not in the log"));
  }

  private void await(Life life, CompletableFuture<Long> call, LongConsumer check) {
    waiting.add(life);
    var unused =
        call.whenComplete(
            (start, failure) -> {
              waiting.remove(life);
              world.counters.add(start == null ? "client.trims.failed" : "client.trims.done");
              if (start != null) {
                world.watch(() -> check.accept(start));
              } else if (!(failure instanceof RaftLogException)) {
                world.report(new Violation("Unexpected", "a trim failed with " + failure));
              }
            });
  }
}
