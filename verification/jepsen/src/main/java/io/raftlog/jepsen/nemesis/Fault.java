package io.raftlog.jepsen.nemesis;

import io.raftlog.jepsen.cluster.Capabilities;
import io.raftlog.jepsen.cluster.Cluster;
import io.raftlog.jepsen.cluster.LinkShape;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;

/**
 * The faults that the nemesis can inject. At any time, at most one fault of each group is active.
 */
public enum Fault {
  /** A process is killed. */
  KILL_ONE(Group.KILL, (c, r) -> Strikes.kill(c, Target.ONE.draw(c, r))),
  /** The leader's process is killed. */
  KILL_LEADER(Group.KILL, (c, r) -> Strikes.kill(c, Target.LEADER.draw(c, r))),
  /** A majority of the processes is killed simultaneously. */
  KILL_MAJORITY(Group.KILL, (c, r) -> Strikes.kill(c, Target.MAJORITY.draw(c, r))),
  /** All processes are killed simultaneously. */
  KILL_ALL(Group.KILL, (c, r) -> Strikes.kill(c, Target.ALL.draw(c, r))),

  /** A process is paused. */
  PAUSE_ONE(Group.PAUSE, (c, r) -> Strikes.pause(c, Target.ONE.draw(c, r))),
  /** The leader's process is paused. */
  PAUSE_LEADER(Group.PAUSE, (c, r) -> Strikes.pause(c, Target.LEADER.draw(c, r))),
  /** A majority of the processes is paused. */
  PAUSE_MAJORITY(Group.PAUSE, (c, r) -> Strikes.pause(c, Target.MAJORITY.draw(c, r))),

  /** A minority and a majority cannot reach each other. */
  PARTITION_HALVES(Group.PARTITION, (c, r) -> Strikes.cut(c, r, Cut.HALVES, Target.ALL)),
  /** Each node reaches a majority, and no two nodes reach the same one. */
  PARTITION_RING(Group.PARTITION, (c, r) -> Strikes.cut(c, r, Cut.RING, Target.ALL)),
  /** Two halves cannot reach each other, and one node reaches both. */
  PARTITION_BRIDGE(Group.PARTITION, (c, r) -> Strikes.cut(c, r, Cut.BRIDGE, Target.ALL)),
  /** The leader cannot reach any other node. */
  PARTITION_LEADER(Group.PARTITION, (c, r) -> Strikes.cut(c, r, Cut.FIRST, Target.LEADER)),
  /** Packets between two groups of nodes arrive in only one direction. */
  PARTITION_ONE_WAY(Group.PARTITION, (c, r) -> Strikes.cut(c, r, Cut.ONE_WAY, Target.ALL)),
  /** Like {@link #PARTITION_ONE_WAY}, with the leader always in the first group. */
  PARTITION_LEADER_ONE_WAY(
      Group.PARTITION, (c, r) -> Strikes.cut(c, r, Cut.ONE_WAY, Target.LEADER)),

  /** Links are slow. */
  LINK_DELAY(
      Group.LINK,
      (c, r) ->
          Strikes.shape(c, r, new LinkShape(10 + r.nextInt(100), 1 + r.nextInt(80), 0, 0, 0, 0))),
  /** Packets are lost. */
  LINK_LOSS(
      Group.LINK, (c, r) -> Strikes.shape(c, r, new LinkShape(0, 0, 2 + r.nextInt(14), 0, 0, 0))),
  /** Packets arrive twice. */
  LINK_DUPLICATE(
      Group.LINK, (c, r) -> Strikes.shape(c, r, new LinkShape(0, 0, 0, 10 + r.nextInt(40), 0, 0))),
  /** Bits are flipped. */
  LINK_CORRUPT(
      Group.LINK, (c, r) -> Strikes.shape(c, r, new LinkShape(0, 0, 0, 0, 1 + r.nextInt(4), 0))),
  /** Packets overtake each other. */
  LINK_REORDER(
      Group.LINK,
      (c, r) -> Strikes.shape(c, r, new LinkShape(20, 10, 0, 0, 0, 10 + r.nextInt(40)))),

  /** A node's disk is full, so its replica fails. */
  DISK_FULL(Group.DISK, (c, r) -> Strikes.fill(c, Target.ONE.draw(c, r))),
  /** The leader's disk is full. */
  DISK_FULL_LEADER(Group.DISK, (c, r) -> Strikes.fill(c, Target.LEADER.draw(c, r))),

  /** A follower is killed, and starts with an empty disk. */
  WIPE_FOLLOWER(Group.WIPE, (c, r) -> Strikes.wipe(c, Target.FOLLOWER.draw(c, r))),
  /** The leader is killed, and starts with an empty disk. */
  WIPE_LEADER(Group.WIPE, (c, r) -> Strikes.wipe(c, Target.LEADER.draw(c, r))),

