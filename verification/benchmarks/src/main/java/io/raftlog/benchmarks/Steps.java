package io.raftlog.benchmarks;

import io.raftlog.benchmarks.contender.AccessLog;
import io.raftlog.benchmarks.contender.ContenderKind;
import io.raftlog.benchmarks.contender.Payloads;
import io.raftlog.benchmarks.contender.Route;
import io.raftlog.benchmarks.load.Load;
import io.raftlog.benchmarks.load.Step;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Plans the warm-up and measurement steps of the workloads {@code peers} and {@code append}. Used
 * by one thread.
 */
final class Steps {
  /**
   * The contenders that are less than half as fast as raftlog with 1 KiB records. To save time,
   * they skip the other record sizes.
   */
  private static final Set<ContenderKind> FAR_BEHIND =
      Set.of(ContenderKind.JRAFT, ContenderKind.RATIS, ContenderKind.DLEDGER);

  private static final int KIB = 1_024;
  private static final int MANY_IN_FLIGHT = 1_024;
  private static final int FEW_IN_FLIGHT = 16;
  private static final int WAITING_THREADS = 64;

  private final Payloads kibibyte = new Payloads(KIB);
  private final List<Step> steps = new ArrayList<>();
  private final Options options;

  private Steps(Options options) {
    this.options = options;
  }

  /**
   * Returns the steps of {@code peers}. The steps common to all contenders come first, so that
   * every contender is equally warm when a step is measured.
   */
  static List<Step> ofPeers(Options options, ContenderKind kind, int round) throws IOException {
    Steps plan = new Steps(options);
    plan.addCells(kind);
    if (kind == ContenderKind.RAFTLOG || kind == ContenderKind.KAFKA_TUNED_FLUSH) {
      plan.addPair(Route.MANY_LOGS, MANY_IN_FLIGHT, options.warmUp(), round);
    }
    if (kind == ContenderKind.RAFTLOG) {
      plan.addPair(Route.ALL_NODES, FEW_IN_FLIGHT, options.warmUp().dividedBy(2), round);
    }
    return plan.steps;
  }

  private void addCells(ContenderKind kind) throws IOException {
    Duration half = options.warmUp().dividedBy(2);
    warmUp(Route.LEADER, MANY_IN_FLIGHT, half);
    measure(kibibyte, Route.LEADER, 1, half);
    measure(kibibyte, Route.LEADER, MANY_IN_FLIGHT, settling());
    // Warm up for longer, because the JIT has not compiled the compression code yet.
    measure(AccessLog.payloads(options.text()), Route.LEADER, MANY_IN_FLIGHT, half.dividedBy(2));
    if (!FAR_BEHIND.contains(kind)) {
      measure(new Payloads(100), Route.LEADER, MANY_IN_FLIGHT, settling());
      measure(new Payloads(16 * KIB), Route.LEADER, MANY_IN_FLIGHT, settling());
    }
  }

  /**
   * Adds measurements of a route and of its baseline route. Their order alternates between rounds,
   * so that drift in the host's speed affects both equally.
   */
  private void addPair(Route route, int inFlight, Duration warmUp, int round) {
    warmUp(route, inFlight, warmUp);
    for (Route next :
        round % 2 == 1 ? List.of(route.base(), route) : List.of(route, route.base())) {
      measure(kibibyte, next, inFlight, settling());
    }
  }

  private Duration settling() {
    return options.duration().dividedBy(10);
  }

  private void warmUp(Route route, int inFlight, Duration warmUp) {
    steps.add(new Step(kibibyte, route, Load.PERMIT, inFlight, warmUp, Duration.ZERO));
  }

  private void measure(Payloads payloads, Route route, int inFlight, Duration warmUp) {
    steps.add(new Step(payloads, route, Load.PERMIT, inFlight, warmUp, options.duration()));
  }

  /**
   * Returns the steps of {@code append} for one payload size. All loads first run for an equal part
   * of the warm-up, and are then measured in turn.
   */
  static List<Step> ofAppend(Options options, Payloads payloads, Duration warmUp) {
    int count = options.loads().stream().mapToInt(load -> inFlight(options, load).size()).sum();
    List<Step> steps = new ArrayList<>();
    for (boolean isWarm : List.of(false, true)) {
      Duration before = isWarm ? options.duration().dividedBy(5) : warmUp.dividedBy(count);
      Duration measured = isWarm ? options.duration() : Duration.ZERO;
      for (Load load : options.loads()) {
        for (int inFlight : inFlight(options, load)) {
          steps.add(new Step(payloads, Route.LEADER, load, inFlight, before, measured));
        }
      }
    }
    return steps;
  }

  private static List<Integer> inFlight(Options options, Load load) {
    return switch (load) {
      case PERMIT -> options.inFlight();
      case BULK -> List.of(MANY_IN_FLIGHT);
      case THREADS -> List.of(WAITING_THREADS);
    };
  }
}
