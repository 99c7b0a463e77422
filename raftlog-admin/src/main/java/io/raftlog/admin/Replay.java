package io.raftlog.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.AppendResult;
import io.raftlog.Consistency;
import io.raftlog.CorruptedLogException;
import io.raftlog.DeadLetter;
import io.raftlog.Header;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.RaftLog;
import io.raftlog.Redeliveries;
import io.raftlog.StartAt;
import io.raftlog.SubscribeOptions;
import io.raftlog.Subscription;
import io.raftlog.SubscriptionFencedException;
import io.raftlog.SubscriptionStatus;
import io.raftlog.admin.internal.NodeView;
import io.raftlog.admin.internal.Protocol;
import io.raftlog.admin.internal.ReplayPlan;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Copies the dead letters of one consumer group back to their source log, each exactly once. Owned
 * by a request's thread.
 *
 * <p>The dead-letter log is replayed in windows of consecutive offsets. No write is atomic across
 * two logs, so the progress is stored in two subscriptions of the dead-letter log. The cursor, also
 * called the bookmark, holds the offset at which the current window begins, and a second
 * subscription holds the offset at which it ends. Replaying a window takes five steps:
 *
 * <ol>
 *   <li>Claim the subscription for the window's end. If an earlier attempt has left that
 *       subscription behind, keep its offset.
 *   <li>Claim the cursor, where the window begins.
 *   <li>Append the window's dead letters, with a producer id derived from its first offset.
 *   <li>Commit the cursor at the window's end.
 *   <li>Remove the subscription for the window's end.
 * </ol>
 *
 * <p>All attempts at a window, even concurrent ones, append the same records with the same sequence
 * numbers, so the log deduplicates them.
 */
final class Replay {
  /** Which consumer groups receive the replayed copies. */
  enum Audience {
    FAILED_GROUP,
    ALL_GROUPS
  }

  /**
   * The number of offsets in a window. One request must append all its records within its timeout.
   */
  private static final int WINDOW = 100;

  private static final List<String> ADDED_HEADERS =
      List.of(
          DeadLetter.LOG,
          DeadLetter.SUBSCRIPTION,
          DeadLetter.OFFSET,
          DeadLetter.EXCEPTION,
          DeadLetter.ROOT_CAUSE,
          DeadLetter.INSTANCE);

  private static final List<String> REPLAY_HEADERS =
      List.of(DeadLetter.REPLAY_OFFSET, DeadLetter.REPLAY_LOG, DeadLetter.REPLAY_SUBSCRIPTION);

  private final Audience audience;
  private final RaftLog deadLetterLog;
  private final RaftLog log;
  private final AdminRequest request;
  private final Source source;
  private final String cursorName;
  private final String endName;
  private final SingleReplays singles;

  /**
   * The exclusive offset in the dead-letter log at which the replay stops. A record that fails
   * again becomes a dead letter beyond this offset, so the replay always ends.
   */
  private final long until;

  private record Source(String log, String subscription) {
    static Optional<Source> of(LogRecord letter) {
      return DeadLetter.header(letter, DeadLetter.LOG)
          .flatMap(
              log ->
                  DeadLetter.header(letter, DeadLetter.SUBSCRIPTION)
                      .map(name -> new Source(log, name)));
    }
  }

  /**
   * A dead-letter record ({@code content}), and the record whose headers name its source ({@code
   * description}). They are the same record unless the dead letter was too large to carry those
   * headers, in which case the next record carries them.
   */
  private record Letter(LogRecord content, LogRecord description) {}

  Replay(RaftLog deadLetterLog, RaftLog log, Audience audience, AdminRequest request) {
    if (deadLetterLog.id().equals(log.id())) {
      throw new IllegalArgumentException(
          "log %s cannot be its own dead-letter log; specify the log that holds the dead letters"
              .formatted(log.id()));
    }
    this.audience = audience;
    this.deadLetterLog = deadLetterLog;
    this.log = log;
    this.request = request;
    source = new Source(log.id(), request.required("name"));
    cursorName = Protocol.replayCursor(source.log(), source.subscription());
    endName = "replay-end/" + source.log() + "/" + source.subscription();
    until = request.offset("until");
    singles = new SingleReplays(deadLetterLog, source.log(), source.subscription(), request);
  }

