package io.raftlog.simulation.operations;

import io.raftlog.ClientRights;
import io.raftlog.LogOptions;
import io.raftlog.NodeId;
import io.raftlog.Retention;
import io.raftlog.internal.events.RequestQueue;
import io.raftlog.internal.replica.Replica;
import io.raftlog.internal.replica.port.ReplicaConfig;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.World;
import io.raftlog.simulation.invariants.Invariants;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The servers of a run, and the network between them. */
final class Site {
  static final long MILLI = 1_000_000;
  static final long SECOND = 1_000 * MILLI;

  /** The options of all logs except queues. */
  static final LogOptions OPTIONS =
      LogOptions.builder().appendTimeout(Duration.ofSeconds(4)).build();

  /** Logs whose names start with this prefix keep only the records that a subscription needs. */
  static final String QUEUE = "queue-";

  /** Masks the random part of a claim's nonce. The other bits count delivery attempts. */
  static final long RANDOM_BITS_OF_NONCE = (1L << 30) - 1;

  private static final int SERVERS = 7;

  /** A log that accepts only payloads of up to {@link #SMALL_PAYLOAD_BYTES}. */
  static final String SMALL_LOG = "small";

  static final int SMALL_PAYLOAD_BYTES = 1_024;

  final MemoryNetwork network = new MemoryNetwork();
  final List<Server> servers = new ArrayList<>();

  /** The process that generated each consumer nonce, by the nonce's random bits. */
  final Map<Long, String> sessionByNonce = new HashMap<>();

  /** Returns the permissions of a token. Null if the members serve no clients. */
  @Nullable Function<String, ClientRights> clientRights;

  /** The names of the logs whose keys the members index. */
  final Set<String> indexedLogs = new HashSet<>();

  /** Options that replace {@link #optionsOf} for statically configured logs, by log name. */
  final Map<String, LogOptions> ownOptions = new HashMap<>();

  /** The storage ids of the logs whose deletion was acknowledged. */
  final Set<String> deletedLogs = new HashSet<>();

  /** The logs that were restored from a backup, whose history {@link RaftChecks} has not seen. */
  final Set<String> restoredLogs = new HashSet<>();

  /** Every replica with a key index that was ever opened. */
  final List<Replica> indexedReplicas = new ArrayList<>();

  /** How many keys a leader remembers for conditional appends. */
  int recentKeys = ReplicaConfig.RECENT_KEYS;

  /** How many calls with requests an instance has in flight before it forms batches. */
  int maxRequestCalls = RequestQueue.MAX_CALLS;

  /** The members' {@code closeWaitsForMajority} limit. */
  Duration majorityWait = Duration.ZERO;

  /** The probability that a gossip message, such as a status poll, is lost. */
  double gossipLoss;

  /** The size of all frames that the members have sent to each other. */
  long sentBytes;

  long tokenCheckNanos = MILLI;

  /** Whether the faults have ended. */
  boolean isHealed;

  /** Whether every delivery gets a real thread, so that its handler can block. */
  boolean handlersMayBlock;

  /** The servers that receive heartbeats, but neither entries nor forwarded appends. */
  final Set<NodeId> starved = new HashSet<>();

  /** The servers whose frames are all lost, although their transports report no problem. */
  final Set<NodeId> muted = new HashSet<>();

  /** The logs whose frames are all lost, while the other logs work. */
  final Set<String> interruptedLogs = new HashSet<>();

  /** The server that, in half of the runs, has a round-trip time of 160 to 300 ms to all others. */
  private final NodeId far;

  private final long farNanos;

  private record LogIdentity(String storageId, UUID formation) {}

  private final Map<LogIdentity, Invariants> invariants = new HashMap<>();

  Site(World world) {
    for (int number = 1; number <= SERVERS; number++) {
      servers.add(new Server(world, this, new NodeId("n" + number)));
    }
    SeededRandom random = world.newRandom();
    far = random.pick(servers).id;
    farNanos = !world.isMeasuring && random.chance(0.5) ? random.between(80, 150) * MILLI : 0;
  }

  static LogOptions optionsOf(String logId) {
    if (logId.equals(SMALL_LOG)) {
      return LogOptions.builder().maxPayloadBytes(SMALL_PAYLOAD_BYTES).build();
    }
    return logId.startsWith(QUEUE)
        ? LogOptions.builder()
            .appendTimeout(OPTIONS.appendTimeout())
            .retention(Retention.NEEDED)
            .build()
        : OPTIONS;
  }

  /**
   * Returns the invariants that all replicas of a log share. A log that is created or bootstrapped
   * again reuses terms and indexes, but has another storage id or formation id.
   */
  Invariants invariants(String storageId, UUID formation) {
    return invariants.computeIfAbsent(
        new LogIdentity(storageId, formation), log -> Invariants.forWholeNodes());
  }

  long distanceNanos(NodeId from, NodeId to) {
    return from.equals(far) || to.equals(far) ? farNanos : 0;
  }

  /** Runs the delivery of a frame as soon as the node's process can read it. */
  void deliver(NodeId to, Runnable delivery) {
    for (Server server : servers) {
      if (server.id.equals(to)) {
        server.process().ifPresent(process -> process.receive(delivery));
      }
    }
  }

  boolean isFar(Server server) {
    return distanceNanos(server.id, server.id) > 0;
  }

  /** Starts a cluster of three members with the given logs. */
  void startMembers(List<String> logs) {
    startMembers(3, logs);
  }

  void startMembers(int count, List<String> logs) {
    List<Server> first = servers.subList(0, count);
    for (Server server : first) {
      server.role = Server.Role.VOTER;
      first.forEach(member -> server.members.add(member.id));
      server.logs.addAll(logs);
      server.switchOn();
    }
  }

  /** The highest end offset that any replica of an indexed log has known as committed. */
  long committedEnd(String storageId) {
    long end = 0;
    for (Replica replica : indexedReplicas) {
      if (replica.config().storageId().equals(storageId)) {
        end = Math.max(end, replica.reader().endOffset());
      }
    }
    return end;
  }

  List<Server> where(Predicate<Server> which) {
    return servers.stream().filter(which).toList();
  }

  List<Server> members() {
    return where(Server::isMember);
  }

  /** The processes that can accept calls now. */
  List<NodeProcess> running() {
    return servers.stream()
        .flatMap(server -> server.process().stream())
        .filter(process -> process.agent().isPresent() && !process.isPaused())
        .toList();
  }

  List<Server> with(Server.Role role) {
    return where(server -> server.role == role);
  }

  @Override
  public String toString() {
    return where(Server::isOn).stream().map(one -> "\n  " + one).collect(Collectors.joining());
  }
}
