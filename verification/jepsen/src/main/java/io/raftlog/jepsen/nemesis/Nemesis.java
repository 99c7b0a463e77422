package io.raftlog.jepsen.nemesis;

import io.raftlog.jepsen.cluster.Cluster;
import io.raftlog.jepsen.history.Event;
import io.raftlog.jepsen.history.HistoryWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/**
 * Injects faults in rounds of random length, and heals each round's faults before the next round.
 * Every fault is drawn once before any is repeated. A round often combines faults of different
 * groups.
 */
public final class Nemesis {
  private static final double COMBINES = 0.4;
  private static final int MIN_QUIET_MILLIS = 3_000;
  private static final int MAX_QUIET_MILLIS = 9_000;
  private static final int MIN_STRIKE_MILLIS = 4_000;
  private static final int MAX_STRIKE_MILLIS = 14_000;

  /**
   * The maximum delay between requesting a membership change and injecting the faults that
   * interrupt it.
   */
  private static final int MAX_HEAD_START_MILLIS = 300;

  private record Active(Fault fault, Strike strike) {}

  private final Cluster cluster;
  private final HistoryWriter history;
  private final SplittableRandom random;
  private final List<Fault> faults;
  private final Deque<Fault> upcoming = new ArrayDeque<>();
  private final Deque<Active> active = new ArrayDeque<>();
  private volatile String doing = "quiet";

  /**
   * Creates a nemesis.
   *
   * @param wanted the faults to inject; those that this machine does not support are skipped
   */
  public Nemesis(
      Cluster cluster, HistoryWriter history, SplittableRandom random, List<Fault> wanted) {
    this.cluster = cluster;
    this.history = history;
    this.random = random;
    this.faults =
        wanted.stream().filter(fault -> fault.isPossible(cluster.capabilities())).toList();
  }

  /** The names of the active faults, for progress reports. Thread-safe. */
  public String doing() {
    return doing;
  }

  /** The faults that this nemesis injects. */
  public List<Fault> faults() {
    return faults;
  }

  /**
   * Injects faults until the time is up, and then heals all of them.
   *
   * @param changesMembers whether each round also changes the members. A change that does not
   *     complete ends the run early
   */
  public void run(long seconds, boolean changesMembers) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    while (sleep(MIN_QUIET_MILLIS, MAX_QUIET_MILLIS, deadline)) {
      checkNodes();
      if (changesMembers) {
        if (!strikeDuringAChange(deadline)) {
          return;
        }
      } else if (!faults.isEmpty()) {
        strike();
        sleep(MIN_STRIKE_MILLIS, MAX_STRIKE_MILLIS, deadline);
        heal();
      }
      cluster
          .awaitReadmission()
          .forEach(node -> history.nemesis(Event.NOT_READMITTED, "none", node));
      cluster.awaitClients().forEach(client -> history.nemesis(Event.NOT_SERVED, "none", client));
    }
  }

  private boolean strikeDuringAChange(long deadline) throws InterruptedException {
    MemberChange change = MemberChange.prepare(cluster, history, random.split());
    if (random.nextBoolean()) {
      change.request(random.split());
      sleep(0, MAX_HEAD_START_MILLIS, deadline);
    }
    if (!faults.isEmpty()) {
      strike();
      change.request(random.split());
      sleep(MIN_STRIKE_MILLIS, MAX_STRIKE_MILLIS, deadline);
      heal();
    }
    return change.finish();
  }

  /** Sleeps for a random time. Returns false if the deadline has passed. */
  private boolean sleep(int minMillis, int maxMillis, long deadline) throws InterruptedException {
    long millis = random.nextLong(minMillis, maxMillis);
    long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
    if (left <= 0) {
      return false;
    }
    TimeUnit.MILLISECONDS.sleep(Math.min(left, millis));
    return true;
  }

  private void strike() throws InterruptedException {
    int together = 1;
    while (together < 3 && random.nextDouble() < COMBINES) {
      together++;
    }
    Set<Fault.Group> groups = EnumSet.noneOf(Fault.Group.class);
    for (Fault fault : draw(together)) {
      if (groups.add(fault.group())) {
        begin(fault);
      }
    }
  }

  private List<Fault> draw(int count) {
    List<Fault> drawn = new ArrayList<>();
    while (drawn.size() < count) {
      if (upcoming.isEmpty()) {
        upcoming.addAll(Target.shuffled(faults, random));
      }
      drawn.add(upcoming.remove());
    }
    return drawn;
  }

  private void begin(Fault fault) throws InterruptedException {
    SplittableRandom own = random.split();
    doing = doing.equals("quiet") ? fault.label() : doing + " + " + fault.label();
    history.nemesis(Event.STRIKE, fault.label(), "begins");
    try {
      Strike strike = fault.strike(cluster, own);
      active.push(new Active(fault, strike));
      history.nemesis(Event.STRUCK, fault.label(), strike.value());
    } catch (NodeDidNotStartException e) {
      active.push(new Active(fault, new Strike("", () -> {})));
      history.nemesis(Event.NOT_STARTED, fault.label(), String.valueOf(e.getMessage()));
    }
  }

  private void heal() throws InterruptedException {
    while (!active.isEmpty()) {
      Active one = active.pop();
      try {
        one.strike().cure().heal();
      } catch (NodeDidNotStartException e) {
        history.nemesis(Event.NOT_STARTED, one.fault().label(), String.valueOf(e.getMessage()));
      }
      history.nemesis(Event.HEAL, one.fault().label(), one.strike().value());
    }
    doing = "quiet";
    checkNodes();
  }

  /**
   * Records the nodes that have stopped unexpectedly, and restarts any node whose process has
   * exited.
   */
  public void checkNodes() throws InterruptedException {
    cluster.takeStops().forEach(stop -> history.nemesis(Event.STOPPED, "none", stop));
    for (String node : cluster.dead()) {
      history.nemesis(Event.DIED, "none", node);
      cluster.noticeDeath(node);
      List<String> failed = cluster.start(List.of(node));
      if (!failed.isEmpty()) {
        history.nemesis(Event.NOT_STARTED, "none", node);
      }
    }
  }
}
