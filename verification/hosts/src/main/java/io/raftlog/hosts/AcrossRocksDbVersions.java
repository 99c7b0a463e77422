package io.raftlog.hosts;

import static io.raftlog.hosts.Checks.await;
import static io.raftlog.hosts.Checks.check;

import io.raftlog.NodeId;
import io.raftlog.rocksdb.RocksDbStorage;
import io.raftlog.spi.KeyIndex;
import io.raftlog.spi.LogStorage;
import io.raftlog.spi.StorageListener;
import io.raftlog.spi.StorageWrite;
import io.raftlog.spi.StoredEntry;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * Reads and extends a data directory that other versions of RocksDB have written. Uses the storage
 * directly, because a node would rebuild an unreadable key index and hide the failure.
 */
public final class AcrossRocksDbVersions {
  private static final Path DATA = Path.of("across-versions");

  /** Each round flushes tables, and RocksDB compacts at four tables. */
  private static final int ROUNDS = 6;

  private static final int ENTRIES = 12_000;
  private static final int ENTRY_BYTES = 100;
  private static final int BLOB_BYTES = 100_000;

  private AcrossRocksDbVersions() {}

  /** The arguments are the expected RocksDB version and the number of earlier runs. */
  public static void main(String[] args) throws Exception {
    for (int round = 0; round < ROUNDS; round++) {
      long end = ((Long.parseLong(args[1]) * ROUNDS) + round) * ENTRIES;
      try (RocksDbStorage storage = RocksDbStorage.builder(DATA).logFileBytes(1 << 20).build()) {
        storage.open("shop", new NodeId("n1"));
        Listener listener = new Listener(new CompletableFuture<>());
        LogStorage log = storage.openLog("orders", listener);
        KeyIndex keys = storage.openKeyIndex("orders", new UUID(1, 2)).orElseThrow();
        verify(log, keys, end);
        append(log, keys, end);
        listener.durable().join();
        storage.eraseRemoved().join(); // Starts a flush.
        ByteBuffer checkpoint = bytes(end + ENTRIES, BLOB_BYTES);
        awaitTables("rocksdb", "the checkpoint", rocks -> hasValue(rocks, checkpoint));
        if (round == ROUNDS - 1) {
          for (String database : List.of("rocksdb", "keys/log-orders")) {
            awaitTables(database, "a compacted table", AcrossRocksDbVersions::isCompacted);
          }
        }
      }
    }
    check(args[0].startsWith(RocksDB.rocksdbVersion().toString()), "wrong version of RocksDB");
    try (Stream<Path> files = Files.walk(DATA)) {
      check(files.anyMatch(file -> file.toString().endsWith(".blob")), "no blob was written");
    }
  }

  /** Waits until the tables on disk meet a condition, because closing cancels background work. */
  private static void awaitTables(String database, String what, Predicate<RocksDB> condition)
      throws InterruptedException {
    await(
        what + " in " + database,
        () -> {
          try (Options options = new Options();
              RocksDB rocks = RocksDB.openReadOnly(options, DATA.resolve(database).toString())) {
            return condition.test(rocks);
          } catch (RocksDBException e) {
            System.err.println("retrying, because a compaction may have deleted a file: " + e);
            return false;
          }
        });
  }

  private static boolean hasValue(RocksDB rocks, ByteBuffer value) {
    try (RocksIterator rows = rocks.newIterator()) {
      for (rows.seekToFirst(); rows.isValid(); rows.next()) {
        if (value.equals(ByteBuffer.wrap(rows.value()))) {
          return true;
        }
      }
      return false;
    }
  }

  private static boolean isCompacted(RocksDB rocks) {
    return rocks.getLiveFilesMetaData().stream().anyMatch(table -> table.level() > 0);
  }

  private static void verify(LogStorage log, KeyIndex keys, long end) {
    check(log.storedState().lastIndex() == end && keys.endOffset() == end, "data is missing");
    check(
        end == 0 || bytes(end, BLOB_BYTES).equals(log.storedState().checkpoint()),
        "the checkpoint changed");
    for (long offset = 0; offset < end; offset += 97) {
      ByteBuffer entry = log.read(log.indexOf(offset), 1).get(0);
      check(entry.equals(bytes(offset, ENTRY_BYTES)), "wrong entry at offset " + offset);
      check(keys.last(label(offset), end) == offset, "missing key at offset " + offset);
    }
  }

  private static void append(LogStorage log, KeyIndex keys, long start) {
    long end = start + ENTRIES;
    List<StoredEntry> entries = new ArrayList<>();
    List<KeyIndex.Row> rows = new ArrayList<>();
    for (long offset = start; offset < end; offset++) {
      entries.add(new StoredEntry(offset + 1, 1, offset, 1, bytes(offset, ENTRY_BYTES)));
      rows.add(new KeyIndex.Row(label(offset), offset));
    }
    log.write(new StorageWrite(1, null, 0, entries, bytes(end, BLOB_BYTES), 0));
    keys.add(rows, end, 0);
  }

  /** Returns labels that are evenly distributed, like real hashes. */
  private static byte[] label(long offset) {
    return bytes(Long.reverse(offset), KeyIndex.LABEL_BYTES).array();
  }

  private static ByteBuffer bytes(long value, int length) {
    return ByteBuffer.allocate(length).putLong(0, value);
  }

  private record Listener(CompletableFuture<Long> durable) implements StorageListener {
    @Override
    public void onDurable(long writeId) {
      durable.complete(writeId);
    }

    @Override
    public void onFailure(long writeId, Throwable cause) {
      durable.completeExceptionally(cause);
    }
  }
}
