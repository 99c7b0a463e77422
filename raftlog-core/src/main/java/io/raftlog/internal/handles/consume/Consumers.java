package io.raftlog.internal.handles.consume;

import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerFeed;
import io.raftlog.ConsumerStatus;
import io.raftlog.LogStatus;
import io.raftlog.NodeId;
import io.raftlog.RaftLogException;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.handles.port.LogPort;
import io.raftlog.internal.handles.subscription.DeliveryThreads;
import io.raftlog.internal.replica.port.ReplicaConfig;
import io.raftlog.internal.support.AppendGate;
import io.raftlog.internal.support.Callbacks;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The consumers of a node, and the leases of all consumers on the logs that it leads. Any thread
 * may call; rounds run on the timer's thread, which owns the state.
 *
 * <p>Every node hears every report, so a new leader knows the owners and their leases at once. A
 * node on which no consumer is known has no ticks. A client has one peer, the member that serves
 * it, and never leads.
 */
public final class Consumers {
  /**
   * A report travels as the body of a message for this log, which does not exist. Earlier versions
   * drop messages for such a name without a warning.
   */
  public static final String LOG_ID = ReplicaConfig.RESERVED_PREFIX + "consumers";

  /** Most consumers of a node: its report lists them all. */
  static final int MAX_CONSUMERS = 1_000;





  /** A subscription on a log that this node leads in a term. */
  private record Group(String logId, long term, String name) {}

  /** A consumer, and the node that reports it. */
  private record Member(NodeId node, ConsumerHeartbeat.Entry entry) {
    GroupMember member() {
      return entry.member();
    }
  }

  private final ConsumerPorts ports;
  private final DeliveryThreads threads;
  private final Peers peers;
  private final RemoteConsumers remoteConsumers;
  private final long startNanos;
  private final Map<Long, GroupConsumer> own = new ConcurrentSkipListMap<>();
  private final SuspectCalls suspects = new SuspectCalls();

  /** The last consumers that ended with their log, and that the application has not replaced. */
  private final Queue<GroupConsumer> lost = new ConcurrentLinkedQueue<>();

  private final AtomicInteger count = new AtomicInteger();
  private final AtomicBoolean isWoken = new AtomicBoolean();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private volatile @Nullable RaftLogException closing;
  private Map<Group, SliceAssignor> plans = Map.of();

  /** The logs with consumers in the last round, each with its {@link #leadingTerm} then. */
  private Map<String, Long> terms = Map.of();

  private long renewedNanos;

  /** When a renewal or the end of a lease needs the next round. */
  private long roundNanos;

  private @Nullable Runnable cancelTicks;

  public Consumers(ConsumerPorts ports) {
    this.ports = ports;
    this.threads = ports.threads();
    this.peers = new Peers(ports, this::wakeUp);
    this.remoteConsumers = new RemoteConsumers(ports, peers.session());
    this.startNanos = threads.nowNanos();
    this.renewedNanos = startNanos;
  }

  /** See {@link io.raftlog.RaftLog#consume}. */
  public ConsumerFeed add(
      LogPort log,
      AppendGate gate,
      SubscriptionId group,
      ConsumeOptions options,
      Handling handling) {
    GroupConsumer consumer =
        new GroupConsumer(
            new ConsumeCall(ports, log, group, options, handling), gate, suspects, this::wakeUp);
    if (count.incrementAndGet() > MAX_CONSUMERS) {
      count.decrementAndGet();
      throw new IllegalStateException(
          "node %s has %s consumers, which is the limit; close one first"
              .formatted(ports.self(), MAX_CONSUMERS));
    }
    own.put(consumer.id(), consumer);
    RaftLogException cause = closing;
    if (cause != null) {
      consumer.closeWithNode(cause);
    }
    consumer.subscribe();
    consumer.tick(log.status());
    wakeUp();
    return consumer;
  }

  /** Returns a random number above 0. */
  public long nonce() {
    return ports.nonce();
  }

  public Seeks seeks(LogPort log) {
    return new Seeks(log, ports);
  }

  /** See {@link io.raftlog.RaftLog#consumers}. */
  public List<ConsumerStatus> statuses(String logId) {
    Stream<ConsumerHeartbeat.Entry> here =
        own.values().stream()
            .map(each -> new ConsumerHeartbeat.Entry(each.member(), each.status(), 0));
    return members(Stream.concat(here, remoteConsumers.live()).toList(), threads.nowNanos()).stream()
        .filter(member -> member.member().logId().equals(logId))
        .map(member -> member.entry().status())
        .filter(status -> status.state() != ConsumerStatus.State.STOPPED)
        .sorted(Comparator.comparing(ConsumerStatus::name).thenComparing(ConsumerStatus::node))
        .toList();
  }

