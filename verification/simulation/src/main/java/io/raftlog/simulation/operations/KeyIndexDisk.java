package io.raftlog.simulation.operations;

import io.raftlog.memory.MemoryStorage;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.World;
import io.raftlog.spi.KeyIndex;
import io.raftlog.spi.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The key indexes of one server. They are never synced, so a crash can roll them back. */
final class KeyIndexDisk {
  private final World world;
  private final SeededRandom random;
  private final Map<String, Index> byStorageId = new TreeMap<>();

  /** The last contents of each dropped index. A node drops an index before it deletes the log. */
  private final Map<String, Index> droppedByStorageId = new TreeMap<>();

  /** The index of a deleted log, which the next new log finds in place of an empty index. */
  private @Nullable Index foreign;

  KeyIndexDisk(World world, SeededRandom random) {
    this.world = world;
    this.random = random;
  }

  KeyIndex open(String storageId, UUID formation) {
    Index stored = byStorageId.get(storageId);
    if (stored == null && foreign != null) {
      world.counters.add("fault.index.foreign");
      stored = foreign;
      foreign = null;
    }
    Index index = stored == null ? new Index(formation) : stored.copy(formation);
    byStorageId.put(storageId, index);
    return index;
  }

  void drop(String storageId) {
    Index dropped = byStorageId.remove(storageId);
    if (dropped != null) {
      world.counters.add("index.dropped");
      droppedByStorageId.put(storageId, dropped.copy(dropped.formation));
      dropped.isCorrupt = true;
    }
  }

  /**
   * Lets the next log inherit the index of a deleted log, which resembles a start from volume
   * snapshots: the index has the right formation id, but describes other records.
   */
  void onLogDeleted(String storageId) {
    Index index = droppedByStorageId.remove(storageId);
    foreign = random.chance(0.7) ? index : null;
  }

  /** Makes every call of the current indexes fail, even after a restart. */
  void corrupt() {
    byStorageId.values().forEach(index -> index.isCorrupt = true);
    world.counters.add("fault.index.corrupted");
  }

  void onCrash() {
    for (Index index : byStorageId.values()) {
      if (!index.writes.isEmpty() && random.chance(0.4)) {
        index.writes.subList(random.nextInt(index.writes.size()), index.writes.size()).clear();
        world.counters.add("fault.index.rolledBack");
      }
    }
  }

  /** The in-memory index of raftlog, with a list of its writes. */
  private final class Index implements KeyIndex {
    final List<Consumer<KeyIndex>> writes = new ArrayList<>();
    boolean isCorrupt;

    private final UUID formation;
    private final KeyIndex rows;

    Index(UUID formation) {
      this.formation = formation;
      this.rows = new MemoryStorage().openKeyIndex("log", formation).orElseThrow();
    }

    Index copy(UUID newFormation) {
      Index copy = new Index(newFormation);
      writes.forEach(copy::write);
      copy.isCorrupt = isCorrupt;
      return copy;
    }

    private KeyIndex rows() {
      if (isCorrupt) {
        throw new StorageException("simulated corruption of the key index", null);
      }
      return rows;
    }

    void write(Consumer<KeyIndex> write) {
      write.accept(rows());
      writes.add(write);
    }

    @Override
    public long startOffset() {
      return rows().startOffset();
    }

    @Override
    public long endOffset() {
      return rows().endOffset();
    }

    @Override
    public long endChecksum() {
      return rows().endChecksum();
    }

    @Override
    public void add(List<Row> added, long endOffset, long endChecksum) {
      write(index -> index.add(added, endOffset, endChecksum));
    }

    @Override
    public long last(byte[] label, long toOffset) {
      return rows().last(label, toOffset);
    }

    @Override
    public long[] list(byte[] label, long fromOffset, long toOffset, int max) {
      return rows().list(label, fromOffset, toOffset, max);
    }

    @Override
    public boolean trim(long startOffset) {
      write(index -> index.trim(startOffset));
      world.counters.add("index.sweeps");
      return random.chance(0.5);
    }
  }
}
