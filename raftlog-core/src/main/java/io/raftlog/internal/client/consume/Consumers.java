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
 * node on which no consumer is known has no ticks.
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
  static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** A lease is renewed five times, so that it survives the loss of a report. */
  private static final int RENEWALS = 5;

  /** Renewals also carry the statuses, which must not be older. */
  private static final long LONGEST_RENEWAL_NANOS = TimeUnit.SECONDS.toNanos(1);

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

  /** The logs with consumers in the last round, each with its {@link #leadingTerm} then. */
  private Map<String, Long> terms = Map.of();

  private long renewedNanos;

  /** When a renewal or the end of a lease needs the next round. */
  private long roundNanos;

  private boolean isTickPlanned;

  public Consumers(ConsumerPorts ports) {
    this.ports = ports;
    this.threads = ports.threads();
    this.peers = new Peers(ports, this::wakeUp);
    this.startNanos = threads.nowNanos();
    this.renewedNanos = startNanos;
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
    consumer.tick(replica.status());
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

  /** Looks for what no event tells. Most ticks find nothing, and must be cheap. */
  private void tick() {
    isTickPlanned = false;
    if (closed.isDone()) {
      return;
    }
    Map<Replica, LogStatus> statuses = new HashMap<>();
    own.values()
        .forEach(each -> each.tick(statuses.computeIfAbsent(each.replica(), Replica::status)));
    if (threads.nowNanos() - roundNanos >= 0
        || terms.entrySet().stream().anyMatch(log -> leadingTerm(log.getKey()) != log.getValue())) {
      round();
    } else {
      planTick();
    }
  }

  private void planTick() {
    if (!isTickPlanned && !terms.isEmpty()) {
      isTickPlanned = true;
      threads.executeLater(this::tick, TICK_NANOS);
    }
  }

  /** The term in which this node leads a log and knows its positions; 0 if it does not. */
  private long leadingTerm(String logId) {
    return ports
        .replica(logId)
        .map(Replica::status)
        .filter(status -> status.role() == LogStatus.Role.LEADER && status.caughtUp())
        .map(LogStatus::term)
        .orElse(0L);
  }

  /** Plans the slices of the logs that this node leads, and reports to the peers. */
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
    terms = byLog.keySet().stream().collect(Collectors.toMap(logId -> logId, this::leadingTerm));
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

    long intervalNanos =
        members.stream()
            .mapToLong(member -> member.presence().leaseNanos() / RENEWALS)
            .reduce(LONGEST_RENEWAL_NANOS, Math::min);
    boolean isRenewal = now - renewedNanos >= intervalNanos;
    renewedNanos = isRenewal ? now : renewedNanos;
    roundNanos = peers.nextLeaseEnd(now, renewedNanos + intervalNanos);
    peers.report(concerned, entries, grants, isRenewal, now);
    grant(grants.getOrDefault(ports.self(), List.of()), now);
    if (closing != null && entries.isEmpty()) {
      closed.complete(null);
    } else {
      planTick();
    }
  }

  private List<Report.Entry> ownEntries() {
    List<Report.Entry> entries = new ArrayList<>();
    for (GroupConsumer consumer : List.copyOf(own.values())) {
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
    long term = terms.getOrDefault(replica.config().logId(), 0L);
    if (term == 0) {
      return;
    }
    boolean hasHeardAll = peers.hasHeard(replica.members().peers());
    groupBy(ofLog, Presence::name)
        .forEach(
            (name, members) -> {
              Group group = new Group(replica.config().logId(), term, name);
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
                            member.presence().id(), term, shares.of(member.presence())));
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
