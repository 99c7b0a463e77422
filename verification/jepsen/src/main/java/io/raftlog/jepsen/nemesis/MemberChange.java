package io.raftlog.jepsen.nemesis;

import io.raftlog.jepsen.cluster.Cluster;
import io.raftlog.jepsen.history.Event;
import io.raftlog.jepsen.history.HistoryWriter;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/** Adds, removes or replaces one node during a round of faults. Owned by the nemesis' thread. */
public final class MemberChange {
  /** The minimum cluster size. With fewer voters, most faults would leave no majority. */
  public static final int MIN_VOTERS = 3;

  private final Cluster cluster;
  private final HistoryWriter history;
  private final String request;

  private MemberChange(Cluster cluster, HistoryWriter history, String request) {
    this.cluster = cluster;
    this.history = history;
    this.request = request;
  }

  /**
   * Chooses a random membership change, and starts the joining node, if any. Half of the removals
   * and replacements target the leader.
   */
  static MemberChange prepare(Cluster cluster, HistoryWriter history, SplittableRandom random)
      throws InterruptedException {
    Set<String> next = new TreeSet<>(cluster.nodes());
    List<String> spares = Target.shuffled(cluster.containers(), random);
    spares.removeAll(next);
    boolean joins = !spares.isEmpty() && (next.size() == MIN_VOTERS || random.nextBoolean());
    boolean leaves = !joins || random.nextBoolean();
    String request = !joins ? "remove" : leaves ? "replace" : "add";
    if (leaves) {
      String old =
          (random.nextBoolean() ? Target.LEADER : Target.FOLLOWER).draw(cluster, random).get(0);
      next.remove(old);
      request += " " + old;
    }
    if (joins) {
      next.add(spares.get(0));
      request += " " + spares.get(0);
    }
    cluster.beginChange(next).forEach(node -> history.nemesis(Event.NOT_STARTED, "none", node));
    return new MemberChange(cluster, history, request);
  }

  /** Sends the change request to a random healthy node, without waiting for the result. */
  void request(SplittableRandom random) throws InterruptedException {
    List<String> up = List.copyOf(cluster.topology().up());
    if (!up.isEmpty()) {
      String node = up.get(random.nextInt(up.size()));
      history.nemesis(Event.CHANGE, "none", request + " through " + node);
      cluster.send(node, request);
    }
  }

  /** Retries the request until the membership change completes. Returns false on timeout. */
  boolean finish() throws InterruptedException {
    if (!cluster.askAny(request)) {
      history.nemesis(Event.NOT_CHANGED, "none", request + " did not complete");
      return false;
    }
    history.nemesis(Event.CHANGED, "none", request);
    for (String node : cluster.endChange()) {
      history.nemesis(Event.NOT_CHANGED, "none", node + " does not know that it was removed");
    }
    return true;
  }
}
