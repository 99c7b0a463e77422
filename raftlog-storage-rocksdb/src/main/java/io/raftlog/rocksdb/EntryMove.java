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
 * Writes consecutive entries of a log again, so that their old files can be deleted. Queued for the
 * writer thread; the reclaimer waits for it. Immutable.
 *
 * <p>A move is one record, so a crash leaves all entries in their old places or all in the new
 * ones. It writes nothing if one of them was truncated or trimmed since it was read: that entry
 * would come back, or replace its successor.
 */
final class EntryMove implements Task {
  /** The most bytes of one move, unless it has one entry. Writes of the logs wait behind a move. */
  static final int MAX_BYTES = 8 << 20;

  /** The most entries of one move. */
  static final int MAX_ENTRIES = 8192;

  private final Database database;
  private final int log;
  private final long fromIndex;
  private final List<EntryLocation> places;
  private final List<ByteBuffer> entries;
  private final long bytes;
  private final CompletableFuture<Void> done = new CompletableFuture<>();

  /** Creates the move of {@code entries}, which were read from the first of {@code places}. */
  EntryMove(
      Database database,
      int log,
      long fromIndex,
      List<EntryLocation> places,
      List<ByteBuffer> entries) {
    this.database = database;
    this.log = log;
    this.fromIndex = fromIndex;
    this.places = places.subList(0, entries.size());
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

  /** Among the entries of a busy log, these would have to be moved again after its next trims. */
  @Override
  public boolean needsOwnFile() {
    return bytes >= OWN_FILE_BYTES || entries.size() == MAX_ENTRIES;
  }

  @Override
  public void addTo(Batch batch) throws RocksDBException {
    NavigableSet<Long> runStarts;
    try (UsedFiles used = new UsedFiles(database, log)) {
      if (!used.places(fromIndex, toIndex(), Long.MAX_VALUE).equals(places)) {
        return;
      }
      runStarts = used.laterRunStarts();
    } catch (RocksDBException e) {
      done.completeExceptionally(e); // nothing was added, so the storage goes on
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
