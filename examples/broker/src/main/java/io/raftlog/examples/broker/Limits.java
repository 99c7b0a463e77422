package io.raftlog.examples.broker;

import static io.raftlog.examples.broker.Refusal.Code.INVALID_ARGUMENT;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.examples.broker.proto.FollowRequest;
import io.raftlog.examples.broker.proto.Message;
import io.raftlog.examples.broker.proto.PullRequest;
import io.raftlog.examples.broker.proto.ReadRequest;
import io.raftlog.examples.broker.proto.Receipt;
import io.raftlog.examples.broker.proto.Start;
import io.raftlog.examples.broker.proto.Subscription;
import io.raftlog.examples.broker.proto.Topic;
import java.util.TreeMap;

/** Checks requests before they reach a log, and fills in their defaults. */
final class Limits {
  static final int MAX_NAME_BYTES = 200;
  static final int MAX_MESSAGE_BYTES = 64 << 10;
  static final int MAX_PUBLISHED_MESSAGES = 1_000;

  /** Keeps a batch of maximum-size messages below 4 MiB, the default limit of gRPC clients. */
  static final int MAX_BATCH_MESSAGES = 50;

  static final int MAX_FOLLOWED_TOPICS = 20;
  static final int MAX_WAIT_SECONDS = 30;
  private static final int DEFAULT_READ_MESSAGES = 10;
  private static final int MAX_LEASE_SECONDS = 3_600;
  private static final int DEFAULT_LEASE_SECONDS = 30;
  private static final int DEFAULT_RETENTION_SECONDS = 7 * 24 * 3_600;

  private Limits() {}

  static Topic checked(Topic topic) {
    name("topic", topic.getTopic());
    int seconds =
        orDefault(
            "retentionSeconds",
            topic.getRetentionSeconds(),
            DEFAULT_RETENTION_SECONDS,
            Integer.MAX_VALUE);
    return topic.toBuilder().setRetentionSeconds(seconds).clearTopicId().build();
  }

  static Subscription checked(Subscription given) {
    names(given.getTopic(), given.getSubscription());
    start(given.getStart());
    int seconds =
        orDefault(
            "leaseSeconds", given.getLeaseSeconds(), DEFAULT_LEASE_SECONDS, MAX_LEASE_SECONDS);
    boolean ordered = given.getOrdered() || !given.getPushUrl().isEmpty();
    return given.toBuilder().setLeaseSeconds(seconds).setOrdered(ordered).build();
  }

  static PullRequest checked(PullRequest pull) {
    names(pull.getTopic(), pull.getSubscription());
    range("waitSeconds", pull.getWaitSeconds(), 0, MAX_WAIT_SECONDS);
    int max =
        orDefault("maxMessages", pull.getMaxMessages(), MAX_BATCH_MESSAGES, MAX_BATCH_MESSAGES);
    return pull.toBuilder().setMaxMessages(max).build();
  }

  static ReadRequest checked(ReadRequest read) {
    range("waitSeconds", read.getWaitSeconds(), 0, MAX_WAIT_SECONDS);
    int max =
        orDefault("maxMessages", read.getMaxMessages(), DEFAULT_READ_MESSAGES, MAX_BATCH_MESSAGES);
    return read.toBuilder().setMaxMessages(max).build();
  }

  static FollowRequest checked(FollowRequest follow) {
    start(follow.getStart());
    int max =
        orDefault("maxMessages", follow.getMaxMessages(), MAX_BATCH_MESSAGES, MAX_BATCH_MESSAGES);
    return follow.toBuilder().setMaxMessages(max).build();
  }

  static Receipt checked(Receipt receipt) {
    names(receipt.getTopic(), receipt.getSubscription());
    range("lease", receipt.getLease(), 1, Long.MAX_VALUE);
    range("the number of offsets", receipt.getOffsetsCount(), 0, MAX_BATCH_MESSAGES);
    range("delaySeconds", receipt.getDelaySeconds(), 0, MAX_LEASE_SECONDS);
    return receipt;
  }

  /**
   * Validates a message and sorts its attributes. A retried publish must serialize to the same
   * bytes, or the log would not accept it as a duplicate.
   */
  static Message checked(Message given) {
    Message message =
        given.toBuilder()
            .clearOffset()
            .clearTimestamp()
            .clearAttributes()
            .putAllAttributes(new TreeMap<>(given.getAttributesMap()))
            .build();
    requireValidUnicode("text", message.getText());
    message
        .getAttributesMap()
        .forEach((key, value) -> requireValidUnicode("an attribute", key + "=" + value));
    range("the size of a message in bytes", message.getSerializedSize(), 0, MAX_MESSAGE_BYTES);
    return message;
  }

  static void names(String topic, String subscription) {
    name("topic", topic);
    name("subscription", subscription);
  }

  static void name(String field, String name) {
    requireValidUnicode(field, name);
    range("the length of " + field + " in bytes", name.getBytes(UTF_8).length, 1, MAX_NAME_BYTES);
    if (name.isBlank() || name.chars().anyMatch(Character::isISOControl)) {
      throw new Refusal(INVALID_ARGUMENT, field + " must not be blank or have control characters");
    }
  }

  /**
   * Rejects unpaired surrogates. JSON can carry them, but encoding as UTF-8 would replace them with
   * question marks.
   */
  private static void requireValidUnicode(String field, String text) {
    if (text.codePoints().anyMatch(point -> Character.getType(point) == Character.SURROGATE)) {
      throw new Refusal(INVALID_ARGUMENT, field + " has an unpaired surrogate");
    }
  }

  static void start(Start start) {
    if (start == Start.UNRECOGNIZED) {
      throw new Refusal(INVALID_ARGUMENT, "start must be LATEST or EARLIEST");
    }
  }

  private static int orDefault(String field, int given, int defaultValue, int max) {
    int value = given == 0 ? defaultValue : given;
    range(field, value, 1, max);
    return value;
  }

  static void range(String field, long value, long min, long max) {
    if (value < min || value > max) {
      throw new Refusal(
          INVALID_ARGUMENT, field + " must be from " + min + " to " + max + ", is " + value);
    }
  }
}
