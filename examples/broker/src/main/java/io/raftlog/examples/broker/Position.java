package io.raftlog.examples.broker;

import static io.raftlog.examples.broker.Refusal.Code.INVALID_ARGUMENT;
import static io.raftlog.examples.broker.Refusal.Code.NOT_FOUND;

import io.raftlog.examples.broker.proto.Batch;
import io.raftlog.examples.broker.proto.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The next offset to read in a topic, for a Read or Follow call, which has no subscription. Owned
 * by the call's thread.
 */
final class Position {
  private static final Pattern CURSOR_PART = Pattern.compile("([^:]+):([0-9]{1,18})");

  private final TopicLog topic;
  private long next;

  Position(TopicLog topic, long next) {
    this.topic = topic;
    this.next = next;
  }

  /**
   * Encodes positions as a cursor of topic ids and offsets, such as {@code topic-1:40,topic-7:0}.
   */
  static String cursor(List<Position> positions) {
    return positions.stream()
        .map(position -> position.topic().getTopicId() + ":" + position.next)
        .collect(Collectors.joining(","));
  }

  /**
   * Restores the positions of the named topics from a cursor, which may list the topics in any
   * order. {@code find} looks up a topic by name.
   */
  static List<Position> resume(List<String> names, String cursor, Function<String, TopicLog> find) {
    Map<String, Long> offsets = new HashMap<>();
    String[] parts = cursor.split(",", -1);
    for (String text : parts) {
      Matcher part = CURSOR_PART.matcher(text);
      if (parts.length != names.size() || !part.matches()) {
        throw new Refusal(
            INVALID_ARGUMENT, "a cursor or Last-Event-ID must be from a stream of the same topics");
      }
      offsets.put(part.group(1), Long.parseLong(part.group(2)));
    }
    List<Position> positions = new ArrayList<>();
    for (String name : names) {
      TopicLog topic = find.apply(name);
      Long offset = offsets.get(topic.topic().getTopicId());
      if (offset == null) {
        throw new Refusal(
            NOT_FOUND,
            "the cursor is of other topics, or this one was deleted and created again: " + name);
      }
      positions.add(new Position(topic, topic.checked(offset)));
    }
    return positions;
  }

  Topic topic() {
    return topic.topic();
  }

  long behind() {
    return topic.log().status().endOffset() - next;
  }

  CompletableFuture<?> whenPublished(Duration limit) {
    return topic.whenPublished(next, limit);
  }

  /**
   * Sends the next batch and advances this position. Returns false if there are no new messages.
   */
  boolean trySend(int maxMessages, Budget budget, Sink sink) throws InterruptedException {
    int wanted = (int) Math.min(maxMessages, behind());
    if (wanted <= 0) {
      return false;
    }
    try (Budget.Share share = budget.take(wanted)) {
      Batch.Builder batch = topic.read(next, share.messages, share);
      next += batch.getMessagesCount();
      sink.send(batch.setNextOffset(next).build());
    }
    return true;
  }

  Batch emptyBatch() {
    return topic.emptyBatch().setNextOffset(next).build();
  }
}
