package io.raftlog.internal.client.consume;

import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerFeed;
import io.raftlog.ConsumerStatus;
import io.raftlog.LogStatus;
import io.raftlog.NodeId;
import io.raftlog.RaftLogException;
import io.raftlog.internal.client.subscription.DeliveryThreads;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.replica.Replica;
import io.raftlog.internal.replica.port.ReplicaConfig;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The consumers of a node, and the leases of all consumers on the logs that it leads. Any thread
 * may call; rounds run on the timer's thread, which owns the state.
 *
 * <p>Every node hears every report, so a new leader knows the owners and their leases at once. A
 * node on which no consumer is known has no rounds.
 */
public final class Consumers {
  /**
   * A report travels as the body of a message for this log, which does not exist. Earlier versions
   * drop messages for such a name without a warning.
   */
  public static final String LOG_ID = ReplicaConfig.RESERVED_PREFIX + "consumers";

  /** Most consumers of a node: its report lists them all. */
  static final int MAX_CONSUMERS = 1_000;

  /** How soon a new leader, an ended lease and a seek are noticed. */
  static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** A subscription on a log that this node leads in a term. */
  private record Group(String logId, long term, String name) {}

  private record Member(NodeId node, Presence presence) {}

  private final ConsumerPorts ports;
  private final DeliveryThreads threads;
  private final Peers peers;
  private final long startNanos;
  private final Map<Long, GroupConsumer> own = new ConcurrentSkipListMap<>();
  private final AtomicInteger count = new AtomicInteger();
  private final AtomicBoolean isWoken = new AtomicBoolean();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private volatile @Nullable RaftLogException closing;
  private Map<Group, SlicePlan> plans = Map.of();
  private boolean isRoundPlanned;

  public Consumers(ConsumerPorts ports) {
    this.ports = ports;
    this.threads = ports.threads();
    this.peers = new Peers(ports);
    this.startNanos = threads.nowNanos();
  }

  /** See {@link io.raftlog.RaftLog#consume}. */
  public ConsumerFeed add(
      Replica replica, SubscriptionId group, ConsumeOptions options, Handling handling) {
    GroupConsumer consumer =
        new GroupConsumer(new ConsumeCall(ports, replica, group, options, handling), this::wakeUp);
    if (count.incrementAndGet() > MAX_CONSUMERS) {
      count.decrementAndGet();
      throw new IllegalStateException(
          "node "
              + ports.self()
              + " has "
              + MAX_CONSUMERS
              + " consumers, which is the limit; close one first");
    }
    own.put(consumer.id(), consumer);
    RaftLogException cause = closing;
    if (cause != null) {
      consumer.fail(cause);
    }
    wakeUp();
    return consumer;
  }

  public Seeks seeks(Replica replica) {
    return new Seeks(replica, ports);
  }

  /** See {@link io.raftlog.RaftLog#consumers}. */
  public List<ConsumerStatus> statuses(String logId) {
    Stream<ConsumerStatus> here =
        own.values().stream()
            .filter(each -> each.presence().logId().equals(logId))
            .map(GroupConsumer::status);
    return Stream.concat(here, peers.statuses(logId, threads.nowNanos()))
        .filter(status -> status.state() != ConsumerStatus.State.STOPPED)
        .sorted(Comparator.comparing(ConsumerStatus::name).thenComparing(ConsumerStatus::node))
        .toList();
  }

  /** Takes a peer's report. Throws if it is malformed. */
  public void receive(NodeId from, List<ByteBuffer> body) {
    ByteBuffer whole = ByteBuffer.allocate(body.stream().mapToInt(ByteBuffer::remaining).sum());
    body.forEach(part -> whole.put(part.duplicate()));
    Report report = Report.decode(from, whole.flip());
    threads.executeLater(
        () -> {
          if (peers.receive(from, report, threads.nowNanos())) {
            grant(report.grants(), report.echo().stampNanos());
          }
          wakeUp();
        },
        0);
  }

  private void grant(List<Report.Grant> grants, long sinceNanos) {
    for (Report.Grant grant : grants) {
      GroupConsumer consumer = own.get(grant.consumer());
      if (consumer != null) {
        consumer.grant(grant, sinceNanos);
      }
    }
  }

