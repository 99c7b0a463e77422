package io.raftlog.jepsen.cluster;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The state of a cluster: which nodes are up, and which links are cut. Immutable.
 *
 * @param nodes all nodes
 * @param up the nodes that run and are not impaired
 * @param cut the directions in which no packet arrives
 * @param voterSets the voters; during a membership change, both the old set and the new set
 */
public record Topology(
    List<String> nodes, Set<String> up, Set<Direction> cut, List<Set<String>> voterSets) {
  /**
   * One direction of the link between two nodes.
   *
   * @param from the sender
   * @param to the receiver
   */
  public record Direction(String from, String to) implements Comparable<Direction> {
    @Override
    public int compareTo(Direction other) {
      return toString().compareTo(other.toString());
    }

    @Override
    public String toString() {
      return from + ">" + to;
    }
  }

  /** Copies the collections. */
  public Topology {
    nodes = List.copyOf(nodes);
    up = Collections.unmodifiableSet(new TreeSet<>(up));
    cut = Collections.unmodifiableSet(new TreeSet<>(cut));
    voterSets = voterSets.stream().map(Set::copyOf).toList();
  }

  /** A topology in which all nodes are voters. */
  public Topology(List<String> nodes, Set<String> up, Set<Direction> cut) {
    this(nodes, up, cut, List.of(Set.copyOf(nodes)));
  }

  /**
   * Whether a group of healthy, mutually reachable nodes contains a majority of every voter set.
   */
  public boolean majorityCanTalk() {
    for (int chosen = 0; chosen < 1 << nodes.size(); chosen++) {
      if (isQuorum(chosen) && canTalk(chosen)) {
        return true;
      }
    }
    return false;
  }

  private boolean isQuorum(int chosen) {
    Predicate<String> isChosen = node -> (chosen >> nodes.indexOf(node) & 1) != 0;
    return voterSets.stream()
        .allMatch(voters -> voters.stream().filter(isChosen).count() > voters.size() / 2);
  }

  private boolean canTalk(int chosen) {
    for (int a = 0; a < nodes.size(); a++) {
      if ((chosen >> a & 1) == 0) {
        continue;
      }
      if (!up.contains(nodes.get(a))) {
        return false;
      }
      for (int b = 0; b < nodes.size(); b++) {
        if ((chosen >> b & 1) != 0
            && a != b
            && cut.contains(new Direction(nodes.get(a), nodes.get(b)))) {
          return false;
        }
      }
    }
    return true;
  }
}
