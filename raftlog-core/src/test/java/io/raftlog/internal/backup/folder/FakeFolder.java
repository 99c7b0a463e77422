package io.raftlog.internal.backup.folder;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.internal.format.entry.EntryDraft;
import io.raftlog.internal.format.entry.EntryHeader;
import io.raftlog.internal.format.entry.EntryKind;
import io.raftlog.internal.format.entry.EntryLayout;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.format.entry.RecordBodies;
import io.raftlog.internal.replica.log.Checkpoint;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.replica.log.Mark;
import io.raftlog.internal.replica.log.SparseIndex;
import io.raftlog.internal.replica.log.TimeSteps;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Writes a backup folder with one log, entry by entry, under a clock that the test sets. */
public final class FakeFolder {
  public static final String LOG = "orders";

  public final BackupFolder folder;
  private final List<LogEntry> entries = new ArrayList<>();
  private String formation = UUID.randomUUID().toString();
  private long firstSequence = 1;
  private long term = 1;
  private long base;
  private long minute;
  private long logMinutes;
  private @Nullable Point newest;

  /** The log in the newest point, or null if the next point begins a chain. */
  private Point.@Nullable Log copied;

  public FakeFolder(Path root) {
    folder = new BackupFolder(root);
    noOp();
  }

  /** Returns the time at a number of minutes after the start of the test. */
  public static Instant minute(long minute) {
    return Instant.ofEpochMilli(FakeCluster.START_MILLIS).plusSeconds(60 * minute);
  }

  /** Lets time pass until the clock shows a minute. */
  public FakeFolder at(long minute) {
    logMinutes += minute - this.minute;
    return setClock(minute);
  }

  /** Sets the wall clock, while no time passes. */
  public FakeFolder setClock(long minute) {
    this.minute = minute;
    return this;
  }

  public FakeFolder noOp() {
    return add(EntryKind.NO_OP, ByteBuffer.allocate(EntryLayout.HEADER_BYTES));
  }

  public FakeFolder append(String text) {
    EntryDraft draft = new EntryDraft(0);
    int unused = draft.append(ProducerId.of("p"), 0, 0, RecordBodies.copyOf(text.getBytes(UTF_8)));
    return add(EntryKind.RECORDS, draft.finish());
  }

  private FakeFolder add(EntryKind kind, ByteBuffer body) {
    EntryHeader header =
        new EntryHeader(
            kind,
            body.limit(),
            kind == EntryKind.RECORDS ? 1 : 0,
            entries.size() + 1,
            term,
            entries.isEmpty() ? 0 : header(entries.size()).endOffset(),
            minute(minute).toEpochMilli(),
            TimeUnit.MINUTES.toNanos(logMinutes));
    entries.add(LogEntry.seal(header, body));
    return this;
  }

  private EntryHeader header(long index) {
    return entries.get((int) index - 1).header();
  }

  /** Restores the log with the entries after {@code base} up to {@code last}. */
  public FakeFolder restore(long base, int last) {
    entries.subList(last, entries.size()).clear();
    formation = UUID.randomUUID().toString();
    term++;
    return trim(base).noOp();
  }

  /** Lets another cluster write the following points. */
  public FakeFolder takeOver() {
    firstSequence = sequence();
    return restore(base, entries.size());
  }

  /** Deletes the entries up to an index, so that the next point begins a chain. */
  public FakeFolder trim(long base) {
    this.base = base;
    copied = null;
    return this;
  }

  /** Adds a point, and returns its name. */
  public String point() throws IOException {
    Chain chain = copy();
    EntryHeader last = header(entries.size());
    String checkpoint =
        copied != null ? copied.checkpoint() : chain.addCheckpoint(checkpoint(), base, 0);
    copied =
        new Point.Log(
            LOG,
            formation,
            chain.name(),
            false,
            null,
            checkpoint,
            base + 1,
            last.index(),
            last.index(),
            last.term(),
            last.timestamp(),
            last.endOffset());
    long millis = minute(minute).toEpochMilli();
    Point.File file =
        folder.newPoint(newest == null ? null : newest.file(), sequence(), millis + 5, "n1");
    newest =
        new Point(file, "shop", "", firstSequence, "", millis + 1, 0, List.of(copied), List.of());
    newest.write();
    return file.name();
  }

  /** Records that an idle run has found nothing to add. */
  public void confirm() throws IOException {
    newest = newest.with(folder.confirm(newest.file(), minute(minute).toEpochMilli(), "n1"));
  }

  /** Leaves what a run leaves when it is killed while it writes a part. */
  public void killRun() throws IOException {
    List<Chain.File> parts = copy().parts();
    truncate(parts.get(parts.size() - 1));
  }

  /** Leaves the incomplete part of a merge of the whole chain. */
  public Chain.File killMerge() throws IOException {
    List<Chain.File> before = chain().parts();
    addPart(chain(), base + 1);
    Chain.File merged =
        chain().parts().stream().filter(part -> !before.contains(part)).findAny().orElseThrow();
    truncate(merged);
    return merged;
  }

  /** Deletes the points before the newest, as pruning does for a log whose records are kept. */
  public void prunePoints() throws IOException {
    for (BackupFolder.Hour hour : folder.hours()) {
      hour.deleteBefore(newest.file().sequence());
    }
  }

  /** Merges the parts, as the pruning of the next day does. */
  public void merge() throws IOException {
    Point tomorrow =
        new Point(
            newest.file(), "shop", "", 1, "", 0, FolderRun.DAY_MILLIS, newest.logs(), List.of());
    new Pruning(folder, tomorrow, () -> false).merge();
  }

  public Chain chain() {
    return folder.chain(copied != null ? copied.chain() : LOG + "_" + formation + "_" + sequence());
  }

  private long sequence() {
    return newest == null ? 1 : newest.file().sequence() + 1;
  }

  private Chain copy() throws IOException {
    Chain chain = chain();
    FolderFiles.createDirectory(chain.path());
    addPart(chain, (copied == null ? base : copied.cutIndex()) + 1);
    return chain;
  }

  private void addPart(Chain chain, long first) throws IOException {
    if (first <= entries.size()) {
      chain.addPart(first, entries.size(), 0, index -> List.of(entries.get((int) index - 1)));
    }
  }

  private ByteBuffer checkpoint() {
    if (base == 0) {
      return Checkpoint.empty().encode();
    }
    EntryHeader last = header(base);
    SparseIndex marks = new SparseIndex();
    marks.trimTo(new Mark(base, last.endOffset(), 0, last.logTimeNanos()), last.term());
    return new Checkpoint(
            base, last.endOffset(), 0, 0, null, Checkpoint.empty().tables(), marks, TimeSteps.NONE)
        .encode();
  }

  public static void truncate(Chain.File file) throws IOException {
    Files.write(file.path(), Arrays.copyOf(Files.readAllBytes(file.path()), 20));
  }
}
