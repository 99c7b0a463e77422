package io.raftlog.internal.replica.tables;

import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.shared.subscriptions.SubscriptionKind;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The formations that a restored log continues. A restore gives a log a new formation id, so an
 * offset that is stored outside the log is valid only if this view has an {@link End} for the
 * offset's formation, and the offset does not exceed that end. Only a restore changes the view,
 * before the log runs; any thread may read.
 *
 * <p>Each end is an internal subscription, so it reaches checkpoints, backups and clients. Its name
 * is {@code formation:ID} or {@code formation:ID:unchanged}, its nonce is the end offset, and its
 * generation is the log's last index at the restore. A build that does not know these names would
 * restore them without lowering them, so they need a feature level.
 */
public final class EarlierFormations {
  /** A log with more ends forgets the oldest, whose offsets then count as those of another log. */
  static final int MAX_ENDS = 100;

  /**
   * Where an earlier formation ends in this log.
   *
   * @param offset the records before this offset are the same in both formations
   * @param isUnchanged whether every restore since then has only undone trims. Any other restore
   *     may have dropped records, or made a copy of a cluster that is still running
   */
  public record End(long offset, boolean isUnchanged) {}

  private final Map<SubscriptionId, Subscribed> table;

  EarlierFormations(Map<SubscriptionId, Subscribed> table) {
    this.table = table;
  }

  /** Returns empty if the log does not continue the formation, or its restore stored no end. */
  public Optional<End> endOf(UUID formation) {
    return find(formation, true).or(() -> find(formation, false));
  }

  private Optional<End> find(UUID formation, boolean isUnchanged) {
    return Optional.ofNullable(table.get(id(formation, isUnchanged)))
        .map(mark -> new End(mark.nonce(), isUnchanged));
  }

  /**
   * Stores the end of the formation that a restore replaces.
   *
   * @param lastIndex the restored log's last index, which orders the ends by age
   */
  public void add(UUID formation, End end, long lastIndex) {
    put(formation, end, lastIndex);
    marks().stream()
        .sorted(
            Comparator.comparing((Map.Entry<SubscriptionId, Subscribed> mark) -> -indexOf(mark))
                .thenComparing(mark -> mark.getKey().toString()))
        .skip(MAX_ENDS)
        .forEach(mark -> table.remove(mark.getKey()));
  }

  /** Lowers all ends for a restore that may reuse the offsets from {@code offset} on. */
  public void lowerTo(long offset) {
    for (Map.Entry<SubscriptionId, Subscribed> mark : marks()) {
      End lowered = new End(Math.min(mark.getValue().nonce(), offset), false);
      put(mark.getKey().parsed().formation(), lowered, indexOf(mark));
    }
  }

  int count() {
    return marks().size();
  }

  private void put(UUID formation, End end, long index) {
    table.remove(id(formation, !end.isUnchanged()));
    table.put(
        id(formation, end.isUnchanged()), new Subscribed(index, end.offset(), Long.MAX_VALUE));
  }

  private List<Map.Entry<SubscriptionId, Subscribed>> marks() {
    return table.entrySet().stream().filter(each -> isEnd(each.getKey().kind())).toList();
  }

  private static boolean isEnd(SubscriptionKind kind) {
    return kind == SubscriptionKind.EARLIER_END || kind == SubscriptionKind.UNCHANGED_END;
  }

  private static long indexOf(Map.Entry<SubscriptionId, Subscribed> mark) {
    return mark.getValue().generation();
  }

  private static SubscriptionId id(UUID formation, boolean isUnchanged) {
    return new SubscriptionId(
        ProducerId.internal(
            SubscriptionKind.EARLIER_END.prefix() + formation + (isUnchanged ? ":unchanged" : "")));
  }
}