  /** Takes a peer's report. Throws if it is malformed. */
  public void receive(NodeId from, List<ByteBuffer> body) {
    ByteBuffer whole = ByteBuffer.allocate(body.stream().mapToInt(ByteBuffer::remaining).sum());
    body.forEach(part -> whole.put(part.duplicate()));
    ConsumerHeartbeat report = ConsumerHeartbeat.decode(from, whole.flip());
    threads.executeLater(
        () -> {
          if (peers.receive(from, report, threads.nowNanos())) {
            grant(report.grants(), report.echo().stampNanos());
          }
        },
        0);
  }

  private void grant(List<ConsumerHeartbeat.Grant> grants, long sinceNanos) {
    for (ConsumerHeartbeat.Grant grant : grants) {
      GroupConsumer consumer = own.get(grant.consumer());
      if (consumer != null) {
        consumer.grant(grant, sinceNanos);
      } else {
        remoteConsumers.grant(grant, sinceNanos, threads.nowNanos());
      }
    }
  }

  /**
   * Returns what takes the reports of a client's connection. It throws for a malformed report. Of
   * those that wait for the timer, only the newest counts.
   */
  public Consumer<ByteBuffer> visit(ClientSession connection) {
    AtomicReference<@Nullable ConsumerHeartbeat> newest = new AtomicReference<>();
    Set<Long> reported = new HashSet<>();
    Runnable take =
        () -> {
          ConsumerHeartbeat report = Objects.requireNonNull(newest.getAndSet(null));
          if (remoteConsumers.receive(connection, report, reported, threads.nowNanos())) {
            wakeUp(Timings.CLIENT_NEWS_NANOS);
          }
          reported.clear();
          report.consumers().forEach(entry -> reported.add(entry.member().id()));
        };
    return bytes -> {
      ConsumerHeartbeat report = RemoteConsumers.decode(connection.client(), bytes);
      if (newest.getAndSet(report) == null) {
        threads.executeLater(take, Timings.CLIENT_NEWS_NANOS);
      }
    };
  }

  /** On a client: tells a consumer that its member has rejected it. */
  public void refuse(long id, RuntimeException cause) {
    Optional.ofNullable(own.get(id)).ifPresent(consumer -> consumer.rejected(cause));
  }

  /** Describes a consumer that has ended because its log was replaced by one of these logs. */
  public Optional<String> findLost(Set<String> logIds) {
    return lost.stream()
        .filter(consumer -> consumer.hasLostItsLog() && logIds.contains(consumer.log().logId()))
        .findFirst()
        .map(
            consumer ->
                "consumer \"%s\" has ended because log %s was restored or created again; call consume again, close its feed, or restart this instance"
                    .formatted(consumer.member().name(), consumer.log().logId()));
  }

  private boolean isReplaced(GroupConsumer old) {
    return own.values().stream()
        .map(GroupConsumer::member)
        .anyMatch(
            each ->
                each.logId().equals(old.log().logId())
                    && each.name().equals(old.member().name()));
  }

  private void wakeUp() {
    wakeUp(0);
  }

  private void wakeUp(long delayNanos) {
    if (!isWoken.getAndSet(true)) {
      threads.executeLater(
          () -> {
            isWoken.set(false);
            round();
          },
          delayNanos);
    }
  }

  /** Looks for what no event tells. Most ticks find nothing, and must be cheap. */
  private void tick() {
    if (closed.isDone() || (terms.isEmpty() && own.isEmpty())) {
      Objects.requireNonNull(cancelTicks).run();
      cancelTicks = null;
      return;
    }
    Map<LogPort, LogStatus> statuses = new HashMap<>();
    own.values().forEach(each -> each.tick(statuses.computeIfAbsent(each.log(), LogPort::status)));
    // A wake-up may have been lost in a heap shortage.
    if (isWoken.getAndSet(false)
        || threads.nowNanos() - roundNanos >= 0
        || terms.entrySet().stream()
            .anyMatch(each -> leadingTerm(each.getKey()) != each.getValue())) {
      round();
    }
  }

  private void planTick() {
    if (cancelTicks == null && !terms.isEmpty()) {
      Runnable tick = this::tick;
      cancelTicks = threads.repeat(() -> Callbacks.run(tick), Timings.TICK_NANOS);
    }
  }