  /** Lists one page of the pending dead letters, and changes nothing. */
  ReplayPlan plan(@Nullable Redeliveries seeks) throws IOException {
    long from = Math.max(position(), request.number("from", 0, Long.MAX_VALUE).orElse(0L));
    long to = Math.min(until, from + Protocol.MAX_RECORDS);
    Reader reader = new Reader(from, to, singles.done());
    long logEnd = request.await(log.endOffset(Consistency.LINEARIZABLE));
    List<ReplayPlan.Pending> pending = new ArrayList<>();
    long strays = 0;
    long straysEnd = 0;
    for (Letter letter = reader.next(); letter != null; letter = reader.next()) {
      boolean isStray = isStray(letter, logEnd);
      pending.add(
          new ReplayPlan.Pending(
              letter.content().offset(),
              origin(letter),
              isStray || seeks == null ? 0 : seeks.count(letter.description()),
              !isStray && seeks != null && seeks.isPossible(letter.description())));
      if (isStray) {
        strays++;
        straysEnd = letter.description().offset() + 1;
      }
    }
    return new ReplayPlan(
        new NodeView.Replayed(pending.size(), 0, Math.max(from, to), strays, straysEnd), pending);
  }

  /**
   * Identifies a dead letter's source record. The result includes a hash of the content, because a
   * restored or recreated log reuses offsets.
   */
  private String origin(Letter letter) {
    LogRecord content = letter.content();
    return "%s/%s/%x"
        .formatted(
            originalOffset(letter).orElse("unknown-" + content.offset()),
            UUID.nameUUIDFromBytes(content.payloadBytes()),
            Objects.hashCode(content.key()));
  }

  /**
   * Returns the source-log offset of the record that failed first. If the dead letter comes from a
   * replayed copy that failed again, this is the offset of the original, not of the copy.
   */
  private Optional<String> originalOffset(Letter letter) {
    LogRecord content = letter.content();
    // Use the replay headers only if they name this log and group. A handler may have forwarded
    // them from a copy that was replayed to another log, or for another group.
    boolean isOwnCopy =
        DeadLetter.header(content, DeadLetter.REPLAY_LOG).stream().allMatch(source.log()::equals)
            && DeadLetter.header(content, DeadLetter.REPLAY_SUBSCRIPTION).stream()
                .allMatch(source.subscription()::equals);
    return DeadLetter.header(content, DeadLetter.REPLAY_OFFSET)
        .filter(offset -> isOwnCopy)
        .or(() -> DeadLetter.header(letter.description(), DeadLetter.OFFSET));
  }

  /**
   * Whether a dead letter is a stray, which means that the source log has a different record, or
   * none, at the dead letter's source offset. This happens when a log is deleted and created again.
   * Comparing formation ids would not work, because a restore from a backup also changes the id.
   */
  private boolean isStray(Letter letter, long logEnd) throws IOException {
    Optional<Long> offset =
        DeadLetter.header(letter.description(), DeadLetter.OFFSET)
            .filter(text -> text.matches("[0-9]{1,18}"))
            .map(Long::valueOf);
    if (offset.isEmpty()) {
      return false;
    }
    try {
      return offset.get() >= logEnd
          || request.await(log.read(offset.get(), 1)).records().stream()
              .noneMatch(record -> record.payload().equals(letter.content().payload()));
    } catch (OffsetTrimmedException | CorruptedLogException e) {
      return false;
    }
  }

  /**
   * Replays the next window of dead letters or, if {@code isSkip} is true, moves the cursor to
   * {@link #until} without replaying. If an earlier attempt has begun a window that extends beyond
   * {@code until}, a skip replays that whole window instead.
   */
  NodeView.Replayed step(boolean isSkip) throws IOException {
    long position = position();
    if (position >= until && positionOf(endName).isEmpty()) {
      return new NodeView.Replayed(0, 0, position);
    }
    StartAt wanted = StartAt.offset(isSkip ? until : Math.min(until, position + WINDOW));
    try (Subscription end =
            request.await(deadLetterLog.subscription(endName, wanted, SubscribeOptions.DEFAULT));
        Subscription cursor = request.await(deadLetterLog.subscription(cursorName))) {
      NodeView.Replayed done =
          isSkip && end.position() <= until
              ? new NodeView.Replayed(0, 0, Math.max(position, end.position()))
              : append(
                  Math.max(cursor.position(), deadLetterLog.status().startOffset()),
                  end.position());
      request.awaitChange(cursor.commit(end.position()));
      singles.removeBefore(end.position());
      request.awaitChange(end.remove());
      return done;
    } catch (SubscriptionFencedException e) {
      throw takenOver(e);
    }
  }

