package io.raftlog.internal.consumer;

import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerFeed;
import io.raftlog.ConsumerStatus;
import io.raftlog.NodeId;
import io.raftlog.RaftLogException;
import io.raftlog.internal.consumer.assignment.ConsumerHeartbeat;
import io.raftlog.internal.consumer.assignment.Leases;
import io.raftlog.internal.consumer.assignment.Peers;
import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.consumer.call.ConsumerPorts;
import io.raftlog.internal.consumer.call.Handling;
import io.raftlog.internal.consumer.call.Timings;
import io.raftlog.internal.consumer.deadletters.DeadLetters;
import io.raftlog.internal.consumer.failures.SuspectCalls;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.port.LogPort;
import io.raftlog.internal.replica.port.ReplicaConfig;
import io.raftlog.internal.support.AppendGate;
import io.raftlog.internal.support.Callbacks;
import io.raftlog.internal.support.TaskTimer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Manages the consumers of a node. It works in rounds: each round lets {@link Leases} assign the
 * slices of the logs that the node leads, and sends heartbeats. Any thread may call the methods.
 * The rounds run on the timer's thread, and only that thread changes the state that they use.
 *
 * <p>Every node receives every heartbeat, so a new leader already knows the owners and their
 * leases. The periodic tick runs only while the node knows of a consumer. A client uses this class
 * too, but never leads, and exchanges heartbeats only with the member that serves it.
 */
public final class Consumers {
  /** The reserved log name to which heartbeat messages are addressed. No such log exists. */
  public static final String LOG_ID = ReplicaConfig.RESERVED_PREFIX + "consumers";

  /** The maximum number of consumers per node, because each heartbeat lists them all. */
  static final int MAX_CONSUMERS = 1_000;

  private final ConsumerPorts ports;
  private final TaskTimer timer;
  private final Peers peers;
  private final RemoteConsumers remoteConsumers;
  private final Leases leases;
  private final ConsumerIndex<GroupConsumer> localConsumers =
      new ConsumerIndex<>(consumer -> consumer.log().logId());
  private final SuspectCalls suspects = new SuspectCalls();

  /**
   * Recent consumers that ended because their log was deleted or restored, and that the application
   * has not replaced.
   */
  private final Queue<GroupConsumer> endedByLogLoss = new ConcurrentLinkedQueue<>();

  private final AtomicInteger count = new AtomicInteger();
  private final AtomicBoolean isWoken = new AtomicBoolean();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private volatile @Nullable RaftLogException closing;

  /** Whether the rounds end as soon as this node's consumers have ended. */
  private volatile boolean endsRounds;

  private long renewedNanos;

  /** The time at which the next round is due, because leases must be renewed or a lease expires. */
  private long roundNanos;

  private @Nullable Runnable cancelTicks;

  public Consumers(ConsumerPorts ports) {
    this.ports = ports;
    this.timer = ports.threads().timer();
    this.peers = new Peers(ports, this::wakeUp);
    this.remoteConsumers = new RemoteConsumers(ports, peers.session());
    this.leases = new Leases(ports, peers);
    this.renewedNanos = timer.nowNanos();
  }

  /** See {@link io.raftlog.RaftLog#consume}. */
  public ConsumerFeed add(
      LogPort log,
      AppendGate gate,
      SubscriptionId group,
      ConsumeOptions options,
      Handling handling) {
    ConsumeCall call = new ConsumeCall(ports, log, group, options, handling);
    DeadLetters.check(call);
    GroupConsumer consumer = new GroupConsumer(call, gate, suspects, this::wakeUp);
    if (count.incrementAndGet() > MAX_CONSUMERS) {
      count.decrementAndGet();
      throw new IllegalStateException(
          "node %s has %s consumers, which is the limit; close one first"
              .formatted(ports.self(), MAX_CONSUMERS));
    }
    localConsumers.put(consumer.id(), consumer);
    RaftLogException cause = closing;
    if (cause != null) {
      consumer.closeWithNode(cause);
    }
    consumer.subscribe();
    consumer.tick(timer.nowNanos());
    wakeUp();
    return consumer;
  }

  /** Returns a random number above 0. */
  public long nonce() {
    return ports.nonce();
  }

  /** Returns the instance's wall-clock time. */
  public long wallMillis() {
    return ports.wallMillis();
  }

  public Seeks seeks(LogPort log) {
    return new Seeks(log, ports);
  }

  /** See {@link io.raftlog.RaftLog#consumers}. */
  public List<ConsumerStatus> statuses(String logId) {
    return runningOn(logId)
        .map(ConsumerHeartbeat.Entry::status)
        .sorted(Comparator.comparing(ConsumerStatus::name).thenComparing(ConsumerStatus::node))
        .toList();
  }

