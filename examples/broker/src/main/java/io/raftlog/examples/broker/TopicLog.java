package io.raftlog.examples.broker;

import static io.raftlog.examples.broker.Refusal.Code.OUT_OF_RANGE;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlog.Consistency;
import io.raftlog.LogRecord;
import io.raftlog.LogStatus;
import io.raftlog.RaftLog;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.examples.broker.proto.Batch;
import io.raftlog.examples.broker.proto.Command;
import io.raftlog.examples.broker.proto.Message;
import io.raftlog.examples.broker.proto.Start;
import io.raftlog.examples.broker.proto.Topic;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A topic and the log that stores its messages. */
record TopicLog(Topic topic, RaftLog log) {
  /**
   * Returns the linearizable end offset, which covers every publish that any node has acknowledged.
   */
  long confirmedEnd() {
    return Store.result(log.endOffset(Consistency.LINEARIZABLE));
  }

  /**
   * Returns the oldest retained offset for {@code EARLIEST}, and the end offset for {@code LATEST}.
   */
  long offsetOf(Start start) {
    Limits.start(start);
    long end = confirmedEnd();
    return start == Start.EARLIEST ? log.status().startOffset() : end;
  }

  /**
   * Returns {@code offset} if it is retained or equals the end offset. Otherwise throws {@link
   * Refusal}.
   */
  long checked(long offset) {
    long end = confirmedEnd();
    long start = log.status().startOffset();
    if (offset < start || offset > end) {
      throw new Refusal(
          OUT_OF_RANGE,
          "offset must be from "
              + start
              + " to "
              + end
              + ", is "
              + offset
              + ", in topic "
              + topic.getTopic()
              + (offset >= 0 && offset < start ? "; the retention has deleted it" : ""));
    }
    return offset;
  }

  /** Returns a future that completes when a message exists at the offset or the limit elapses. */
  CompletableFuture<?> whenPublished(long offset, Duration limit) {
    return log.read(offset, ReadOptions.DEFAULT.withMaxRecords(1).withWaitFor(limit));
  }

  /**
   * Reads up to {@code count} messages. Stops early at the end of the topic, or when the memory
   * reserved by {@code share} is used up.
   */
  Batch.Builder read(long offset, int count, Budget.Share share) {
    Batch.Builder batch = emptyBatch();
    boolean hasMore = true;
    while (hasMore && batch.getMessagesCount() < count) {
      int done = batch.getMessagesCount();
      ReadResult read = Store.result(log.read(offset + done, count - done));
      read.records().stream()
          .map(TopicLog::message)
          .takeWhile(share::tryAdd)
          .forEach(batch::addMessages);
      hasMore =
          offset + batch.getMessagesCount() == read.nextOffset()
              && read.nextOffset() < read.endOffset();
    }
    share.shrink();
    return batch;
  }

  private static Message message(LogRecord record) {
    try {
      return Message.newBuilder()
          .mergeFrom(record.payloadBytes())
          .setOffset(record.offset())
          .setTimestamp(record.timestamp())
          .build();
    } catch (InvalidProtocolBufferException e) {
      throw new UncheckedIOException(e);
    }
  }

  Batch.Builder emptyBatch() {
    return Batch.newBuilder().setTopic(topic.getTopic()).setTopicId(topic.getTopicId());
  }

  /**
   * Returns a command builder with the topic's id and this node's start and end offsets, which the
   * catalog cannot look up itself.
   */
  Command.Builder command() {
    LogStatus status = log.status();
    return Command.newBuilder()
        .setTopicId(topic.getTopicId())
        .setStartOffset(status.startOffset())
        .setEndOffset(status.endOffset());
  }
}
