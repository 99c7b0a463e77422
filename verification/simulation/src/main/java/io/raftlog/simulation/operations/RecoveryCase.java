package io.raftlog.simulation.operations;

import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.operations.Callers.Kind;
import java.util.ArrayList;
import java.util.List;

/**
 * The parameters of one run of {@link RecoveryScenario}.
 *
 * @param caller the kind of call that the load consists of
 * @param place where the caller runs
 * @param fault what fails
 * @param faultSeconds how long the fault lasts
 * @param diskHeadroom the capacity of each disk, as a multiple of the load
 * @param linkHeadroom the capacity of a client's link, as a multiple of the load
 * @param roundTripMillis the round-trip time between any two processes
 * @param otherLogs the number of further logs, to each of which the caller appends once a second
 */
record RecoveryCase(
    Kind caller,
    Place place,
    Fault fault,
    int faultSeconds,
    int diskHeadroom,
    int linkHeadroom,
    int roundTripMillis,
    int otherLogs) {
  enum Place {
    CLIENT,
    FOLLOWER
  }

  enum Fault {
    CALLER_PARTITIONED,
    CALLER_LINK_FLAPS,
    MAJORITY_LOST,
    ALL_DISKS_STALL,
    ALL_DISKS_FULL,
    LEADER_DISK_STALLS,
    /** The client's member, or the follower's leader, is down. */
    MEMBER_CRASHED,
    /** The client's member, or the follower's leader, is paused. */
    MEMBER_PAUSED
  }

  /** The cases of the first seeds, starting with seed 1. */
  static final List<RecoveryCase> FIXED = fixed();

  /** Returns the capacity of the bottleneck, as a multiple of the load. */
  int headroom() {
    return place == Place.CLIENT ? Math.min(diskHeadroom, linkHeadroom) : diskHeadroom;
  }

  private static List<RecoveryCase> fixed() {
    List<RecoveryCase> cases = new ArrayList<>();
    // With little spare capacity, a client's backlog takes longer to drain than its timeout.
    // The long round trip keeps a command that is sent at its deadline from completing in time.
    cases.add(
        new RecoveryCase(Kind.PRODUCER, Place.CLIENT, Fault.CALLER_PARTITIONED, 70, 10, 3, 30, 0));
    cases.add(
        new RecoveryCase(Kind.COMMAND, Place.CLIENT, Fault.CALLER_PARTITIONED, 160, 10, 3, 200, 0));
    cases.add(
        new RecoveryCase(Kind.READ, Place.CLIENT, Fault.CALLER_PARTITIONED, 60, 10, 2, 30, 0));
    for (Kind caller : Kind.values()) {
      for (Place place : Place.values()) {
        cases.add(new RecoveryCase(caller, place, Fault.CALLER_PARTITIONED, 40, 10, 10, 30, 0));
        cases.add(new RecoveryCase(caller, place, Fault.ALL_DISKS_STALL, 20, 10, 10, 30, 1));
      }
    }
    // The backlog outlasts the timeout, which leaves a gap in the queued sequence numbers.
    cases.add(
        new RecoveryCase(
            Kind.EXPLICIT_SEQUENCES, Place.CLIENT, Fault.CALLER_PARTITIONED, 160, 10, 2, 30, 0));
    // The backlog keeps the disks so far behind that no member is ready.
    cases.add(
        new RecoveryCase(Kind.COMMAND, Place.CLIENT, Fault.CALLER_PARTITIONED, 24, 2, 30, 30, 0));
    // The commands keep the disks behind for the other log too.
    cases.add(new RecoveryCase(Kind.COMMAND, Place.CLIENT, Fault.ALL_DISKS_STALL, 14, 2, 30, 2, 1));
    // Commands time out waiting for the disks, and the application retries them.
    for (Place place : Place.values()) {
      cases.add(new RecoveryCase(Kind.COMMAND, place, Fault.ALL_DISKS_STALL, 70, 2, 30, 2, 1));
    }
    // The client fails over while the disks work off its backlog, and resends that backlog.
    cases.add(
        new RecoveryCase(Kind.TABLE_CHANGE, Place.CLIENT, Fault.ALL_DISKS_STALL, 81, 3, 13, 5, 1));
    return List.copyOf(cases);
  }

  /** Returns one of the {@link #FIXED} cases, and a random case for any other seed. */
  static RecoveryCase of(long seed) {
    if (seed >= 1 && seed <= FIXED.size()) {
      return FIXED.get((int) seed - 1);
    }
    SeededRandom random = new SeededRandom(seed).aside(1);
    return new RecoveryCase(
        random.pick(List.of(Kind.values())),
        random.pick(List.of(Place.values())),
        random.pick(List.of(Fault.values())),
        (int) random.logUniform(2, 180),
        (int) random.logUniform(2, 30),
        (int) random.logUniform(2, 30),
        (int) random.logUniform(1, 40),
        random.pick(List.of(0, 1, 2)));
  }
}
