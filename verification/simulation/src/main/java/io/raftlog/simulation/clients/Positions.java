package io.raftlog.simulation.clients;

import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.replica.log.ControlOutcome;
import io.raftlog.simulation.checkers.RecordKey;
import io.raftlog.simulation.checkers.Violation;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A model of the durable subscriptions in a committed log: the owners and positions of each. Checks
 * the log's control runs, and the outcomes that the owners received.
 */
final class Positions {
  /** A control run of an owner, and the outcome that the owner received. */
  record Told(ControlRun.OfSubscription run, ControlOutcome outcome) {}

  private record Owner(String name, long generation) {}

  private record State(long generation, long position) {}

  private final Map<String, State> states = new HashMap<>();
  private final Map<Owner, Long> began = new HashMap<>();
  private final Map<Owner, Long> reached = new HashMap<>();

  /** Applies the next control run of the log, and checks that it was valid. */
  void add(long index, ControlRun.OfSubscription run) {
    String name = run.subscription().toString();
    State state = states.get(name);
    if (run instanceof ControlRun.Claim claim) {
      Violation.unless(
          claim.replaces() == (state == null ? 0 : state.generation()),
          "PositionFencing",
          () -> "entry " + index + " holds " + claim + ", in force is " + state);
      long position = state == null ? claim.position() : state.position();
      states.put(name, new State(index, position));
      began.put(new Owner(name, index), position);
      reached.put(new Owner(name, index), position);
      return;
    }
    long generation =
        run instanceof ControlRun.Position moved
            ? moved.generation()
            : ((ControlRun.Removal) run).generation();
    Violation.unless(
        state != null && state.generation() == generation,
        "PositionFencing",
        () -> "entry " + index + " holds " + run + ", in force is " + state);
    if (run instanceof ControlRun.Position moved) {
      move(index, moved, state);
    } else {
      states.remove(name);
    }
  }

  private void move(long index, ControlRun.Position moved, @Nullable State state) {
    String name = moved.subscription().toString();
    Violation.unless(
        state != null && state.position() < moved.position(),
        "PositionsMoveForward",
        () -> "entry " + index + " holds " + moved + " after " + state);
    states.put(name, new State(moved.generation(), moved.position()));
    reached.put(new Owner(name, moved.generation()), moved.position());
  }

  /** Checks a successful outcome against the log. */
  void check(Told told) {
    String name = told.run().subscription().toString();
    if (told.run() instanceof ControlRun.Claim) {
      Owner owner = new Owner(name, told.outcome().inForce());
      Long position = began.get(owner);
      Violation.unless(
          position != null && position == told.outcome().next(),
          "ClaimTellsThePosition",
          () -> told + ", but the log has " + position);
    } else if (told.run() instanceof ControlRun.Position moved) {
      Long position = reached.get(new Owner(name, moved.generation()));
      Violation.unless(
          position != null && position >= moved.position(),
          "CommittedPositionIsThere",
          () -> told + ", but the log has " + position);
    }
  }

  /**
   * Checks that a commit's results are in the log exactly if its owner has reached its position.
   */
  void checkResults(ControlRun.Position sent, Set<RecordKey> log) {
    long position =
        reached.getOrDefault(new Owner(sent.subscription().toString(), sent.generation()), -1L);
    String producer = Payloads.firstResult(sent).producer();
    for (int i = 0; i < sent.count(); i++) {
      boolean present = log.contains(new RecordKey(producer, i, 0));
      Violation.unless(
          present == (position >= sent.position()),
          "ResultsWithPosition",
          () -> sent + ": the position is " + position + ", a result is in the log: " + present);
    }
  }

  /** The lowest position; {@code Long.MAX_VALUE} without subscriptions. */
  long lowest() {
    return states.values().stream().mapToLong(State::position).min().orElse(Long.MAX_VALUE);
  }
}
