package io.raftlog.simulation.cluster;

import io.raftlog.internal.format.entry.Lz4;
import io.raftlog.internal.format.entry.Membership;
import io.raftlog.internal.format.message.Envelope;
import io.raftlog.internal.replica.Replica;
import io.raftlog.simulation.checkers.Violation;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * State that all parts of a run share: settings, event queue, counters, trace, and the first
 * violation. Owned by the run's thread.
 */
public final class World {
  static {
    // The sizes of compressed entries affect a run. The Java codec writes the same blocks on every
    // platform, so that a seed replays anywhere.
    System.setProperty(Lz4.NATIVE_PROPERTY, "false");
    if (Lz4.isNative()) {
      throw new IllegalStateException(
          "the simulator needs LZ4's Java codec, but the native codec is loaded; pass -D%s=false"
              .formatted(Lz4.NATIVE_PROPERTY));
    }
  }

  public final Settings settings;
  public final EventQueue queue = new EventQueue();
  public final Counters counters = new Counters();
  public final Trace trace;
  public final Formats formats;

  /**
   * Whether the run measures the cost of calls. Only the network and the disks then take time, no
   * server is far away, and the first server leads every log. Set this before creating any server.
   */
  public boolean isMeasuring;

  /** Whether a trial has let a second history begin; see {@link SimulatedDisk#markDiverged}. */
  boolean hasTwoHistories;

  private final SeededRandom seeds;
  private @Nullable Violation violation;
  private @Nullable Milestone milestone;
  private Consumer<Replica> openListener = replica -> {};
  private Consumer<Envelope> snapshotListener = firstPart -> {};
  private BiConsumer<SimulatedNode, Membership> membershipListener = (leader, membership) -> {};

  /**
   * The largest difference between two election timeouts; 0 to let the replicas draw them as usual.
   */
  private long electionSpreadNanos;

  public World(Settings settings, SeededRandom seeds, Trace trace) {
    this.settings = settings;
    this.seeds = seeds;
    this.trace = trace;
    this.formats = new Formats(seeds.aside(8), counters);
  }

  /**
   * Creates a generator without affecting the random numbers of other components. A component can
   * therefore be added to the simulator without changing the runs of existing seeds.
   */
  public SeededRandom randomAside(long salt) {
    return seeds.aside(salt);
  }

  /** Draws the longest time for which the tasks of a simulated thread wait to be run. */
  public long drawThreadLatency(SeededRandom random, long fromNanos, long toNanos) {
    return isMeasuring ? 1 : random.logUniform(fromNanos, toNanos);
  }

  /** Creates an independent generator for a part of the run. */
  public SeededRandom newRandom() {
    return seeds.fork();
  }

  /**
   * Runs an action once, when the next vote becomes durable or the next leader is elected, on any
   * node.
   */
  void atNextMilestone(Milestone action) {
    milestone = action;
  }

  /** Called when a node's vote has become durable, or when the node was elected. */
  void reachedMilestone(String node, boolean leads) {
    Milestone action = milestone;
    milestone = null;
    if (action != null) {
      action.reached(node, leads);
    }
  }

  /** Sets the listener for each membership that a leader appends. */
  public void onMembership(BiConsumer<SimulatedNode, Membership> listener) {
    membershipListener = listener;
  }

  void membershipAppended(SimulatedNode leader, Membership membership) {
    membershipListener.accept(leader, membership);
  }

  /** Sets the listener that gets each replica before its first round. */
  public void onOpen(Consumer<Replica> listener) {
    openListener = listener;
  }

  void opened(Replica replica) {
    openListener.accept(replica);
  }

  void onSnapshot(Consumer<Envelope> listener) {
    snapshotListener = listener;
  }

  /** Called when the first part of a snapshot arrives. */
  void snapshotBegins(Envelope firstPart) {
    counters.add("snapshot.begun");
    snapshotListener.accept(firstPart);
  }

  /** An action for when a node's vote has become durable, or when the node was elected. */
  interface Milestone {
    void reached(String node, boolean leads);
  }

  /**
   * Limits how far election timeouts are above the shortest one. Only for the measurement of
   * elections.
   */
  public void spreadElections(long nanos) {
    electionSpreadNanos = nanos;
  }

  /** Creates the generator from which a replica draws its timeouts. */
  RandomGenerator newReplicaRandom() {
    SeededRandom random = newRandom();
    return electionSpreadNanos == 0 ? random : new NarrowRandom(random, electionSpreadNanos);
  }

  private record NarrowRandom(SeededRandom random, long spread) implements RandomGenerator {
    @Override
    public long nextLong() {
      return random.nextLong();
    }

    @Override
    public long nextLong(long bound) {
      return random.nextLong(Math.min(bound, spread));
    }
  }

  /**
   * Runs an action, and records a violation or an exception that it throws. The exception is not
   * rethrown, because the calling production code could swallow it.
   */
  public void watch(Runnable action) {
    try {
      action.run();
    } catch (Violation e) {
      report(e);
    } catch (RuntimeException | AssertionError | LinkageError e) {
      Violation wrapped = new Violation("Unexpected", e.toString());
      wrapped.initCause(e);
      report(wrapped);
    }
  }

  public void report(Violation seen) {
    if (violation == null) {
      violation = seen;
    }
  }

  /** Throws the first violation, if there was one, to end the run. */
  public void check() {
    if (violation != null) {
      throw violation;
    }
  }

  public long now() {
    return queue.nowNanos();
  }

  public void trace(
      String what, String where, long number, java.util.function.Supplier<String> detail) {
    trace.add(queue.nowNanos(), what, where, number, detail);
  }
}
