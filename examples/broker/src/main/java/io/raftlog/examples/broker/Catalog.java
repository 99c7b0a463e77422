package io.raftlog.examples.broker;

import static io.raftlog.examples.broker.Refusal.Code.ALREADY_EXISTS;
import static io.raftlog.examples.broker.Refusal.Code.FAILED_PRECONDITION;
import static io.raftlog.examples.broker.Refusal.Code.NOT_FOUND;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.raftlog.Codec;
import io.raftlog.LogRecord;
import io.raftlog.TypedStateMachine;
import io.raftlog.examples.broker.proto.Command;
import io.raftlog.examples.broker.proto.Outcome;
import io.raftlog.examples.broker.proto.PullRequest;
import io.raftlog.examples.broker.proto.Receipt;
import io.raftlog.examples.broker.proto.SeekRequest;
import io.raftlog.examples.broker.proto.Start;
import io.raftlog.examples.broker.proto.Subscription;
import io.raftlog.examples.broker.proto.SubscriptionName;
import io.raftlog.examples.broker.proto.Topic;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The replicated state machine that holds all topics and their subscriptions. Owned by the state
 * machine's thread.
 */
final class Catalog extends TypedStateMachine<Command, Outcome> {
  static final int MAX_TOPICS = 100;
  static final int MAX_SUBSCRIPTIONS = 1_000;

  /**
   * The prefix of a topic id, which ends with the offset of the creating command and is therefore
   * never reused. The id is also the log's name, so client-chosen names never appear in file paths.
   */
  static final String TOPIC_ID_PREFIX = "topic-";

  private record Listing(Topic topic, Map<String, Group> groups) {}

  private final Map<String, Listing> listings = new TreeMap<>();

  Catalog() {
    super(
        Codec.of(Command::toByteArray, Command::parseFrom),
        Codec.of(Outcome::toByteArray, Outcome::parseFrom));
  }

  @Override
  protected Outcome apply(Command command, LogRecord record) {
    try {
      return execute(command, record.offset(), record.timestamp());
    } catch (Refusal e) {
      return Outcome.newBuilder().setRefusal(e.code().name()).setReason(e.reason()).build();
    }
  }

  private Outcome execute(Command command, long offset, long nowMillis) {
    return switch (command.getKindCase()) {
      case CREATE_TOPIC -> create(command.getCreateTopic(), TOPIC_ID_PREFIX + offset);
      case DELETE_TOPIC -> delete(command.getDeleteTopic().getTopic());
      case SUBSCRIBE -> subscribe(command.getSubscribe(), command);
      case UNSUBSCRIBE -> unsubscribe(command.getUnsubscribe());
      case LEASE -> lease(command, offset, nowMillis);
      case ACK -> settled(group(command.getAck()).ack(command.getAck()));
      case NACK -> settled(group(command.getNack()).nack(command.getNack(), nowMillis));
      case SEEK -> seek(command.getSeek(), command.getTopicId());
      // Throwing stops this node's state machine. Skipping the unknown command would make its state
      // diverge from the other nodes.
      case KIND_NOT_SET -> throw new IllegalStateException("the command is of a newer broker");
    };
  }

  private Outcome create(Topic wanted, String id) {
    if (!listings.containsKey(wanted.getTopic())) {
      if (listings.size() >= MAX_TOPICS) {
        throw new Refusal(FAILED_PRECONDITION, "the limit is " + MAX_TOPICS + " topics");
      }
      add(wanted.toBuilder().setTopicId(id).build());
    }
    Topic topic = topic(wanted.getTopic(), "");
    if (topic.getRetentionSeconds() != wanted.getRetentionSeconds()) {
      throw new Refusal(
          ALREADY_EXISTS, "the topic exists with retentionSeconds " + topic.getRetentionSeconds());
    }
    return Outcome.newBuilder().setTopic(topic).build();
  }

  private void add(Topic topic) {
    listings.put(topic.getTopic(), new Listing(topic, new TreeMap<>()));
  }

  private void add(Group group) {
    listing(group.settings().getTopic(), "")
        .groups()
        .put(group.settings().getSubscription(), group);
  }

  private Outcome delete(String topic) {
    listings.remove(topic);
    return Outcome.getDefaultInstance();
  }