  private void wakeUp() {
    if (!isWoken.getAndSet(true)) {
      threads.executeLater(
          () -> {
            isWoken.set(false);
            round();
          },
          0);
    }
  }

  private void round() {
    if (closed.isDone()) {
      return;
    }
    long now = threads.nowNanos();
    List<Report.Entry> entries = ownEntries();
    List<Member> members = new ArrayList<>();
    entries.forEach(entry -> members.add(new Member(ports.self(), entry.presence())));
    peers.forEachLive(now, (node, presence) -> members.add(new Member(node, presence)));

    Map<String, List<Member>> byLog = groupBy(members, Presence::logId);
    Map<NodeId, List<Report.Grant>> grants = new HashMap<>();
    Map<Group, SlicePlan> nextPlans = new HashMap<>();
    Set<NodeId> concerned = new TreeSet<>();
    byLog.forEach(
        (logId, ofLog) ->
            ports
                .replica(logId)
                .ifPresent(
                    replica -> {
                      concerned.addAll(replica.members().peers());
                      plan(replica, ofLog, nextPlans, grants);
                    }));
    plans = nextPlans;

    long leaseNanos =
        members.stream().mapToLong(member -> member.presence().leaseNanos()).min().orElse(0);
    peers.report(concerned, entries, grants, leaseNanos, now);
    grant(grants.getOrDefault(ports.self(), List.of()), now);
    if (closing != null && entries.isEmpty()) {
      closed.complete(null);
    } else if (!members.isEmpty() && !isRoundPlanned) {
      isRoundPlanned = true;
      threads.executeLater(
          () -> {
            isRoundPlanned = false;
            round();
          },
          ROUND_NANOS);
    }
  }

  private List<Report.Entry> ownEntries() {
    List<Report.Entry> entries = new ArrayList<>();
    for (GroupConsumer consumer : List.copyOf(own.values())) {
      consumer.tick();
      ConsumerStatus status = consumer.status();
      if (status.state() == ConsumerStatus.State.STOPPED) {
        own.remove(consumer.id());
        count.decrementAndGet();
      } else {
        entries.add(new Report.Entry(consumer.presence(), status));
      }
    }
    return entries;
  }

  private static Map<String, List<Member>> groupBy(
      List<Member> members, Function<Presence, String> key) {
    return members.stream()
        .collect(
            Collectors.groupingBy(
                member -> key.apply(member.presence()), TreeMap::new, Collectors.toList()));
  }

  private void plan(
      Replica replica,
      List<Member> ofLog,
      Map<Group, SlicePlan> nextPlans,
      Map<NodeId, List<Report.Grant>> grants) {
    LogStatus status = replica.status();
    if (status.role() != LogStatus.Role.LEADER || !status.caughtUp()) {
      return;
    }
    boolean hasHeardAll = peers.hasHeard(replica.members().peers());
    groupBy(ofLog, Presence::name)
        .forEach(
            (name, members) -> {
              Group group = new Group(replica.config().logId(), status.term(), name);
              SlicePlan plan = plans.getOrDefault(group, new SlicePlan());
              nextPlans.put(group, plan);
              List<Presence> live = members.stream().map(Member::presence).toList();
              SlicePlan.Shares shares =
                  plan.grants(
                      live,
                      slices ->
                          replica.positions().get(SubscriptionId.of(name).slice(0, slices)) != null,
                      hasHeardAll || threads.nowNanos() - startNanos >= live.get(0).leaseNanos());
              for (Member member : members) {
                grants
                    .computeIfAbsent(member.node(), node -> new ArrayList<>())
                    .add(
                        new Report.Grant(
                            member.presence().id(), status.term(), shares.of(member.presence())));
              }
            });
  }

  /** Ends all consumers. The result completes when they have committed, and the peers are told. */
  public CompletableFuture<Void> beginClose(RaftLogException cause) {
    closing = cause;
    own.values().forEach(consumer -> consumer.fail(cause));
    wakeUp();
    return closed;
  }

  /** Ends the rounds, also if a handler has not returned. */
  public void close() {
    closed.complete(null);
  }
}