  /** A node loses power, and with it its unsynced writes. */
  POWER_ONE(Group.POWER, (c, r) -> Strikes.cutPower(c, Target.ONE.draw(c, r))),
  /** The leader loses power. */
  POWER_LEADER(Group.POWER, (c, r) -> Strikes.cutPower(c, Target.LEADER.draw(c, r))),
  /** A majority loses power simultaneously. */
  POWER_MAJORITY(Group.POWER, (c, r) -> Strikes.cutPower(c, Target.MAJORITY.draw(c, r))),
  /** All nodes lose power simultaneously. */
  POWER_ALL(Group.POWER, (c, r) -> Strikes.cutPower(c, Target.ALL.draw(c, r))),

  /** Wall clocks jump by up to two hours, and back. */
  CLOCK_JUMP(Group.CLOCK, (c, r) -> Strikes.shiftClocks(c, r, Target.MINORITY.draw(c, r))),
  /** All wall clocks jump. */
  CLOCK_JUMP_ALL(Group.CLOCK, (c, r) -> Strikes.shiftClocks(c, r, Target.ALL.draw(c, r))),

  /** The nodes are restarted gracefully, one after another, as an operator does. */
  ROLLING_RESTART(Group.RESTART, (c, r) -> Strikes.rollingRestart(c, Target.ALL.draw(c, r))),

  /** A client's process is killed. */
  CLIENT_KILL(Group.CLIENT, (c, r) -> Strikes.kill(c, Target.CLIENT.draw(c, r))),
  /** A client's process is paused. */
  CLIENT_PAUSE(Group.CLIENT, (c, r) -> Strikes.pause(c, Target.CLIENT.draw(c, r))),
  /** Each client is partitioned from the member that serves it. */
  CLIENT_PARTITION_MEMBER(Group.CLIENT, (c, r) -> Strikes.cutFromServingMembers(c)),
  /** A client is partitioned from all members. */
  CLIENT_PARTITION_ALL(Group.CLIENT, (c, r) -> Strikes.isolate(c, Target.CLIENT.draw(c, r), true)),
  /** The requests of all clients reach the members, but every response is dropped. */
  CLIENT_PARTITION_REPLIES(Group.CLIENT, (c, r) -> Strikes.isolate(c, c.clients(), false));

  /** Groups of faults that exclude each other. */
  enum Group {
    KILL,
    PAUSE,
    PARTITION,
    LINK,
    DISK,
    WIPE,
    POWER,
    CLOCK,
    RESTART,
    CLIENT
  }

  private interface Arm {
    Strike strike(Cluster cluster, SplittableRandom random) throws InterruptedException;
  }

  private final Group group;

  @SuppressWarnings("ImmutableEnumChecker") // a lambda without captured state
  private final Arm arm;

  Fault(Group group, Arm arm) {
    this.group = group;
    this.arm = arm;
  }

  Group group() {
    return group;
  }

  Strike strike(Cluster cluster, SplittableRandom random) throws InterruptedException {
    return arm.strike(cluster, random);
  }

  /** Whether this fault wipes a disk. */
  public boolean isWipe() {
    return group == Group.WIPE;
  }

  /** Whether this fault needs containers with clients. */
  public boolean needsClients() {
    return group == Group.CLIENT;
  }

  /** The name on the command line and in reports. */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Whether this machine has the capabilities for this fault. */
  boolean isPossible(Capabilities capabilities) {
    if (this == LINK_REORDER) {
      return capabilities.netem().isEmpty();
    }
    if (this == LINK_LOSS || this == LINK_DUPLICATE) {
      return capabilities.rules().isEmpty() || capabilities.netem().isEmpty();
    }
    return switch (group) {
      case PARTITION -> capabilities.rules().isEmpty();
      case CLIENT -> this == CLIENT_KILL || this == CLIENT_PAUSE || capabilities.rules().isEmpty();
      case DISK, POWER -> capabilities.volumes().isEmpty();
      case CLOCK -> capabilities.clock().isEmpty();
      case KILL, PAUSE, LINK, WIPE, RESTART -> true;
    };
  }

  /**
   * Finds faults by their own names or their group's name.
   *
   * @param names names separated by commas, or {@code all}, or {@code none}
   * @throws IllegalArgumentException if a name is unknown
   */
  public static List<Fault> named(String names) {
    if (names.equals("all")) {
      return List.of(values());
    }
    if (names.equals("none")) {
      return List.of();
    }
    List<String> given = List.of(names.split(",", -1));
    List<Fault> found =
        List.of(values()).stream()
            .filter(f -> given.contains(f.label()) || given.contains(f.groupLabel()))
            .toList();
    for (String name : given) {
      if (found.stream().noneMatch(f -> name.equals(f.label()) || name.equals(f.groupLabel()))) {
        throw new IllegalArgumentException("no such fault: " + name);
      }
    }
    return found;
  }

  private String groupLabel() {
    return group.name().toLowerCase(Locale.ROOT);
  }
}
