package io.raftlog.rocksdb;

import io.raftlog.rocksdb.internal.index.Batch;
import io.raftlog.rocksdb.internal.index.Database;
import io.raftlog.rocksdb.internal.index.Layout;
import io.raftlog.rocksdb.internal.wal.EntryLocation;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.NavigableSet;
import java.util.concurrent.CompletableFuture;
import org.rocksdb.RocksDBException;

/**
 * A task that copies consecutive entries of a log to the end of the write-ahead log, so that their
 * old files can be deleted. This is called a move. The writer thread runs the task, and the {@link
 * SpaceReclaimer} waits for it. Immutable.
 *
 * <p>A move is one write-ahead log record, so a crash leaves all entries in their old locations or
 * all in the new ones. The move writes nothing if any of its entries was truncated or trimmed after
 * it was read, because that entry would reappear, or overwrite the entry that replaced it.
 */
final class EntryMove implements Task {
  /**
   * The maximum size of a move, in bytes, unless it consists of a single entry. The size is limited
   * because other writes have to wait behind a move.
   */
  static final int MAX_BYTES = 8 << 20;

  /**
   * The maximum number of entries in one move, because the writer must also index each entry. Even
   * with the smallest entries, such a move fills a file of several MiB.
   */
  static final int MAX_ENTRIES = 32_768;

  private final Database database;
  private final int log;
  private final long fromIndex;
  private final List<EntryLocation> locations;
  private final List<ByteBuffer> entries;
  private final long bytes;
  private final CompletableFuture<Void> done = new CompletableFuture<>();

  /**
   * Creates a move. {@code locations} holds the current location of each of the {@code entries}, in
   * the same order; any further locations are ignored.
   */
  EntryMove(
      Database database,
      int log,
      long fromIndex,
      List<EntryLocation> locations,
      List<ByteBuffer> entries) {
    this.database = database;
    this.log = log;
    this.fromIndex = fromIndex;
    this.locations = locations.subList(0, entries.size());
    this.entries = entries;
    this.bytes = entries.stream().mapToLong(ByteBuffer::remaining).sum();
  }

  /**
   * Returns a future that completes when the move is durable, or was skipped because its entries
   * have changed.
   */
  CompletableFuture<Void> done() {
    return done;
  }

  /** The index after the last entry. */
  long toIndex() {
    return fromIndex + entries.size();
  }

  @Override
  public Object owner() {
    return this;
  }

  @Override
  public long bytes() {
    return bytes;
  }

  @Override
  public boolean readsBeforeItWrites() {
    return true;
  }

  /**
   * Returns true for a large move. If the moved entries shared a file with a busy log, that log's
   * next trims would leave the file mostly unused, and the entries would have to be moved again.
   */
  @Override
  public boolean needsOwnFile() {
    return bytes >= OWN_FILE_BYTES || entries.size() == MAX_ENTRIES;
  }

  @Override
  public void addTo(Batch batch) throws RocksDBException {
    NavigableSet<Long> runStarts;
    try (UsedFiles used = new UsedFiles(database, log)) {
      if (!used.locations(fromIndex, toIndex(), Long.MAX_VALUE).equals(locations)) {
        return;
      }
      runStarts = used.laterRunStarts();
    } catch (RocksDBException e) {
      done.completeExceptionally(e); // the batch is unchanged, so only this move fails
      return;
    }
    for (int i = 0; i < entries.size(); i++) {
      batch.putEntry(database.entries(), log, fromIndex + i, entries.get(i));
    }
    // A run is an index range in which the file number never decreases (see UsedFiles). The moved
    // entries are now in the newest file, so they extend the preceding run, and a new run starts
    // after them.
    runStarts.subSet(fromIndex, toIndex()).clear();
    runStarts.add(toIndex());
    byte[] key = Layout.metadataKey(log, Layout.KIND_RUN_STARTS);
    batch.put(database.metadata(), key, Layout.indexes(runStarts));
  }

  @Override
  public void durable() {
    database.locationCache().invalidate(log, fromIndex, toIndex());
    done.complete(null);
  }

  @Override
  public void failed(Throwable cause) {
    done.completeExceptionally(cause);
  }
}
