package io.raftlog.internal.backup;

import io.raftlog.LogBackup;
import io.raftlog.internal.cluster.catalog.LogTemplate;
import io.raftlog.internal.format.entry.EntryHeader;
import io.raftlog.internal.format.entry.EntryKind;
import io.raftlog.internal.format.entry.TrimState;
import io.raftlog.internal.replica.log.Checkpoint;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.replica.log.Mark;
import io.raftlog.internal.replica.log.SparseIndex;
import io.raftlog.internal.replica.tables.EarlierFormations;
import io.raftlog.internal.shared.subscriptions.SubscriptionKind;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An export that is computed from a checkpoint and the entries around it, as a backup folder stores
 * them. It needs no temporary file. Owned by one thread.
 */
public final class AssembledLog {
  /**
   * A log in a backup folder.
   *
   * @param options null if they are unknown, which they never are for a log created at runtime
   * @param checkpoint a checkpoint at or before {@code capturedIndex}, which the assembly changes
   * @param capturedIndex the index whose committed offsets are safe beside the other logs
   * @param files closes the files that {@code entries} has opened, which may be used again later
   */
  public record Input(
      String name,
      String formation,
      boolean created,
      @Nullable LogTemplate options,
      Checkpoint checkpoint,
      long capturedIndex,
      LogExport.Entries entries,
      Closeable files)
      implements Closeable {
    @Override
    public void close() throws IOException {
      files.close();
    }

    /**
     * Returns the committed offset of each consumer group and replay bookmark at the captured
     * index.
     */
    public Map<String, Long> committedOffsets() throws IOException {
      try (files) {
        return advance(checkpoint, capturedIndex, entry -> {})
            .tables()
            .positions()
            .groups(
                kind -> kind.isReader() ? !kind.isInternal() : kind == SubscriptionKind.BOOKMARK)
            .positions();
      }
    }

    private LogEntry entry(long index) throws IOException {
      return entries.from(index).get(0);
    }

    /** Applies later entries to a checkpoint, whose tables and marks the result takes over. */
    private Checkpoint advance(Checkpoint from, long toIndex, Consumer<LogEntry> each)
        throws IOException {
      Checkpoint at = from;
      while (at.appliedIndex() < toIndex) {
        LogEntry entry = entry(at.appliedIndex() + 1).checkBody();
        EntryHeader header = entry.header();
        at.tables().feed(entry, subject -> {});
        at.marks().add(header);
        each.accept(entry);
        long logTimeNanos = Math.max(at.logTimeNanos(), header.logTimeNanos());
        at =
            new Checkpoint(
                header.index(),
                header.endOffset(),
                header.timestamp(),
                logTimeNanos,
                null,
                at.tables(),
                at.marks(),
                at.timeSteps());
      }
      return at;
    }
  }

  final Input input;
  private final BackupHeader header;
  private final TrimState trim;

  /** Every trim entry after this index is replaced by {@link #trim}. */
  private final long cutIndex;

  /** Computed only by the first pass, because the folder's files have their own checksums. */
  private byte @Nullable [] checksum;

  private AssembledLog(Input input, Checkpoint end, long cutIndex) throws IOException {
    this.input = input;
    this.trim = end.tables().trim();
    this.cutIndex = cutIndex;
    // Leave out the entries that were trimmed after the stored checkpoint.
    SparseIndex marks = end.marks();
    Mark base = marks.floor(Mark::endOffset, trim.startOffset());
    if (base.endOffset() > marks.base().endOffset() && marks.unmeasuredIndex() == 0) {
      marks.trimTo(base, input.entry(base.index()).term());
    }
    header = new BackupHeader(input.name(), end.appliedIndex(), end.appliedIndex(), end.encode());
  }

  /** Ends the log at an index, with the committed offsets that {@link EarlierOffsets} allows. */
  public static AssembledLog endingAt(Input input, long cutIndex) throws IOException {
    try (input) {
      Checkpoint captured = input.advance(input.checkpoint(), input.capturedIndex(), entry -> {});
      EarlierOffsets offsets = new EarlierOffsets(captured.tables());
      Checkpoint end = input.advance(captured, cutIndex, offsets::add);
      offsets.rewind(end.tables());
      return new AssembledLog(input, end, cutIndex);
    }
  }

  /**
   * Ends the log at {@code lastIndex} with its committed offsets there, but with the start offset
   * of the captured index and the stored retention of {@code cutIndex}.
   *
   * <p>If a database stores offsets of the log, the checkpoint records that they stay valid. Other
   * logs avoid that record's feature level. The checksum covers the record, so a member that was
   * restored without it gets another origin, and cannot join.
   */
  public static AssembledLog untrimmed(Input input, long cutIndex, long lastIndex)
      throws IOException {
    try (input) {
      Checkpoint at = input.advance(input.checkpoint(), input.capturedIndex(), entry -> {});
      long startOffset = at.tables().trim().startOffset();
      at = input.advance(at, cutIndex, entry -> {});
      TrimState then = at.tables().trim().startingAt(0);
      at = input.advance(at, lastIndex, entry -> {});
      at.tables().setTrim(new TrimState(startOffset, then.revision(), then.retention()));
      if (at.tables().positions().hasExternalOffsets()) {
        EarlierFormations.End end = new EarlierFormations.End(at.endOffset(), true);
        at.tables().addEarlierFormation(UUID.fromString(input.formation()), end, lastIndex);
      }
      return new AssembledLog(input, at, cutIndex);
    }
  }

  Manifest.Log listing(LogBackup contents) {
    return new Manifest.Log(input.name(), contents.checksum(), input.created(), input.options());
  }

  LogBackup read(String activity, ExportReader.Pass pass) throws IOException {
    BackupScan scan = new BackupScan(activity, "(backup folder)", header);
    BackupWriter digest = new BackupWriter(OutputStream.nullOutputStream());
    digest.writeHeader(header);
    try (input) {
      return pass.run(
          new ExportReader() {
            @Override
            public BackupScan scan() {
              return scan;
            }

            @Override
            public LogEntry readEntry() throws IOException {
              LogEntry stored = input.entry(scan.nextIndex());
              LogEntry entry =
                  stored.index() > cutIndex && stored.header().kind() == EntryKind.TRIM
                      ? EarlierOffsets.withTrim(stored, trim)
                      : EarlierOffsets.limitTrim(stored, trim.startOffset());
              scan.add(entry);
              if (checksum == null) {
                digest.writeBlock(entry.bytes());
              }
              return entry;
            }

            @Override
            public LogBackup finish() throws IOException {
              checksum = checksum == null ? digest.writeChecksum() : checksum;
              return scan.summary(checksum);
            }
          });
    }
  }
}
