package io.raftlog.rocksdb;

import io.raftlog.rocksdb.index.Batch;
import io.raftlog.rocksdb.index.Database;
import io.raftlog.rocksdb.index.Layout;
import io.raftlog.rocksdb.wal.EntryLocation;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.NavigableSet;
import java.util.concurrent.CompletableFuture;
import org.rocksdb.RocksDBException;

/**
 * Copies consecutive entries of a log to the end of the write-ahead log, so that their old files
 * can be deleted. Queued for the writer thread; the reclaimer waits for it. Immutable.
 *
 * <p>A move is one write-ahead log record, so a crash leaves all entries in their old locations or
 * all in the new ones. It writes nothing if one of them was truncated or trimmed since it was read:
 * that entry would reappear, or overwrite the entry that replaced it.
 */
final class EntryMove implements Task {
  /**
   * The maximum bytes of a move with more than one entry. Other writes have to wait behind a move.
   */
  static final int MAX_BYTES = 8 << 20;

  /** The maximum number of entries in one move. */
  static final int MAX_ENTRIES = 8192;

  private final Database database;
  private final int log;
  private final long fromIndex;
  private final List<EntryLocation> locations;
  private final List<ByteBuffer> entries;
  private final long bytes;
  private final CompletableFuture<Void> done = new CompletableFuture<>();

  /** Creates a move. {@code locations} starts with the current locations of {@code entries}. */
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

  /** Completes when the move is durable, or was dropped. */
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
   * A large move gets its own file. If it shared one with a busy log, its entries would have to be
   * moved again after that log's next trims.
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
    // These entries are in the newest file now, so they continue the run before them.
    runStarts.subSet(fromIndex, toIndex()).clear();
    runStarts.add(toIndex());
    byte[] key = Layout.metadataKey(log, Layout.KIND_RUN_STARTS);
    batch.put(database.metadata(), key, Layout.indexes(runStarts));
  }

  @Override
  public void durable() {
    done.complete(null);
  }

  @Override
  public void failed(Throwable cause) {
    done.completeExceptionally(cause);
  }
}