  /**
   * Returns the consumers of a log that have not stopped, on all instances that this node knows.
   */
  private Stream<ConsumerHeartbeat.Entry> runningOn(String logId) {
    Stream<ConsumerHeartbeat.Entry> here =
        localConsumers.ofLog(logId).stream().map(GroupConsumer::heartbeatEntry);
    return members(
            Stream.concat(here, remoteConsumers.liveOn(logId)).toList(),
            add -> peers.forEachLiveOn(logId, timer.nowNanos(), add))
        .stream()
        .map(Leases.Reported::entry)
        .filter(entry -> entry.status().state() != ConsumerStatus.State.STOPPED);
  }

  /** Handles a peer's heartbeat. Throws if it is malformed. */
  public void receive(NodeId from, List<ByteBuffer> body) {
    ByteBuffer whole = ByteBuffer.allocate(body.stream().mapToInt(ByteBuffer::remaining).sum());
    body.forEach(part -> whole.put(part.duplicate()));
    ConsumerHeartbeat report = ConsumerHeartbeat.decode(from, whole.flip());
    timer.execute(
        () -> {
          if (peers.receive(from, report, timer.nowNanos())) {
            applyAssignments(report.assignments(), report.echo().stampNanos());
          }
        },
        0);
  }

  private void applyAssignments(
      List<ConsumerHeartbeat.SliceAssignment> assignments, long sinceNanos) {
    for (ConsumerHeartbeat.SliceAssignment assignment : assignments) {
      GroupConsumer consumer = localConsumers.get(assignment.consumer());
      if (consumer != null) {
        consumer.applyAssignment(assignment, sinceNanos);
      } else {
        remoteConsumers.forwardAssignment(assignment, sinceNanos, timer.nowNanos());
      }
    }
  }

  /**
   * Returns the handler for the heartbeats of a client connection. It throws for a malformed
   * heartbeat. If several heartbeats are waiting for the timer, only the newest is processed.
   */
  public Consumer<ByteBuffer> heartbeatHandler(ClientSession connection) {
    AtomicReference<@Nullable ConsumerHeartbeat> newest = new AtomicReference<>();
    Set<Long> reported = new HashSet<>();
    Runnable take =
        () -> {
          ConsumerHeartbeat report = Objects.requireNonNull(newest.getAndSet(null));
          if (remoteConsumers.receive(connection, report, reported, timer.nowNanos())) {
            wakeUp(Timings.CLIENT_HEARTBEAT_DELAY_NANOS);
          }
          reported.clear();
          report.consumers().forEach(entry -> reported.add(entry.member().id()));
        };
    return bytes -> {
      ConsumerHeartbeat report = RemoteConsumers.decode(connection.client(), bytes);
      if (newest.getAndSet(report) == null) {
        timer.execute(take, Timings.CLIENT_HEARTBEAT_DELAY_NANOS);
      }
    };
  }

  /**
   * Tells one of this client's consumers that the member to which the client is connected has
   * rejected it. Called only on a client.
   */
  public void reject(long id, RuntimeException cause) {
    Optional.ofNullable(localConsumers.get(id)).ifPresent(consumer -> consumer.rejected(cause));
  }

  /**
   * Returns a message about a consumer that has ended because its log, one of {@code logIds}, was
   * restored or created again. Returns empty if there is no such consumer.
   */
  public Optional<String> findLostLogProblem(Set<String> logIds) {
    return endedByLogLoss.stream()
        .filter(consumer -> consumer.hasLostItsLog() && logIds.contains(consumer.log().logId()))
        .findFirst()
        .map(
            consumer ->
                "consumer \"%s\" has ended because log %s was restored or created again; call consume again, close its feed, or restart this instance"
                    .formatted(consumer.member().name(), consumer.log().logId()));
  }

  private boolean isReplaced(GroupConsumer old) {
    return localConsumers.ofLog(old.log().logId()).stream()
        .anyMatch(each -> each.member().name().equals(old.member().name()));
  }

  private void wakeUp() {
    wakeUp(0);
  }

  private void wakeUp(long delayNanos) {
    if (!isWoken.getAndSet(true)) {
      timer.execute(
          () -> {
            isWoken.set(false);
            round();
          },
          delayNanos);
    }
  }