  /** Replays only the dead letter just before {@link #until}; see {@link SingleReplays}. */
  NodeView.Replayed one() throws IOException {
    long offset = until - 1;
    Letter letter = position() > offset ? null : new Reader(offset, until, singles.done()).next();
    if (letter == null) {
      return new NodeView.Replayed(0, 0, until);
    }
    try (Subscription reservation = singles.begin(offset)) {
      if (reservation.position() == offset) {
        request.await(deadLetterLog.endOffset(Consistency.LINEARIZABLE));
        if (positionOf(endName).isPresent() || position() > offset) {
          request.awaitChange(reservation.remove());
          throw new IllegalStateException(
              "another replay of these dead letters is running or was interrupted; finish it by replaying without --offset");
        }
        request.awaitChange(reservation.commit(until));
      }
      AppendResult result = request.awaitChange(appendSingle(letter));
      singles.finish(offset, reservation);
      return new NodeView.Replayed(
          1, result.outcome() == AppendResult.Outcome.DUPLICATE ? 1 : 0, until);
    } catch (SubscriptionFencedException e) {
      throw takenOver(e);
    }
  }

  private static IllegalStateException takenOver(@Nullable Throwable cause) {
    return new IllegalStateException(
        "a concurrent replay of these dead letters has taken over; it is safe to retry", cause);
  }

  private long position() throws IOException {
    if (until > request.await(deadLetterLog.endOffset(Consistency.LINEARIZABLE))) {
      throw new IllegalArgumentException("until is beyond the end of log " + deadLetterLog.id());
    }
    return Math.max(positionOf(cursorName).orElse(0L), deadLetterLog.status().startOffset());
  }

  private Optional<Long> positionOf(String name) {
    return deadLetterLog.subscriptions().stream()
        .filter(status -> status.name().equals(name))
        .map(SubscriptionStatus::position)
        .findAny();
  }

  private String producer(String from, Audience receivers) {
    // The formation id distinguishes the dead-letter log from a deleted log of the same name.
    String window =
        deadLetterLog.status().formationId().orElseThrow()
            + "/"
            + deadLetterLog.id()
            + "/"
            + from
            + "/"
            + cursorName;
    // The producer id of a copy for one group includes a hash of that group's name, by which other
    // groups recognize and skip the copy; see DeadLetter.isReplayForOtherGroup.
    String group =
        receivers == Audience.ALL_GROUPS
            ? ""
            : "for-" + UUID.nameUUIDFromBytes(source.subscription().getBytes(UTF_8)) + "-";
    return "raftlog-replay-" + group + UUID.nameUUIDFromBytes(window.getBytes(UTF_8));
  }

  private NodeView.Replayed append(long from, long to) throws IOException {
    request.await(deadLetterLog.endOffset(Consistency.LINEARIZABLE));
    Set<Long> reserved = singles.fence(from, to);
    request.await(deadLetterLog.endOffset(Consistency.LINEARIZABLE));
    Reader reader = new Reader(from, to, singles.done());
    if (positionOf(cursorName).orElse(0L) > from) {
      throw takenOver(null); // The other replay may have removed marks of this window.
    }
    String producer = producer(Long.toString(from), audience);
    long sequence = 0;
    long count = 0;
    long duplicates = 0;
    for (Letter letter = reader.next(); letter != null; letter = reader.next()) {
      AppendResult result =
          request.awaitChange(
              reserved.contains(letter.content().offset())
                  ? appendSingle(letter)
                  : appendCopy(producer, sequence++, letter, audience));
      count++;
      if (result.outcome() == AppendResult.Outcome.DUPLICATE) {
        duplicates++;
      }
    }
    return new NodeView.Replayed(count, duplicates, Math.max(from, to));
  }

  private CompletableFuture<AppendResult> appendSingle(Letter letter) {
    String producer = producer("@" + letter.content().offset(), Audience.FAILED_GROUP);
    return appendCopy(producer, 0, letter, Audience.FAILED_GROUP);
  }

