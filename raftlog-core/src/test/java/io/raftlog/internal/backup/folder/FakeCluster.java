package io.raftlog.internal.backup.folder;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.NodeId;
import io.raftlog.internal.backup.FolderMemory;
import io.raftlog.internal.backup.LogCut;
import io.raftlog.internal.backup.RunningBackup;
import io.raftlog.internal.format.entry.EntryDraft;
import io.raftlog.internal.format.entry.EntryHeader;
import io.raftlog.internal.format.entry.EntryKind;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.format.entry.RecordBodies;
import io.raftlog.internal.replica.log.Checkpoint;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.replica.log.Mark;
import io.raftlog.internal.replica.log.SparseIndex;
import io.raftlog.internal.replica.log.TimeSteps;
import io.raftlog.memory.MemoryStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/** A cluster without nodes, in virtual time. Each entry of its logs has one record. */
final class FakeCluster {
  static final long START_MILLIS = 1_800_000_000_000L;

  /** A log with the entries after {@code base} up to {@code last}. */
  static final class Log {
    String formation = UUID.randomUUID().toString();
    long term = 1;
    long base;
    long last = 1;
  }

  final Map<String, Log> logs = new TreeMap<>();
  String name = "shop";
  String catalog = UUID.randomUUID().toString();
  long nanos;
  boolean hasData = true;
  boolean isReady = true;

  /** Runs whenever a backup reads an entry. */
  Runnable onRead = () -> {};

  private final Map<String, FolderMemory> memories = new TreeMap<>();

  /** How far the wall clock is ahead. */
  long skewMillis;

  Log log(String id) {
    return logs.computeIfAbsent(id, same -> new Log());
  }

  void pass(Duration time) {
    nanos += time.toNanos();
  }

  static LogEntry entry(long index, long term) {
    EntryDraft draft = new EntryDraft(0);
    byte[] text = ("record " + index).getBytes(UTF_8);
    int unused = draft.append(ProducerId.of("p"), 0, index, RecordBodies.copyOf(text));
    ByteBuffer body = draft.finish();
    return LogEntry.seal(
        new EntryHeader(EntryKind.RECORDS, body.limit(), 1, index, term, index - 1, index, 0),
        body);
  }

  /** Asserts that the folder has every file that a restore from a point needs. */
  static void assertRestorable(BackupFolder folder, Point point) throws IOException {
    for (Point.Log log : point.logs()) {
      Chain chain = folder.chain(log.chain());
      assertThat(chain.checkpoint(log.checkpoint()).marks().base().index())
          .isEqualTo(log.firstIndex() - 1);
      try (Chain.Reader reader = chain.reader()) {
        for (long index = log.firstIndex(); index <= log.cutIndex(); index++) {
          assertThat(reader.read(index).bytes()).isEqualTo(entry(index, log.cutTerm()).bytes());
        }
      }
    }
  }

  /** Replaces the cluster by another of the same name, on empty disks. */
  void replace() {
    catalog = UUID.randomUUID().toString();
    logs.values().forEach(log -> log.formation = UUID.randomUUID().toString());
    forgetFolders();
  }

  /** Replaces the cluster by a restored copy, whose formation ids repeat their origin. */
  void restore() {
    replace();
    for (Log log : logs.values()) {
      long origin = UUID.randomUUID().getMostSignificantBits();
      log.formation = new UUID(origin, origin).toString();
    }
  }

  /** Has the effect of replacing each member's disk in turn. */
  void forgetFolders() {
    memories.clear();
  }

  static MemoryStorage openStorage() {
    MemoryStorage storage = new MemoryStorage();
    storage.open("shop", new NodeId("n1"));
    return storage;
  }

  /** Adds a point after {@code newest}, without the checks and the merge of a run on request. */
  static FolderRun.Result add(
      BackupFolder folder, RunningBackup.Member member, Optional<Point> newest) throws IOException {
    try (RunMarker marker = new RunMarker(folder, member, Duration.ofSeconds(30))) {
      return FolderRun.add(
          new Ownership(folder, member), newest.orElse(null), Set.of(), false, marker);
    }
  }

  RunningBackup.Member member(String id) {
    return new RunningBackup.Member() {
      @Override
      public String id() {
        return id;
      }

      @Override
      public String clusterId() {
        return name;
      }

      @Override
      public boolean isReady() {
        return isReady;
      }

      @Override
      public boolean hasData() {
        return hasData;
      }

      @Override
      public String firstVoter() {
        return "n0";
      }

      @Override
      public FolderMemory folders() {
        return memories.computeIfAbsent(id, same -> new FolderMemory(openStorage()));
      }

      @Override
      public long nowNanos() {
        return nanos;
      }

      @Override
      public long nowMillis() {
        return START_MILLIS + nanos / 1_000_000 + skewMillis;
      }

      @Override
      public String catalogFormation() {
        return catalog;
      }

      @Override
      public List<UUID> formations() {
        return logs.values().stream().map(log -> UUID.fromString(log.formation)).toList();
      }

      @Override
      public void catchUp() {}

      @Override
      public List<RunningBackup.Source> running() {
        return List.of();
      }

      @Override
      public List<String> stored() {
        return List.copyOf(logs.keySet());
      }

      @Override
      public LogCut cutStored(String logId) {
        return cut(logId, logs.get(logId));
      }
    };
  }

  private LogCut cut(String id, Log log) {
    SparseIndex marks = new SparseIndex();
    if (log.base > 0) {
      marks.trimTo(new Mark(log.base, log.base, 0, 0), log.term);
    }
    ByteBuffer checkpoint =
        new Checkpoint(
                log.base, log.base, 0, 0, null, Checkpoint.empty().tables(), marks, TimeSteps.NONE)
            .encode();
    return new LogCut(
        id,
        log.formation,
        false,
        null,
        checkpoint,
        log.last,
        log.last,
        log.last,
        checkpoint,
        index -> {
          onRead.run();
          assertThat(index).isBetween(log.base + 1, log.last);
          return List.of(entry(index, log.term));
        },
        index -> {});
  }
}
