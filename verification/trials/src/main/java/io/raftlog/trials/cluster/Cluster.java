package io.raftlog.trials.cluster;

import io.raftlog.LogStatus;
import io.raftlog.RaftLog;
import io.raftlog.harness.FreePorts;
import io.raftlog.harness.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** A cluster whose nodes all run in this JVM. Thread-safe. */
public final class Cluster implements AutoCloseable {
  public static final List<String> NODE_IDS = List.of("n1", "n2", "n3");
  private static final Duration ELECTION_LIMIT = Duration.ofSeconds(30);

  private final Map<String, String> addresses;
  private final List<Member> members;

  private Cluster(Map<String, String> addresses, List<Member> members) {
    this.addresses = addresses;
    this.members = members;
  }

  /**
   * Starts three nodes on free ports. Each stores its data in a subdirectory of the given
   * directory.
   */
  public static Cluster start(Path directory) {
    return start(directory, FreePorts.addressesFor(NODE_IDS));
  }

  /**
   * Starts a node for each address. Each stores its data in the subdirectory that is named after
   * its ID.
   */
  public static Cluster start(Path directory, Map<String, String> addresses) {
    List<Member> started = new ArrayList<>();
    try {
      for (String id : addresses.keySet()) {
        started.add(Member.start(id, directory.resolve(id), addresses));
      }
    } catch (RuntimeException e) {
      started.forEach(Member::close);
      throw e;
    }
    return new Cluster(addresses, List.copyOf(started));
  }

  public Map<String, String> addresses() {
    return addresses;
  }

  public List<Member> members() {
    return members;
  }

  /** Returns a supplier of each node's log, because a restarted node has a new {@link RaftLog}. */
  public List<Supplier<RaftLog>> logs() {
    List<Supplier<RaftLog>> logs = new ArrayList<>();
    for (Member member : members) {
      logs.add(member::log);
    }
    return logs;
  }

  /** Returns the leader. If there is none, waits for an election. */
  public Member awaitLeader() throws InterruptedException {
    return Waiting.forValue("a leader", ELECTION_LIMIT, this::leader);
  }

  /**
   * Finds the leader with the highest term among the running nodes. A deposed leader may not know
   * yet that it was replaced.
   */
  private Optional<Member> leader() {
    return members.stream()
        .filter(member -> !member.isDead())
        .filter(member -> member.status().role() == LogStatus.Role.LEADER)
        .max(Comparator.comparingLong(member -> member.status().term()));
  }

  @Override
  public void close() {
    members.forEach(Member::close);
  }
}
