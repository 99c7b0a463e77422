package io.raftlog.examples.broker;

import static io.raftlog.examples.broker.Refusal.Code.INVALID_ARGUMENT;

import io.raftlog.examples.broker.proto.Batch;
import io.raftlog.examples.broker.proto.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Where a reader without a subscription is in a topic. Owned by the call's thread. */
final class Position {
  private static final Pattern CURSOR_PART = Pattern.compile("([^:]+):([0-9]{1,18})");

  private final TopicLog topic;
  private long next;

  Position(TopicLog topic, long next) {
    this.topic = topic;
    this.next = next;
  }

  /** Returns a text such as {@code topic-1:40,topic-7:0}. */
  static String cursor(List<Position> positions) {
    return positions.stream()
        .map(position -> position.topic().getTopicId() + ":" + position.next)
        .collect(Collectors.joining(","));
  }

  /** Reads a cursor. The function finds a topic by its name and id. */
  static List<Position> resume(
      List<String> names, String cursor, BiFunction<String, String, TopicLog> find) {
    String[] parts = cursor.split(",", -1);
    List<Position> positions = new ArrayList<>();
    for (String name : names) {
      Matcher part =
          CURSOR_PART.matcher(parts.length == names.size() ? parts[positions.size()] : "");
      if (!part.matches()) {
        throw new Refusal(
            INVALID_ARGUMENT, "a cursor or Last-Event-ID must be from a stream of the same topics");
      }
      TopicLog topic = find.apply(name, part.group(1));
      positions.add(new Position(topic, topic.checked(Long.parseLong(part.group(2)))));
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

  /** Moves past the next messages and sends them. Returns false if there are none. */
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
