package io.raftlog.internal.replica.trim;

import io.raftlog.Retention;
import io.raftlog.internal.replica.log.Mark;
import io.raftlog.internal.replica.log.SparseIndex;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;

/**
 * The retentions that apply to a log, and the offset at which they let it start. A record stays
 * while any of the retentions keeps it, unless it exceeds the stored maximum size. Immutable.
 *
 * <p>The retentions are evaluated one by one. Merged field by field, an age and a maximum size
 * would keep everything.
 *
 * @param retentions not empty; the stored retention comes first
 * @param maxBytes the maximum size of the stored retention
 */
public record RetentionRules(List<Retention> retentions, long maxBytes) {
  /** How long a queue keeps its records if they may have request ids. */
  static final long REQUEST_ID_NANOS = Duration.ofMinutes(10).toNanos();

  static final RetentionRules KEEP_ALL =
      new RetentionRules(List.of(Retention.FOREVER), Long.MAX_VALUE);

  /**
   * What a log's readers still need.
   *
   * @param position the lowest committed offset of all subscriptions
   * @param queuePosition the first offset that a queue must keep even without a subscription
   */
  record Needs(long position, long queuePosition) {
    static final Needs NONE = new Needs(Long.MAX_VALUE, Long.MAX_VALUE);
  }

  /** Whether a retention keeps records only for their readers, like {@link Retention#NEEDED}. */
  public static boolean isQueue(Retention retention) {
    return retention.age().isZero() && retention.minBytes() == 0;
  }

  /** Whether a retention keeps every record that fits into its maximum size. */
  public static boolean isAgeless(Retention retention) {
    return retention.minBytes() == Long.MAX_VALUE
        || retention.age().equals(Retention.FOREVER.age());
  }

  /** Whether a retention can delete records, as opposed to keeping them forever. */
  static boolean canTrim(Retention retention) {
    return !isAgeless(retention) || retention.hasMaxBytes();
  }

  /** Whether these rules can delete records. */
  public boolean canTrim() {
    return maxBytes < Long.MAX_VALUE || retentions.stream().allMatch(RetentionRules::canTrim);
  }

  /** Whether a retention has a lower age or minimum size than another retention. */
  static boolean isShorter(Retention retention, Retention other) {
    return !isAgeless(retention)
        && (retention.age().compareTo(other.age()) < 0 || retention.minBytes() < other.minBytes());
  }

  /**
   * Returns a retention that keeps whatever either retention keeps, up to the maximum size of
   * {@code current}. If {@code wanted} keeps as much as fits into a smaller size, that size becomes
   * a minimum, so that two limits never add up to no limit.
   */
  public static Retention lengthened(Retention current, Retention wanted) {
    Retention bounded =
        isAgeless(wanted) && wanted.maxBytes() < current.maxBytes()
            ? Retention.ofMinBytes(wanted.maxBytes()).withHeldBytes(0)
            : wanted;
    return longest(current, bounded, current.maxBytes());
  }

  private static Retention longest(Retention one, Retention other, long maxBytes) {
    if (isAgeless(one)) {
      return new Retention(one.age(), fit(one.minBytes(), maxBytes), one.heldBytes(), maxBytes);
    }
    return new Retention(
        one.age().compareTo(other.age()) < 0 ? other.age() : one.age(),
        fit(Math.max(one.minBytes(), other.minBytes()), maxBytes),
        Math.max(one.heldBytes(), other.heldBytes()),
        maxBytes);
  }

  private static long fit(long minBytes, long maxBytes) {
    return minBytes == Long.MAX_VALUE ? minBytes : Math.min(minBytes, maxBytes);
  }

  /**
   * Describes the rules as one retention, for display. Without a stored maximum size, the result
   * has the maximum size of the longest retention.
   */
  Retention summary() {
    Retention summary = retentions.get(0);
    for (Retention other : retentions.subList(1, retentions.size())) {
      Retention longer = isShorter(summary, other) ? other : summary;
      summary = longest(summary, other, maxBytes < Long.MAX_VALUE ? maxBytes : longer.maxBytes());
    }
    return summary;
  }

  /** The ages, in nanoseconds, at which records can become due. */
  LongStream ages(boolean hasRequestIds) {
    return retentions.stream()
        .filter(retention -> !isAgeless(retention))
        .mapToLong(each -> hasRequestIds && isQueue(each) ? REQUEST_ID_NANOS : each.age().toNanos())
        .filter(age -> age > 0);
  }

  /** The first offset that the rules keep. */
  long startOffset(SparseIndex marks, long logTime, Needs needs) {
    long kept = Long.MAX_VALUE;
    for (Retention retention : retentions) {
      long position =
          isQueue(retention) ? Math.min(needs.position(), needs.queuePosition()) : needs.position();
      kept = Math.min(kept, startOffset(retention, marks, logTime, position));
    }
    return Math.max(kept, marks.within(maxBytes).endOffset());
  }

  /**
   * The first offset that one retention keeps, given the lowest committed offset of all durable
   * subscriptions.
   */
  static long startOffset(Retention retention, SparseIndex marks, long logTime, long position) {
    Mark unneeded = expired(retention, marks, logTime);
    long held = Math.max(position, bytesBefore(marks, unneeded, retention.heldBytes()).endOffset());
    long kept = Math.min(unneeded.endOffset(), held);
    return Math.max(kept, marks.within(retention.maxBytes()).endOffset());
  }

  /** The offset before which no age and no minimum size retains a record. */
  long expiredOffset(SparseIndex marks, long logTime) {
    return retentions.stream()
        .mapToLong(retention -> expired(retention, marks, logTime).endOffset())
        .min()
        .orElseThrow();
  }

  private static Mark expired(Retention retention, SparseIndex marks, long logTime) {
    Mark byAge = marks.floor(Mark::logTimeNanos, logTime - retention.age().toNanos());
    Mark byBytes = bytesBefore(marks, marks.last(), retention.minBytes());
    return byAge.index() < byBytes.index() ? byAge : byBytes;
  }

  private static Mark bytesBefore(SparseIndex marks, Mark end, long bytes) {
    return marks.floor(mark -> mark.bytes() - end.bytes(), -bytes);
  }
}