  /**
   * Runs periodically to detect changes that raise no event, such as a new leader. Most ticks find
   * nothing, so a tick must be cheap.
   */
  private void tick() {
    if (closed.isDone() || (!leases.hasConsumers() && localConsumers.all().isEmpty())) {
      Objects.requireNonNull(cancelTicks).run();
      cancelTicks = null;
      return;
    }
    long now = timer.nowNanos();
    localConsumers.all().forEach(each -> each.tick(now));
    // Also run a round for a pending wake-up, whose task may have been lost to an OutOfMemoryError.
    if (isWoken.getAndSet(false)
        || timer.nowNanos() - roundNanos >= 0
        || leases.hasLeadershipChanged()) {
      round();
    }
  }

  private void scheduleTicks() {
    if (cancelTicks == null && leases.hasConsumers()) {
      Runnable tick = this::tick;
      cancelTicks = timer.repeat(() -> Callbacks.run(tick), Timings.TICK_NANOS);
    }
  }

  /** Assigns the slices of the logs that this node leads, and sends heartbeats to the peers. */
  private void round() {
    if (closed.isDone()) {
      return;
    }
    long now = timer.nowNanos();
    remoteConsumers.expire(now);
    List<ConsumerHeartbeat.Entry> entries =
        Stream.concat(ownEntries().stream(), remoteConsumers.live()).toList();
    List<Leases.Reported> members = members(entries, add -> peers.forEachLive(now, add));

    long intervalNanos =
        members.stream()
            .mapToLong(each -> each.member().leaseNanos() / Timings.RENEWALS)
            .reduce(Timings.LONGEST_RENEWAL_NANOS, Math::min);
    boolean isRenewal = now - renewedNanos >= intervalNanos;
    renewedNanos = isRenewal ? now : renewedNanos;
    Leases.Round round = leases.assign(members, now, renewedNanos + intervalNanos);
    roundNanos = remoteConsumers.nextLeaseEnd(peers.nextLeaseEnd(now, round.nextNanos));
    boolean isLast = endsRounds && entries.stream().allMatch(entry -> entry.attachment() != 0);
    if (isLast) {
      peers.close();
    }
    peers.send(round, entries, isRenewal, now);
    Leases.Renewal local = round.renewalOf(ports.self());
    applyAssignments(local.assignments, local.latestNanos);
    if (isLast) {
      closed.complete(null);
    } else {
      scheduleTicks();
    }
  }

  /**
   * Combines consumers of this node with consumers of its peers. After a client has failed over,
   * two members may report the same consumer, and the report from the newer connection is used.
   */
  private List<Leases.Reported> members(
      List<ConsumerHeartbeat.Entry> here,
      Consumer<BiConsumer<NodeId, ConsumerHeartbeat.Entry>> ofPeers) {
    Map<Long, Leases.Reported> byId = new LinkedHashMap<>();
    BiConsumer<NodeId, ConsumerHeartbeat.Entry> add =
        (node, entry) ->
            byId.merge(
                entry.member().id(),
                new Leases.Reported(node, entry),
                (known, other) -> entry.attachment() > known.entry().attachment() ? other : known);
    here.forEach(entry -> add.accept(ports.self(), entry));
    ofPeers.accept(add);
    return List.copyOf(byId.values());
  }

  private List<ConsumerHeartbeat.Entry> ownEntries() {
    List<ConsumerHeartbeat.Entry> entries = new ArrayList<>();
    for (GroupConsumer consumer : List.copyOf(localConsumers.all())) {
      ConsumerHeartbeat.Entry entry = consumer.heartbeatEntry();
      if (entry.status().state() == ConsumerStatus.State.STOPPED) {
        localConsumers.remove(consumer.id());
        if (consumer.log().isRemote()) {
          endedByLogLoss.add(consumer);
        }
        count.decrementAndGet();
      } else {
        entries.add(entry);
      }
    }
    endedByLogLoss.removeIf(old -> !old.hasLostItsLog() || isReplaced(old));
    while (endedByLogLoss.size() > MAX_CONSUMERS) {
      endedByLogLoss.remove();
    }
    return entries;
  }

  /**
   * Ends all consumers. The future completes when they have committed and the peers have been
   * notified.
   */
  public CompletableFuture<Void> beginClose(RaftLogException cause) {
    endsRounds = true;
    endLocalConsumers(cause);
    return closed;
  }

  /**
   * Ends this node's current and future consumers. The node continues to assign slices, and to
   * serve its clients' consumers.
   */
  public void endLocalConsumers(RaftLogException cause) {
    closing = cause;
    localConsumers.all().forEach(consumer -> consumer.closeWithNode(cause));
    wakeUp();
  }

  /** Ends the rounds, even if a handler has not returned. */
  public void close() {
    closed.complete(null);
  }
}
