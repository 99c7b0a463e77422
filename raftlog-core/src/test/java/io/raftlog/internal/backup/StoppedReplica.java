package io.raftlog.internal.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.EntryDraft;
import io.raftlog.internal.format.entry.EntryHeader;
import io.raftlog.internal.format.entry.EntryKind;
import io.raftlog.internal.format.entry.EntryLayout;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.format.entry.RecordBodies;
import io.raftlog.internal.raft.state.HardState;
import io.raftlog.internal.replica.log.Checkpoint;
import io.raftlog.internal.replica.log.HardStates;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.replica.log.ReplicatedTables;
import io.raftlog.internal.replica.log.ShiftedStorage;
import io.raftlog.internal.replica.log.SparseIndex;
import io.raftlog.internal.replica.log.TimeSteps;
import io.raftlog.internal.support.WriteWaiter;
import io.raftlog.memory.MemoryStorage;
import io.raftlog.spi.LogStorage;
import io.raftlog.spi.StorageWrite;
import io.raftlog.spi.StoredEntry;
import io.raftlog.spi.StoredState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;

/**
 * Builds a stopped node's copy of the log "orders" without running a node. Entry 1 has no records,
 * and each later entry has one record, so the record at offset 0 is in entry 2.
 */
final class StoppedReplica {
  static final String LOG = "orders";

  private final List<StoredEntry> entries = new ArrayList<>();
  private UUID formation = new UUID(1, 2);
  private ByteBuffer checkpoint;
  private long commitIndex;
  private long trimBefore;

  StoppedReplica() {
    int length = EntryLayout.HEADER_BYTES;
    var header = new EntryHeader(EntryKind.NO_OP, length, 0, 1, 1, 0, 0, 0);
    entries.add(LogEntry.seal(header, ByteBuffer.allocate(length)).stored());
  }

  /** Returns an entry with one record, whose sequence number is its offset. */
  static LogEntry entry(long index, long term, long offset, long timestamp, String text) {
    EntryDraft draft = new EntryDraft(0);
    int unused =
        draft.append(ProducerId.of("p"), 0, offset, RecordBodies.copyOf(text.getBytes(UTF_8)));
    ByteBuffer body = draft.finish();
    return LogEntry.seal(
        new EntryHeader(EntryKind.RECORDS, body.limit(), 1, index, term, offset, timestamp, 0),
        body);
  }

  /** Returns an entry of term 1 that has an operation instead of a record. */
  static LogEntry control(long index, long offset, ControlRun run) {
    EntryDraft draft = new EntryDraft(0);
    draft.append(run);
    ByteBuffer body = draft.finish();
    return LogEntry.seal(
        new EntryHeader(EntryKind.RECORDS, body.limit(), 0, index, 1, offset, index, 0), body);
  }

  /** Appends records, each with its entry's index as the timestamp. */
  StoppedReplica append(long term, String... texts) {
    for (String text : texts) {
      long index = entries.size() + 1L;
      append(entry(index, term, index - 2, index, text));
    }
    return this;
  }

  StoppedReplica append(LogEntry entry) {
    entries.add(entry.stored());
    return this;
  }

  StoppedReplica commit() {
    commitIndex = entries.size();
    return this;
  }

  /** Commits and checkpoints all entries so far, and trims the given number of entries. */
  StoppedReplica checkpoint(int trimmedEntries) {
    ReplicatedTables tables = Checkpoint.empty().tables();
    SparseIndex marks = new SparseIndex();
    for (StoredEntry stored : entries) {
      LogEntry entry = LogEntry.parse(stored.bytes());
      tables.feed(entry, subject -> {});
      marks.add(entry.header());
      if (entry.index() == trimmedEntries) {
        marks.trimTo(marks.last(), entry.term());
        tables.setTrim(tables.trim().startingAt(entry.header().endOffset()));
        trimBefore = entry.index() + 1;
      }
    }
    long last = entries.size();
    checkpoint =
        new Checkpoint(last, last - 1, last, 0, null, tables, marks, TimeSteps.NONE).encode();
    return commit();
  }

  StoppedReplica corrupt(int offset) {
    StoredEntry old = entries.get(offset + 1);
    entries.set(
        offset + 1, new StoredEntry(old.index(), old.term(), offset, 1, ByteBuffer.allocate(100)));
    return this;
  }

  StoppedReplica dropLastEntry() {
    entries.remove(entries.size() - 1);
    return this;
  }

  StoppedReplica withFormation(UUID id) {
    formation = id;
    return this;
  }

  /** Returns a new storage with this replica. */
  MemoryStorage storage() {
    return storage(LOG);
  }

  MemoryStorage storage(String storageId) {
    MemoryStorage storage = new MemoryStorage();
    long term = entries.get(entries.size() - 1).term();
    ByteBuffer hardState = HardStates.encode(new HardState(term, null, formation), commitIndex);
    write(storage, storageId, new StorageWrite(1, hardState, 0, entries, null, 0));
    write(storage, storageId, new StorageWrite(1, null, 0, List.of(), checkpoint, trimBefore));
    return storage.reopened();
  }

  static void write(MemoryStorage storage, String logId, StorageWrite write) {
    try (MemoryStorage opened = open(storage)) {
      opened.openLog(logId, new WriteWaiter("")).write(write);
    }
  }

  static MemoryStorage open(MemoryStorage storage) {
    MemoryStorage opened = storage.reopened();
    opened.open("shop", new NodeId("n1"));
    return opened;
  }

  static <T> T read(MemoryStorage storage, Function<LogStorage, T> reader) {
    try (MemoryStorage opened = open(storage)) {
      return reader.apply(opened.openLog(LOG, new WriteWaiter("")));
    }
  }

  static StoredState state(MemoryStorage storage) {
    return read(storage, log -> new ShiftedStorage(log).storedState());
  }

  /** Returns the stored payloads. A question mark follows each payload that is not committed. */
  static List<String> texts(MemoryStorage storage, long from, long limit) {
    return read(
        storage,
        log -> {
          List<String> texts = new ArrayList<>();
          new StoredLog(LOG, log, progress -> {})
              .forEach(
                  from,
                  limit,
                  (record, isCommitted) -> texts.add(record.text() + (isCommitted ? "" : "?")));
          return texts;
        });
  }
}