  /**
   * Appends a copy of a dead letter to the source log. A copy for one group gets as many of the
   * replay headers as fit within the log's limits.
   */
  private CompletableFuture<AppendResult> appendCopy(
      String producer, long sequence, Letter letter, Audience receivers) {
    List<Map.Entry<String, String>> headers = new ArrayList<>();
    if (receivers == Audience.FAILED_GROUP) {
      originalOffset(letter)
          .ifPresent(offset -> headers.add(Map.entry(DeadLetter.REPLAY_OFFSET, offset)));
      headers.add(Map.entry(DeadLetter.REPLAY_LOG, source.log()));
      headers.add(Map.entry(DeadLetter.REPLAY_SUBSCRIPTION, source.subscription()));
    }
    Message original =
        original(letter.content(), letter.description().offset() == letter.content().offset());
    while (!headers.isEmpty()) {
      try {
        Message copy = original;
        for (Map.Entry<String, String> header : headers) {
          copy = copy.withHeader(header.getKey(), header.getValue().getBytes(UTF_8));
        }
        return log.append(producer, sequence, copy);
      } catch (IllegalArgumentException tooLarge) {
        headers.remove(headers.size() - 1);
      }
    }
    return log.append(producer, sequence, original);
  }

  /** Reads the group's dead letters in a range of offsets, whose end is exclusive. */
  private final class Reader {
    private final Deque<LogRecord> page = new ArrayDeque<>();
    private final long to;
    private final Set<Long> excluded;
    private long nextOffset;

    Reader(long from, long to, Set<Long> excluded) {
      this.excluded = excluded;
      this.nextOffset = from;
      this.to = to;
    }

    @Nullable Letter next() throws IOException {
      for (LogRecord record = peek(); record != null && record.offset() < to; record = peek()) {
        page.removeFirst();
        // Skip records that have only the dead-letter headers. Such a record may carry the headers
        // of a large dead letter that was trimmed or is in the previous window, and an empty dead
        // letter cannot be told apart from it.
        if (isOnlyHeaders(record) || excluded.contains(record.offset())) {
          continue;
        }
        LogRecord following = peek();
        LogRecord described =
            following != null && describes(following, record) ? following : record;
        if (Source.of(described).equals(Optional.of(source))) {
          return new Letter(record, described);
        }
      }
      return null;
    }

    /**
     * Returns the next record without consuming it, or null. Reads past the end of the range,
     * because the record that follows may hold the headers of the range's last dead letter.
     */
    private @Nullable LogRecord peek() throws IOException {
      while (page.isEmpty()
          && nextOffset <= to
          && nextOffset < deadLetterLog.status().endOffset()) {
        var result = request.await(deadLetterLog.read(nextOffset, WINDOW));
        page.addAll(result.records());
        nextOffset = result.nextOffset();
      }
      return page.peekFirst();
    }
  }

  private static boolean isOnlyHeaders(LogRecord record) {
    return !record.payload().hasRemaining()
        && record.key() == null
        && record.headers().stream().allMatch(header -> ADDED_HEADERS.contains(header.name()));
  }

  /**
   * Whether {@code following} holds the source headers of the dead letter {@code copy}. The copy
   * may itself have such headers from an earlier dead-letter log, but those name another source.
   */
  private static boolean describes(LogRecord following, LogRecord copy) {
    return isOnlyHeaders(following)
        && following.offset() == copy.offset() + 1
        && following.producerId().equals(copy.producerId())
        && !Source.of(following).equals(Source.of(copy));
  }

  private static Message original(LogRecord letter, boolean hasAddedHeaders) {
    List<Header> headers = new ArrayList<>(letter.headers());
    headers.removeIf(header -> REPLAY_HEADERS.contains(header.name()));
    if (hasAddedHeaders) {
      for (String name : ADDED_HEADERS) {
        int last = headers.stream().map(Header::name).toList().lastIndexOf(name);
        if (last >= 0) {
          headers.remove(last);
        }
      }
    }
    Message message = Message.of(letter.payloadBytes());
    ByteBuffer key = letter.key();
    if (key != null) {
      message = message.withKey(bytesOf(key));
    }
    for (Header header : headers) {
      message = message.withHeader(header.name(), bytesOf(header.value()));
    }
    return message;
  }

  private static byte[] bytesOf(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(bytes);
    return bytes;
  }
}
