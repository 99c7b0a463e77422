package io.raftlog.internal.consumer.deadletters;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.AppendResult;
import io.raftlog.Consistency;
import io.raftlog.DeadLetter;
import io.raftlog.Header;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.Producer;
import io.raftlog.RaftLog;
import io.raftlog.StartAt;
import io.raftlog.SubscribeOptions;
import io.raftlog.Subscription;
import io.raftlog.internal.consumer.call.ApplicationFrame;
import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.format.entry.EntryLayout;
import io.raftlog.internal.format.entry.RecordBodies;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.shared.Buffers;
import io.raftlog.internal.shared.Causes;
import io.raftlog.internal.shared.ProducerInternals;
import io.raftlog.internal.shared.RecordOrigin;
import io.raftlog.internal.shared.RedactedException;
import io.raftlog.internal.shared.deadletters.DeadLetterFrame;
import io.raftlog.internal.shared.deadletters.DeadLetterGuard;
import io.raftlog.internal.shared.deadletters.DeadLetterSource;
import io.raftlog.internal.support.Futures;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Moves a slice's failed records to the dead-letter log (the target), each exactly once. Calls must
 * not overlap, but may come from any thread.
 *
 * <p>No append is atomic across two logs, so moving a record takes five steps:
 *
 * <ol>
 *   <li>Commit the source up to the record.
 *   <li>Claim the retention hold, which is a durable subscription on the target. The hold marks the
 *       move as unfinished, and keeps retention from trimming the dead-letter record.
 *   <li>Append the dead-letter record, with the source offset in a header.
 *   <li>Commit the source past the record.
 *   <li>Remove the hold.
 * </ol>
 *
 * <p>The next owner fences the producer. If it finds a hold, and the last dead-letter record is a
 * copy of the record at the source's committed offset, the previous owner stopped after step 3. The
 * next owner then performs steps 4 and 5.
 */
public final class DeadLetters {
  private static final int MAX_EXCEPTION_CHARS = 1_000;

  /** The header in which a dead-letter record keeps the request id of a state machine command. */
  private static final String SOURCE_REQUEST = "raftlog-source-request";

  /** Commits an offset in the source log. */
  public interface Source {
    CompletableFuture<?> commit(long position);
  }

  private final ConsumeCall call;
  private final String targetId;
  private final String name;
  private volatile @Nullable Subscription leftoverHold;
  private volatile @Nullable Producer producer;
  private volatile long unfinishedMoveOffset = -1;

  public DeadLetters(ConsumeCall call, SubscriptionId slice, String targetId) {
    this.call = call;
    this.targetId = targetId;
    this.name = writerName(call.logId(), call.group(), slice.sliceIndex(), slice.sliceCount());
  }

  private static String writerName(String logId, SubscriptionId group, int slice, int slices) {
    return new DeadLetterSource(logId, group.toString()).writer(slice, slices);
  }

  /**
   * Rejects a call of {@code consume} with a reserved group name or an unusable dead-letter log.
   */
  public static void check(ConsumeCall call) {
    DeadLetterSource.checkGroupName(call.group().toString());
    call.options()
        .deadLetters()
        .ifPresent(target -> check(call.logId(), call.group(), call.options().slices(), target));
  }

  private static void check(String logId, SubscriptionId group, int slices, String targetId) {
    if (targetId.equals(logId)) {
      throw new IllegalArgumentException(
          "log %s cannot store its own dead letters, because they would be redelivered; choose another dead-letter log"
              .formatted(logId));
    }
    int excess =
        writerName(logId, group, slices - 1, slices).getBytes(UTF_8).length
            - EntryLayout.MAX_PRODUCER_ID_BYTES;
    if (excess > 0) {
      throw new IllegalArgumentException(
          "the group's name is %s bytes too long to be used with a dead-letter log; shorten it"
              .formatted(excess));
    }
  }

  /**
   * Returns the dead-letter log. It is looked up each time, because it may have been deleted and
   * created again.
   */
  private CompletableFuture<RaftLog> target() {
    return call.ports()
        .log(targetId)
        .map(CompletableFuture::completedFuture)
        .orElseGet(
            () ->
                CompletableFuture.failedFuture(
                    new IllegalStateException(
                        "the dead-letter log %s does not exist on this instance"
                            .formatted(targetId))));
  }

