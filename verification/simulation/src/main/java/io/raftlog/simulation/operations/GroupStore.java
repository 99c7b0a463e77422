package io.raftlog.simulation.operations;

import io.raftlog.internal.shared.ExternalStore;
import io.raftlog.internal.shared.StoreBatch;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.World;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * A group's database that never loses a commit. It checks that the log never expects more than the
 * handlers have stored, because a real consumer would then block without cause.
 */
final class GroupStore implements ExternalStore {
  private static final UUID ID = new UUID(1, 1);

  private record Row(int slices, int slice) {}

  private final World world;
  private final Map<Row, Long> nextByRow = new HashMap<>();

  GroupStore(World world) {
    this.world = world;
  }

  @Override
  public UUID check(Expected expected) {
    world.counters.add("consumer.storeCheck");
    expected.confirmed().forEach(this::checkRows);
    return ID;
  }

  private void checkRows(int slices, List<Long> confirmed) {
    for (int slice = 0; slice < slices; slice++) {
      checkRow(new Row(slices, slice), confirmed.get(slice));
    }
  }

  /** Stores a batch whose handler is about to return. */
  void apply(StoreBatch batch) {
    Row row = new Row(batch.slices(), batch.slice());
    checkRow(row, batch.confirmed().orElse(0));
    nextByRow.merge(row, batch.get(batch.size() - 1).offset() + 1, Math::max);
  }

  private void checkRow(Row row, long confirmed) {
    long next = nextByRow.getOrDefault(row, 0L);
    if (confirmed > next) {
      world.report(
          new Violation(
              "OnlyStoredOffsetsAreConfirmed", row + " has " + next + ", the log " + confirmed));
    }
  }
}
