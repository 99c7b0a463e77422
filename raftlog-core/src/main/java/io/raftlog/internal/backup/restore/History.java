package io.raftlog.internal.backup.restore;

import io.raftlog.internal.backup.folder.BackupFolder;
import io.raftlog.internal.backup.folder.Chain;
import io.raftlog.internal.backup.folder.FolderFiles;
import io.raftlog.internal.backup.folder.Point;
import io.raftlog.internal.format.entry.EntryHeader;
import io.raftlog.internal.replica.log.Mark;
import io.raftlog.internal.replica.log.SparseIndex;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One history of a log, in which each offset occurs once. A log gets another history when a restore
 * drops records, or when it is deleted and created again. A history consists of one chain, and of
 * the earlier chains that this chain continues.
 *
 * @param spans the history's entries, oldest first. There may be gaps between the spans
 * @param point the point at which the history ends, or null if its points have been pruned
 * @param chains all chains of the log, oldest first
 */
record History(List<Span> spans, @Nullable Point point, List<Span> chains) {
  /**
   * Selects a history.
   *
   * @param at null for the newest history, the name of a point, or only a point's sequence number,
   *     which still works when the point has been pruned
   */
  static History of(BackupFolder folder, Point newest, String log, @Nullable String at)
      throws IOException {
    List<Span> chains = new ArrayList<>();
    for (Chain chain : FolderPoints.chainsOf(folder, log)) {
      Span span = Span.of(folder, chain, newest);
      if (span != null && chain.sequence() <= newest.file().sequence()) {
        chains.add(span);
      }
    }
    boolean isNumber = at != null && at.matches("[0-9]{12}");
    long sequence = at != null && isNumber ? Long.parseLong(at) : Long.MAX_VALUE;
    Point point = at == null ? newest : isNumber ? null : FolderPoints.named(folder, at);
    Point.Log end = point == null ? null : point.log(log).orElse(null);
    Span head;
    if (end != null) {
      Span whole = Span.of(folder, folder.chain(end.chain()), newest);
      head = whole == null ? null : whole.upTo(end.cutIndex());
    } else if (at != null && !isNumber) {
      throw FolderPoints.unavailable(folder, log, at);
    } else {
      head =
          chains.stream()
              .filter(span -> span.chain().sequence() <= sequence)
              .reduce((a, b) -> b)
              .orElse(null);
      point = head == null || head.points() == null ? null : head.points().last();
    }
    if (head == null) {
      throw new IOException(
          "%s has no log %s%s; check the name"
              .formatted(folder.root(), log, at == null ? "" : " at point " + at));
    }
    return new History(extendBackwards(head, chains), point, chains);
  }

  private static List<Span> extendBackwards(Span head, List<Span> chains) throws IOException {
    List<Span> spans = new ArrayList<>(List.of(head));
    Set<String> formations = new HashSet<>(Set.of(head.chain().formation()));
    for (int i = chains.size() - 1; i >= 0; i--) {
      Span earlier = chains.get(i);
      Span oldest = spans.get(0);
      if (earlier.chain().sequence() < oldest.chain().sequence()
          && (formations.contains(earlier.chain().formation()) || continues(oldest, earlier))) {
        formations.add(earlier.chain().formation());
        if (earlier.first() < oldest.first()) {
          spans.add(0, earlier.upTo(oldest.first() - 1));
        }
      }
    }
    return spans;
  }

  /** Whether a chain belongs to a log that was restored from an earlier chain. */
  private static boolean continues(Span restored, Span earlier) throws IOException {
    EntryHeader first =
        earlier.contains(restored.first()) ? restored.header(restored.first()) : null;
    if (first != null && earlier.has(first)) {
      return true;
    }
    // If all restored entries were trimmed, only the checkpoint describes the last of them.
    EntryHeader before = earlier.header(restored.first() - 1);
    if (before == null || restored.points() == null) {
      return false;
    }
    Chain chain = restored.chain();
    try {
      String checkpoint = restored.points().first().log(chain).orElseThrow().checkpoint();
      SparseIndex marks = chain.checkpoint(checkpoint).marks();
      Mark base = marks.base();
      return base.index() == before.index()
          && base.endOffset() == before.endOffset()
          && base.logTimeNanos() == before.logTimeNanos()
          && marks.baseTerm() == before.term();
    } catch (FolderFiles.CorruptException | NoSuchFileException e) {
      return false;
    }
  }

  /** The span at which the history ends. */
  Span head() {
    return spans.get(spans.size() - 1);
  }

  /** Whether the history has an entry, and thus all earlier entries of that entry's chain. */
  boolean has(@Nullable EntryHeader entry) throws IOException {
    for (Span span : spans) {
      if (entry != null && span.contains(entry.index())) {
        return span.has(entry);
      }
    }
    return false;
  }

  /** Returns the value of {@code at} that selects the history which ends with a whole chain. */
  static String selector(Span span) {
    return span.points() != null
        ? span.points().last().file().name()
        : String.format(Locale.ROOT, "%012d", span.chain().sequence());
  }
}
