package io.raftlog.admin.internal.advice;

import io.raftlog.SubscriptionStatus;
import io.raftlog.admin.internal.protocol.MovePreview;
import io.raftlog.admin.internal.protocol.NodeView;
import io.raftlog.admin.internal.protocol.Problem;
import io.raftlog.admin.internal.protocol.ProblemException;
import io.raftlog.admin.internal.protocol.Words;
import io.raftlog.internal.shared.RewindAdvice;

/**
 * The ways to move a consumer group to an offset, with their previews for the command line and the
 * console.
 */
public enum Move {
  REWIND,
  SEEK;

  /**
   * Describes the move of a group to an offset. Throws if the group or the offset does not exist.
   *
   * @param interpretation a sentence, with its leading separator, that says how the operator's
   *     input was understood; may be empty
   */
  public MovePreview preview(NodeView.Log log, String group, long to, String interpretation) {
    long from =
        log.subscriptions().stream()
            .filter(each -> each.name().equals(group))
            .mapToLong(SubscriptionStatus::position)
            .findAny()
            .orElseThrow(() -> ProblemException.ofUnknownGroup(log.log(), group));
    long end = log.endOffset();
    if (to > end) {
      throw ProblemException.ofOffsetBeyondEnd(log.log(), to, end);
    }
    if (to < log.startOffset()) {
      throw new ProblemException(
          Problem.Kind.REFUSED,
          "cannot %s: offset %s is trimmed; log %s begins at %s"
              .formatted(Words.of(this), to, log.log(), log.startOffset()));
    }
    String subject = Words.subscription(log.log(), group);
    String consequence =
        switch (this) {
          case REWIND -> describeRewind(subject, to, end);
          case SEEK -> describeSeek(subject, from, to, end);
        };
    String advice = to < end ? ". " + RewindAdvice.SKIPS_APPLIED : "";
    return new MovePreview(consequence + interpretation + advice, to);
  }

  private static String describeRewind(String subject, long to, long end) {
    return "this rewinds %s to offset %s, so up to %s may be redelivered. A slice that is further behind keeps its offset"
        .formatted(subject, to, Words.count(end - to, "record"));
  }

  /** Describes the seek of a group whose lowest committed offset is {@code from}. */
  private static String describeSeek(String subject, long from, long to, long end) {
    String text =
        "this moves %s, with all its slices, from offset %s to %s".formatted(subject, from, to);
    if (to != from) {
      text +=
          (to > from ? ". It never handles %s" : ". The log redelivers %s")
              .formatted(Words.count(Math.abs(to - from), "record"));
    }
    if (Math.max(from, to) < end) {
      text +=
          ". Any slice that is further ahead is rewound too, so up to %s may be redelivered"
              .formatted(Words.count(end - to, "record"));
    }
    if (from < to && to < end) {
      text += ". To redeliver records without skipping any, use `subscriptions rewind`";
    }
    return text;
  }
}