  /**
   * Fences the previous owner's writes to the dead-letter log, and finds out whether that owner
   * left a move unfinished. The caller must claim the source slice afterwards, because only then
   * does the slice's committed offset reflect all finished moves.
   */
  public CompletableFuture<Void> takeOver() {
    return target().thenCompose(this::takeOver);
  }

  private CompletableFuture<Void> takeOver(RaftLog target) {
    // Claim the retention hold before registering the producer. A newer owner's claim then fences
    // ours, so we cannot remove its hold.
    return isHeld(target)
        .thenCompose(
            held ->
                held
                    ? claimHold(target).thenAccept(hold -> leftoverHold = hold)
                    : CompletableFuture.<Void>completedFuture(null))
        .thenCompose(claimed -> target.producer(name))
        .thenCompose(
            registered -> {
              producer = registered;
              // A slice writes one dead letter at a time, which full buffers must not delay.
              if (registered instanceof ProducerInternals internals) {
                internals.exemptFromBudget();
              }
              long last = registered.lastOffset();
              return last < 0
                  ? noOffset()
                  : isHeld(target)
                      .thenCompose(held -> held ? sourceOffsetOf(target, last) : noOffset());
            })
        .thenAccept(offset -> unfinishedMoveOffset = offset);
  }

  private static CompletableFuture<Long> noOffset() {
    return CompletableFuture.completedFuture(-1L);
  }

  private CompletableFuture<Boolean> isHeld(RaftLog target) {
    return target
        .endOffset(Consistency.LINEARIZABLE)
        .thenApply(
            end -> target.subscriptions().stream().anyMatch(status -> status.name().equals(name)));
  }

  private CompletableFuture<Subscription> claimHold(RaftLog target) {
    return target.subscription(name, StartAt.latest(), SubscribeOptions.DEFAULT);
  }

  /**
   * Returns the offset that a dead-letter record had in the source log, or -1 if the dead-letter
   * record was trimmed. A trimmed record must precede the retention hold, so it does not belong to
   * the unfinished move.
   */
  private static CompletableFuture<Long> sourceOffsetOf(RaftLog target, long deadLetterOffset) {
    return target
        .read(deadLetterOffset, 1)
        .thenApply(
            result ->
                DeadLetter.header(result.records().get(0), DeadLetter.OFFSET)
                    .map(Long::valueOf)
                    .orElse(-1L))
        .exceptionallyCompose(
            thrown ->
                Futures.cause(thrown) instanceof OffsetTrimmedException
                    ? noOffset()
                    : CompletableFuture.failedFuture(thrown));
  }

  /**
   * Finishes the previous owner's last move to the dead-letter log (steps 4 and 5), and returns the
   * source's committed offset after that.
   */
  public CompletableFuture<Long> finishPreviousMove(long position, Source source) {
    Subscription hold = leftoverHold;
    long next = position == unfinishedMoveOffset ? position + 1 : position;
    CompletableFuture<?> passed = next > position ? source.commit(next) : noOffset();
    return (hold == null ? passed : passed.thenCompose(done -> hold.remove()))
        .thenApply(done -> next);
  }

  public CompletableFuture<Void> move(LogRecord record, Throwable failure, Source source) {
    return source
        .commit(record.offset())
        .thenCompose(committed -> target())
        .thenCompose(this::claimHold)
        .thenCompose(
            hold ->
                appendOrRelease(record, failure, hold)
                    .thenCompose(appended -> source.commit(record.offset() + 1))
                    .thenCompose(committed -> hold.remove())
                    .whenComplete((removed, thrown) -> hold.close()));
  }

  /**
   * Appends the dead-letter record. If the record is too large to be sent, removes the retention
   * hold, which would otherwise keep the dead-letter log from being trimmed.
   */
  private CompletableFuture<AppendResult> appendOrRelease(
      LogRecord record, Throwable failure, Subscription hold) {
    try {
      return append(record, failure);
    } catch (IllegalArgumentException tooLarge) {
      return hold.remove().thenCompose(removed -> CompletableFuture.failedFuture(tooLarge));
    }
  }

