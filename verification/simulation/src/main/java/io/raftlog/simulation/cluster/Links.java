package io.raftlog.simulation.cluster;

import java.util.function.BiPredicate;

/** Says which node can send to which other node. */
public final class Links {
  private final int nodes;
  private final boolean[][] cut;
  private final boolean[] starved;

  Links(int nodes) {
    this.nodes = nodes;
    this.cut = new boolean[nodes][nodes];
    this.starved = new boolean[nodes];
  }

  boolean isCut(int from, int to) {
    return cut[from][to];
  }

  /**
   * From now on, the node receives no messages that carry entries. It still receives all others.
   */
  public void starve(int node) {
    starved[node] = true;
  }

  /** Ends {@link #starve} for one node. */
  public void feed(int node) {
    starved[node] = false;
  }

  /** Ends {@link #starve} for all nodes. */
  public void feedAll() {
    java.util.Arrays.fill(starved, false);
  }

  boolean isStarved(int node) {
    return starved[node];
  }

  public void cut(int from, int to) {
    cut[from][to] = true;
  }

  public void cutBothWays(int one, int other) {
    cut[one][other] = true;
    cut[other][one] = true;
  }

  /** Cuts each direction of a link for which the predicate of sender and receiver is true. */
  public void cutWhere(BiPredicate<Integer, Integer> which) {
    for (int from = 0; from < nodes; from++) {
      for (int to = 0; to < nodes; to++) {
        cut[from][to] |= from != to && which.test(from, to);
      }
    }
  }

  public void heal(int one, int other) {
    cut[one][other] = false;
    cut[other][one] = false;
  }

  public void healAll() {
    for (boolean[] row : cut) {
      java.util.Arrays.fill(row, false);
    }
  }
}