  /** The term in which this node leads a log and knows its positions; 0 if it does not. */
  private long leadingTerm(String logId) {
    return ports
        .port(logId)
        .map(LogPort::status)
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
    remoteConsumers.expire(now);
    List<ConsumerHeartbeat.Entry> entries =
        Stream.concat(ownEntries().stream(), remoteConsumers.live()).toList();
    List<Member> members = members(entries, now);

    Map<String, List<Member>> byLog = groupBy(members, GroupMember::logId);
    Map<NodeId, List<ConsumerHeartbeat.Grant>> grants = new HashMap<>();
    Map<Group, SliceAssignor> nextPlans = new HashMap<>();
    Set<NodeId> concerned = new TreeSet<>();
    terms = byLog.keySet().stream().collect(Collectors.toMap(logId -> logId, this::leadingTerm));
    InstanceLoads loads =
        new InstanceLoads(
            members.stream()
                .collect(
                    Collectors.toMap(
                        member -> member.member().id(),
                        member -> member.entry().status().node())));
    plans.values().forEach(plan -> plan.beginRound(loads));
    byLog.forEach(
        (logId, ofLog) ->
            ports
                .port(logId)
                .ifPresent(
                    log -> {
                      concerned.addAll(log.peers());
                      plan(log, ofLog, nextPlans, grants);
                    }));
    plans = nextPlans;

    long intervalNanos =
        members.stream()
            .mapToLong(member -> member.member().leaseNanos() / Timings.RENEWALS)
            .reduce(Timings.LONGEST_RENEWAL_NANOS, Math::min);
    boolean isRenewal = now - renewedNanos >= intervalNanos;
    renewedNanos = isRenewal ? now : renewedNanos;
    roundNanos = remoteConsumers.nextLeaseEnd(peers.nextLeaseEnd(now, renewedNanos + intervalNanos));
    peers.report(concerned, entries, grants, isRenewal, now);
    grant(grants.getOrDefault(ports.self(), List.of()), now);
    if (closing != null && entries.stream().allMatch(entry -> entry.attachment() != 0)) {
      closed.complete(null);
    } else {
      planTick();
    }
  }

  /** All live consumers. One whose client has moved counts where it is attached now. */
  private List<Member> members(List<ConsumerHeartbeat.Entry> here, long nowNanos) {
    Map<Long, Member> byId = new LinkedHashMap<>();
    BiConsumer<NodeId, ConsumerHeartbeat.Entry> add =
        (node, entry) ->
            byId.merge(
                entry.member().id(),
                new Member(node, entry),
                (known, other) -> entry.attachment() > known.entry().attachment() ? other : known);
    here.forEach(entry -> add.accept(ports.self(), entry));
    peers.forEachLive(nowNanos, add);
    return List.copyOf(byId.values());
  }

  private List<ConsumerHeartbeat.Entry> ownEntries() {
    List<ConsumerHeartbeat.Entry> entries = new ArrayList<>();
    for (GroupConsumer consumer : List.copyOf(own.values())) {
      ConsumerStatus status = consumer.status();
      if (status.state() == ConsumerStatus.State.STOPPED) {
        own.remove(consumer.id());
        if (consumer.log().isRemote()) {
          lost.add(consumer);
        }
        count.decrementAndGet();
      } else {
        entries.add(new ConsumerHeartbeat.Entry(consumer.member(), status, 0));
      }
    }
    lost.removeIf(old -> !old.hasLostItsLog() || isReplaced(old));
    while (lost.size() > MAX_CONSUMERS) {
      lost.remove();
    }
    return entries;
  }

  private static Map<String, List<Member>> groupBy(
      List<Member> members, Function<GroupMember, String> key) {
    return members.stream()
        .collect(
            Collectors.groupingBy(
                member -> key.apply(member.member()), TreeMap::new, Collectors.toList()));
  }

  private void plan(
      LogPort log,
      List<Member> ofLog,
      Map<Group, SliceAssignor> nextPlans,
      Map<NodeId, List<ConsumerHeartbeat.Grant>> grants) {
    long term = terms.getOrDefault(log.logId(), 0L);
    if (term == 0) {
      return;
    }
    boolean hasHeardAll = peers.hasHeard(log.peers());
    groupBy(ofLog, GroupMember::name)
        .forEach(
            (name, members) -> {
              Group group = new Group(log.logId(), term, name);
              SliceAssignor plan = plans.getOrDefault(group, new SliceAssignor());
              nextPlans.put(group, plan);
              List<GroupMember> live = members.stream().map(Member::member).toList();
              SliceAssignor.Shares shares =
                  log.positions().marks().isPaused(SubscriptionId.of(name))
                      ? new SliceAssignor.Shares()
                      : plan.grants(
                          live,
                          slices ->
                              log.positions().get(SubscriptionId.of(name).slice(0, slices)) != null,
                          hasHeardAll
                              || threads.nowNanos() - startNanos >= live.get(0).leaseNanos(),
                          threads.nowNanos());
              for (Member member : members) {
                grants
                    .computeIfAbsent(member.node(), node -> new ArrayList<>())
                    .add(
                        new ConsumerHeartbeat.Grant(
                            member.member().id(), term, shares.of(member.member())));
              }
            });
  }

  /** Ends all consumers. The result completes when they have committed, and the peers are told. */
  public CompletableFuture<Void> beginClose(RaftLogException cause) {
    closing = cause;
    own.values().forEach(consumer -> consumer.closeWithNode(cause));
    wakeUp();
    return closed;
  }

  /** Ends the rounds, also if a handler has not returned. */
  public void close() {
    closed.complete(null);
  }
}
