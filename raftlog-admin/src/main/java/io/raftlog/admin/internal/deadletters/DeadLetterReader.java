package io.raftlog.admin.internal.deadletters;

import io.raftlog.DeadLetter;
import io.raftlog.LogRecord;
import io.raftlog.RaftLog;
import io.raftlog.admin.internal.node.AdminCall;
import io.raftlog.internal.shared.deadletters.DeadLetterSource;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the dead letters that match a filter in a range of offsets, whose end is exclusive. Owned
 * by a request's thread.
 */
final class DeadLetterReader {
  private static final int PAGE_RECORDS = 100;

  private final RaftLog deadLetterLog;
  private final AdminCall request;
  private final Deque<LogRecord> page = new ArrayDeque<>();
  private final long to;
  private final Predicate<StoredDeadLetter> filter;
  private long nextOffset;

  DeadLetterReader(
      RaftLog deadLetterLog,
      long from,
      long to,
      AdminCall request,
      Predicate<StoredDeadLetter> filter) {
    this.deadLetterLog = deadLetterLog;
    this.request = request;
    this.filter = filter;
    this.nextOffset = from;
    this.to = to;
  }

  @Nullable StoredDeadLetter next() throws IOException {
    StoredDeadLetter letter = nextIncludingCopies();
    while (letter != null && letter.isReplayedCopy()) {
      letter = nextIncludingCopies();
    }
    return letter;
  }

  /**
   * Like {@link #next}, but also returns the {@linkplain StoredDeadLetter#isReplayedCopy copies
   * that a replay appended} to the dead-letter log.
   */
  @Nullable StoredDeadLetter nextIncludingCopies() throws IOException {
    for (LogRecord record = peek(); record != null && record.offset() < to; record = peek()) {
      page.removeFirst();
      LogRecord following = peek();
      LogRecord described = DeadLetterSource.description(record, following);
      Optional<DeadLetterSource> source =
          DeadLetter.isReplay(record)
              ? DeadLetterSource.namedBy(record)
              : DeadLetterSource.of(record, following);
      if (source.isPresent()) {
        StoredDeadLetter letter = new StoredDeadLetter(record, described, source.get());
        if (filter.test(letter)) {
          return letter;
        }
      }
    }
    return null;
  }

  /**
   * Returns the next record without consuming it, or null. Reads past the end of the range, because
   * the record that follows may hold the headers of the range's last dead letter.
   */
  private @Nullable LogRecord peek() throws IOException {
    while (page.isEmpty() && nextOffset <= to && nextOffset < deadLetterLog.status().endOffset()) {
      var result = request.awaitRead(deadLetterLog.read(nextOffset, PAGE_RECORDS));
      page.addAll(result.records());
      nextOffset = result.nextOffset();
    }
    return page.peekFirst();
  }
}