  private CompletableFuture<AppendResult> append(LogRecord record, Throwable failure) {
    Producer writer = Objects.requireNonNull(producer);
    RecordOrigin origin =
        new RecordOrigin(
            DeadLetter.originalLog(record).orElse(call.logId()), DeadLetter.originalOffset(record));
    RecordOrigin implied =
        RecordOrigin.ofEarlierReplay(
                record, new DeadLetterSource(call.logId(), call.group().toString()))
            .orElse(new RecordOrigin(call.logId(), record.offset()));
    Optional<String> guard =
        call.store().orElse(null) instanceof DeadLetterGuard.Store store
            ? store.guard().headerFor(record, call.ports().nonce())
            : Optional.empty();
    Map<String, String> headers = new LinkedHashMap<>();
    if (!origin.equals(implied)) {
      headers.put(RecordOrigin.HEADER, origin.toString());
    }
    headers.putAll(sourceHeaders(record, failure));
    headers.put(DeadLetter.ROOT_CAUSE, textOf(Causes.rootOf(failure)));
    headers.put(DeadLetter.INSTANCE, call.ports().self().value());
    guard.ifPresent(text -> headers.put(DeadLetterGuard.HEADER, text));
    ApplicationFrame.of(failure).ifPresent(frame -> headers.put(DeadLetterFrame.HEADER, frame));
    Message copy = copyOf(record);
    int freeHeaders = Message.MAX_HEADERS - copy.headers().size();
    if (headers.size() <= freeHeaders || guard.isPresent()) {
      // Without its guard, a record could be applied twice, so a failure here blocks the slice.
      return writer.append(with(copy, headers));
    }
    // The record format has no place for more headers, so an empty record describes the failure.
    return writer.appendMessages(
        List.of(
            freeHeaders > 0 ? with(copy, Map.of(RecordOrigin.HEADER, origin.toString())) : copy,
            with(Message.of(new byte[0]), sourceHeaders(record, failure))));
  }

  private static Message with(Message message, Map<String, String> headers) {
    Message result = message;
    for (Map.Entry<String, String> header : headers.entrySet()) {
      // Unlike withTextHeader, getBytes accepts a message that was cut inside a surrogate pair.
      result = result.withHeader(header.getKey(), header.getValue().getBytes(UTF_8));
    }
    return result;
  }

  private static Message copyOf(LogRecord record) {
    Message copy = Message.of(record.payloadBytes());
    ByteBuffer key = record.key();
    if (key != null) {
      copy = copy.withKey(Buffers.bytesOf(key));
    }
    for (Header header : record.headers()) {
      if (header.name().equals(RecordOrigin.HEADER)
          || header.name().equals(DeadLetterGuard.HEADER)) {
        continue; // A handler may have forwarded the header from another record.
      }
      // Rename the header: only a member may write a request id, and the dead-letter record is not
      // a command.
      boolean isRequestId = header.name().equals(RecordBodies.REQUEST_HEADER);
      copy =
          copy.withHeader(
              isRequestId ? SOURCE_REQUEST : header.name(), Buffers.bytesOf(header.value()));
    }
    return copy;
  }

  private Map<String, String> sourceHeaders(LogRecord record, Throwable failure) {
    Map<String, String> headers = new LinkedHashMap<>();
    headers.put(DeadLetter.LOG, call.logId());
    headers.put(DeadLetter.SUBSCRIPTION, call.group().toString());
    headers.put(DeadLetter.OFFSET, Long.toString(record.offset()));
    headers.put(DeadLetter.EXCEPTION, textOf(failure));
    return headers;
  }

  private static String textOf(Throwable failure) {
    // A dead letter holds the payload anyway, so it keeps the converter's full message.
    String text =
        failure.getCause() instanceof RedactedException redacted
            ? RedactedException.unwrap(redacted).toString()
            : failure.toString();
    return text.substring(0, Math.min(text.length(), MAX_EXCEPTION_CHARS));
  }

  public void close() {
    Optional.ofNullable(producer).ifPresent(ProducerInternals::closeWithoutWaiting);
    Optional.ofNullable(leftoverHold).ifPresent(Subscription::close);
  }
}
