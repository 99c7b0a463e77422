package io.raftlog.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.AppendResult;
import io.raftlog.Consistency;
import io.raftlog.Header;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.Producer;
import io.raftlog.RaftLog;
import io.raftlog.StartAt;
import io.raftlog.SubscribeOptions;
import io.raftlog.Subscription;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Moves a subscription's failed records to another log, each exactly once. Owned by the listener's
 * thread, for one tenure.
 *
 * <p>No append is atomic across two logs, so a letter takes five steps:
 *
 * <ol>
 *   <li>Commit the source up to the record.
 *   <li>Claim the hold, a subscription of the target. It marks a letter as unsettled, and keeps the
 *       target's retention from trimming it.
 *   <li>Append the letter, with the record's offset in a header.
 *   <li>Commit the source past the record.
 *   <li>Remove the hold.
 * </ol>
 *
 * <p>The next owner fences the producer. If it finds a hold, and the last letter is the record at
 * the source's position, the previous owner ended after step 3. The next owner then takes steps 4
 * and 5.
 */
final class DeadLetters implements AutoCloseable {
  private static final int MAX_EXCEPTION_CHARS = 1_000;

  private final RaftLog target;
  private final ListenerMethod listener;
  private final Tenure tenure;
  private final String name;
  private final @Nullable Subscription leftoverHold;
  private final Producer producer;
  private final long unsettledOffset;

  /**
   * Takes over from the previous owner. Claim the source afterwards: only then does its position
   * include all settled letters.
   */
  DeadLetters(RaftLog target, ListenerMethod listener, Tenure tenure)
      throws Tenure.Ended, InterruptedException {
    this.target = target;
    this.listener = listener;
    this.tenure = tenure;
    name = writerName(listener.log(), listener.subscription());
    // Before the registration: a later owner's hold then fences this one, and is never removed
    // here.
    leftoverHold = isHeld() ? claimHold() : null;
    producer = tenure.await(target.producer(name));
    unsettledOffset = producer.lastOffset() >= 0 && isHeld() ? sourceOffsetOfLastLetter() : -1;
  }

  static String writerName(String log, String subscription) {
    return "dead-letters/" + log + "/" + subscription;
  }

  private boolean isHeld() throws Tenure.Ended, InterruptedException {
    tenure.await(target.endOffset(Consistency.LINEARIZABLE));
    return target.subscriptions().stream().anyMatch(status -> status.name().equals(name));
  }

  private Subscription claimHold() throws Tenure.Ended, InterruptedException {
    return tenure.await(target.subscription(name, StartAt.latest(), SubscribeOptions.DEFAULT));
  }

  private long sourceOffsetOfLastLetter() throws Tenure.Ended, InterruptedException {
    try {
      LogRecord letter = tenure.await(target.read(producer.lastOffset(), 1)).records().get(0);
      return DeadLetterHeaders.read(letter, DeadLetterHeaders.OFFSET)
          .map(Long::parseLong)
          .orElse(-1L);
    } catch (OffsetTrimmedException e) {
      return -1; // The letter is older than the hold, so it was settled.
    }
  }

  /** Finishes the previous owner's last letter. */
  void settle(Subscription source) throws Tenure.Ended, InterruptedException {
    if (source.position() == unsettledOffset) {
      tenure.await(source.commit(unsettledOffset + 1));
    }
    if (leftoverHold != null) {
      tenure.await(leftoverHold.remove());
    }
  }

  void move(Subscription source, LogRecord record, Throwable failure)
      throws Tenure.Ended, InterruptedException {
    tenure.await(source.commit(record.offset()));
    try (Subscription hold = claimHold()) {
      tenure.await(append(record, failure));
      tenure.await(source.commit(record.offset() + 1));
      tenure.await(hold.remove());
    }
  }

  private CompletableFuture<AppendResult> append(LogRecord record, Throwable failure) {
    Message copy = Message.of(record.payloadBytes());
    ByteBuffer key = record.key();
    if (key != null) {
      copy = copy.withKey(Payloads.copy(key));
    }
    for (Header header : record.headers()) {
      copy = copy.withHeader(header.name(), Payloads.copy(header.value()));
    }
    try {
      return producer.append(withSource(copy, record, failure));
    } catch (IllegalArgumentException e) {
      // The record has no room for more headers, so an empty record after it has them.
      return producer.appendMessages(
          List.of(copy, withSource(Message.of(new byte[0]), record, failure)));
    }
  }

  private Message withSource(Message message, LogRecord record, Throwable failure) {
    String exception = failure.toString();
    return message
        .withHeader(DeadLetterHeaders.LOG, listener.log().getBytes(UTF_8))
        .withHeader(DeadLetterHeaders.SUBSCRIPTION, listener.subscription().getBytes(UTF_8))
        .withHeader(DeadLetterHeaders.OFFSET, Long.toString(record.offset()).getBytes(UTF_8))
        .withHeader(
            DeadLetterHeaders.EXCEPTION,
            exception
                .substring(0, Math.min(exception.length(), MAX_EXCEPTION_CHARS))
                .getBytes(UTF_8));
  }

  @Override
  public void close() {
    producer.close();
  }
}