  private Outcome subscribe(Subscription wanted, Command seen) {
    Group group =
        listing(wanted.getTopic(), seen.getTopicId()).groups().get(wanted.getSubscription());
    if (group == null) {
      if (groups().count() >= MAX_SUBSCRIPTIONS) {
        throw new Refusal(
            FAILED_PRECONDITION, "the limit is " + MAX_SUBSCRIPTIONS + " subscriptions");
      }
      boolean earliest = wanted.getStart() == Start.EARLIEST;
      add(new Group(wanted, earliest ? seen.getStartOffset() : seen.getEndOffset()));
    } else if (!group.settings().equals(wanted)) {
      throw new Refusal(
          ALREADY_EXISTS,
          "the subscription exists with other settings: " + differences(group.settings(), wanted));
    }
    return Outcome.getDefaultInstance();
  }

  /**
   * Returns the names of the settings that differ. The values are omitted, because a push URL may
   * contain a secret.
   */
  private static List<String> differences(Subscription one, Subscription other) {
    return Subscription.getDescriptor().getFields().stream()
        .filter(field -> !one.getField(field).equals(other.getField(field)))
        .map(FieldDescriptor::getJsonName)
        .toList();
  }

  private Outcome unsubscribe(SubscriptionName name) {
    listing(name.getTopic(), "").groups().remove(name.getSubscription());
    return Outcome.getDefaultInstance();
  }

  private Outcome seek(SeekRequest target, String topicId) {
    group(target.getTopic(), topicId, target.getSubscription()).seek(target.getOffset());
    return Outcome.getDefaultInstance();
  }

  private Outcome lease(Command command, long lease, long nowMillis) {
    PullRequest pull = command.getLease();
    Group group = group(pull.getTopic(), command.getTopicId(), pull.getSubscription());
    if (!group.settings().getPushUrl().equals(command.getPushUrl())) {
      throw new Refusal(NOT_FOUND, "the subscription was replaced");
    }
    group.skipTo(command.getStartOffset());
    return group.lease(lease, pull.getMaxMessages(), command.getEndOffset(), nowMillis);
  }

  private static Outcome settled(List<Long> offsets) {
    return Outcome.newBuilder().addAllOffsets(offsets).build();
  }

  /**
   * Returns the named topic. Throws {@link Refusal} if the topic does not exist, or if {@code id}
   * is neither empty nor the topic's id.
   */
  Topic topic(String name, String id) {
    return listing(name, id).topic();
  }

  private Listing listing(String name, String id) {
    Listing listing = listings.get(name);
    if (listing == null) {
      throw new Refusal(NOT_FOUND, "no such topic: " + name);
    }
    if (!id.isEmpty() && !id.equals(listing.topic().getTopicId())) {
      throw new Refusal(
          NOT_FOUND, "the topic has another id: it was deleted and created again: " + name);
    }
    return listing;
  }

  Group group(Receipt receipt) {
    return group(receipt.getTopic(), "", receipt.getSubscription());
  }

  Group group(String topic, String topicId, String subscription) {
    Group group = listing(topic, topicId).groups().get(subscription);
    if (group == null) {
      throw new Refusal(NOT_FOUND, "no such subscription");
    }
    return group;
  }

  List<Topic> topics() {
    return listings.values().stream().map(Listing::topic).toList();
  }

  Stream<Group> groups() {
    return listings.keySet().stream().flatMap(this::groups);
  }

  Stream<Group> groups(String topic) {
    return listing(topic, "").groups().values().stream();
  }

  @Override
  public long wakeAt() {
    return groups().mapToLong(Group::nextDeadline).min().orElse(NEVER);
  }

  @Override
  public void onTime(long nowMillis) {
    groups().forEach(group -> group.endLeases(nowMillis));
  }

  @Override
  public void save(DataOutputStream out) throws IOException {
    out.writeInt(listings.size());
    for (Listing listing : listings.values()) {
      listing.topic().writeDelimitedTo(out);
      out.writeInt(listing.groups().size());
      for (Group group : listing.groups().values()) {
        group.save(out);
      }
    }
  }

  @Override
  public void load(DataInputStream in) throws IOException {
    for (int topics = in.readInt(); topics > 0; topics--) {
      add(Topic.parseDelimitedFrom(in));
      for (int groups = in.readInt(); groups > 0; groups--) {
        add(Group.load(in));
      }
    }
  }
}
