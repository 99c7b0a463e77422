package io.raftlog.rocksdb;

import io.raftlog.spi.LogStorage;
import io.raftlog.spi.NodeStorage;
import io.raftlog.spi.StorageWrite;
import io.raftlog.spi.StoredEntry;
import io.raftlog.spi.StoredState;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/**
 * A test wrapper for one log's storage. It assigns write ids, and creates entries whose payload
 * states their index and term.
 */
public final class TestLog {
  final RecordingListener listener = new RecordingListener();
  public final LogStorage storage;
  final StoredState stored;
  private long writeId;
  private long nextIndex;

  public TestLog(NodeStorage node, String logId) {
    storage = node.openLog(logId, listener);
    stored = storage.storedState();
    nextIndex = stored.lastIndex() + 1;
  }

  /** Returns an entry with one record, at offset {@code index - 1}. */
  public static StoredEntry entry(long index, long term) {
    return new StoredEntry(index, term, index - 1, 1, text("entry " + index + " term " + term));
  }

  public static StoredEntry entry(long index, long term, byte[] bytes) {
    return new StoredEntry(index, term, index - 1, 1, ByteBuffer.wrap(bytes));
  }

  public static List<StoredEntry> entries(long from, long toInclusive, long term) {
    List<StoredEntry> entries = new ArrayList<>();
    for (long index = from; index <= toInclusive; index++) {
      entries.add(entry(index, term));
    }
    return entries;
  }

  static ByteBuffer text(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  static String text(ByteBuffer bytes) {
    byte[] array = new byte[bytes.remaining()];
    bytes.duplicate().get(array);
    return new String(array, StandardCharsets.UTF_8);
  }

  /** Submits a write without waiting for it, and returns the write's id. */
  long write(
      @Nullable ByteBuffer hardState,
      long truncateFrom,
      List<StoredEntry> entries,
      @Nullable ByteBuffer checkpoint,
      long trimBefore) {
    storage.write(
        new StorageWrite(++writeId, hardState, truncateFrom, entries, checkpoint, trimBefore));
    return writeId;
  }

  /** Returns the index after the last appended entry. Truncations are not taken into account. */
  long nextIndex() {
    return nextIndex;
  }

  long append(List<StoredEntry> entries) {
    nextIndex = entries.get(entries.size() - 1).index() + 1;
    return write(null, 0, entries, null, 0);
  }

  /** Waits until all submitted writes are durable. */
  public void awaitAll() {
    listener.awaitDurable(writeId);
  }

  public void appendAndWait(List<StoredEntry> entries) {
    listener.awaitDurable(append(entries));
  }

  public void appendAndWait(long from, long toInclusive, long term) {
    appendAndWait(entries(from, toInclusive, term));
  }

  /** Appends the entries, and waits until they are durable or {@code other} returns true. */
  public void appendAndWaitOr(List<StoredEntry> entries, BooleanSupplier other) {
    long id = append(entries);
    Awaitility.await()
        .pollInterval(Duration.ofMillis(2))
        .until(() -> listener.lastDurable() >= id || other.getAsBoolean());
  }

  void truncateAndWait(long from, List<StoredEntry> entries) {
    listener.awaitDurable(write(null, from, entries, null, 0));
  }

  void trimAndWait(long before) {
    listener.awaitDurable(write(null, 0, List.of(), null, before));
  }

  public List<String> read(long fromIndex) {
    return storage.read(fromIndex, Integer.MAX_VALUE).stream().map(TestLog::text).toList();
  }
}
