package io.raftlog.simulation.clients;

import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.KeyProgress;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.replica.log.ControlOutcome;
import io.raftlog.simulation.checkers.RecordKey;
import io.raftlog.simulation.checkers.Violation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A model of the durable subscriptions in a committed log, with the owner and the committed offset
 * of each. It checks that the claims, commits and seeks in the log are valid, and that they match
 * the outcomes that the clients received.
 */
public final class Positions {
  /** An operation on a subscription, and the outcome that its caller received. */
  record Told(ControlRun.OfSubscription run, ControlOutcome outcome) {}

  private record Owner(String name, long generation) {}

  private record State(long generation, long position, @Nullable KeyProgress keys) {}

  /** The generation of a slice that a seek has taken from its owner. */
  private static final long UNOWNED = -1;

  private final Map<SubscriptionId, State> states = new HashMap<>();
  private final Map<Owner, Long> began = new HashMap<>();
  private final Map<Owner, Long> reached = new HashMap<>();
  private final Set<Long> seekNonces = new HashSet<>();
  private long lastSeekIndex;

  /** Applies the next control run of the log, and checks that it was valid. */
  public void add(long index, ControlRun.OfSubscription run) {
    if (run instanceof ControlRun.Seek seek) {
      seek(index, seek);
      return;
    }
    String name = run.subscription().toString();
    State state = states.get(run.subscription());
    if (run instanceof ControlRun.Claim claim) {
      Violation.unless(
          state == null
              ? claim.replaces() == 0 && of(run.subscription().group()).isEmpty()
              : isCurrentGeneration(name, state, claim.replaces()),
          "PositionFencing",
          () -> "entry " + index + " holds " + claim + ", in force is " + state);
      long position = state == null ? claim.position() : state.position();
      KeyProgress keys = state == null ? null : state.keys();
      states.put(
          run.subscription(),
          new State(index, position, keys != null && claim.keeps(keys) ? keys : null));
      began.put(new Owner(name, index), position);
      reached.put(new Owner(name, index), position);
      return;
    }
    if (run instanceof ControlRun.StoreBinding binding) {
      Violation.unless(
          state != null && isCurrentGeneration(name, state, binding.generation()),
          "PositionFencing",
          () -> "entry " + index + " holds " + binding + ", in force is " + state);
      return;
    }
    long generation =
        run instanceof ControlRun.Position moved
            ? moved.generation()
            : ((ControlRun.Removal) run).generation();
    Violation.unless(
        state != null
            && (run instanceof ControlRun.Removal
                ? isCurrentGeneration(name, state, generation)
                : state.generation() == generation),
        "PositionFencing",
        () -> "entry " + index + " holds " + run + ", in force is " + state);
    if (run instanceof ControlRun.Position moved) {
      move(index, moved, state);
    } else {
      states.remove(run.subscription());
    }
  }

  /**
   * Whether {@code generation} can be the subscription's current generation. The model does not
   * know which generation a seek assigns, so after a seek it accepts any nonzero value that no
   * claim has used.
   */
  private boolean isCurrentGeneration(String name, State state, long generation) {
    return state.generation() == UNOWNED
        ? generation != 0 && !began.containsKey(new Owner(name, generation))
        : generation == state.generation();
  }

  private void seek(long index, ControlRun.Seek seek) {
    Violation.unless(
        seek.replaces() == lastSeekIndex && seekNonces.add(seek.nonce()),
        "SeeksApplyOnce",
        () -> "entry " + index + " holds " + seek + " after the seek in " + lastSeekIndex);
    lastSeekIndex = index;
    Map<SubscriptionId, Long> old = of(seek.group());
    switch (seek.mode()) {
      case MOVE -> old.keySet().forEach(slice -> disown(slice, seek.position()));
      case REWIND -> old.keySet().forEach(slice -> rewind(slice, seek.position()));
      case SKIP -> old.keySet().forEach(slice -> skip(slice, seek.position()));
      case SLICE -> {
        if (old.size() != seek.slices()) {
          long lowest = old.values().stream().min(Long::compare).orElse(seek.position());
          states.keySet().removeAll(old.keySet());
          for (int i = 0; i < seek.slices(); i++) {
            disown(seek.group().slice(i, seek.slices()), lowest);
          }
        }
      }
      case REMOVE -> states.keySet().removeAll(old.keySet());
      case RESLICE -> reslice(seek, old);
      case PAUSE, RESUME -> {}
    }
  }

  /**
   * Changes a group's slice count. Each new slice starts at the lowest committed offset of the old
   * slices that it shares keys with, which are found by trying every hash value.
   */
  private void reslice(ControlRun.Seek seek, Map<SubscriptionId, Long> old) {
    if (old.size() == seek.slices()) {
      return;
    }
    Map<SubscriptionId, Long> starts = new HashMap<>();
    for (int hash = 0; hash < old.size() * seek.slices(); hash++) {
      starts.merge(
          seek.group().slice(hash % seek.slices(), seek.slices()),
          Objects.requireNonNull(old.get(seek.group().slice(hash % old.size(), old.size()))),
          Math::min);
    }
    states.keySet().removeAll(old.keySet());
    starts.forEach(this::disown);
  }

  private void rewind(SubscriptionId slice, long offset) {
    State state = Objects.requireNonNull(states.get(slice));
    KeyProgress keys = state.keys();
    long position = Math.min(state.position(), offset);
    states.put(
        slice,
        new State(UNOWNED, position, beyond(position, keys == null ? null : keys.before(offset))));
  }

  private void skip(SubscriptionId slice, long offset) {
    State state = Objects.requireNonNull(states.get(slice));
    KeyProgress keys = state.keys();
    if (state.position() == offset || (keys != null && keys.isNext(offset))) {
      long position = state.position() == offset ? offset + 1 : state.position();
      states.put(
          slice,
          new State(
              UNOWNED, position, beyond(position, keys == null ? null : keys.afterSkip(offset))));
    }
  }

  private static @Nullable KeyProgress beyond(long position, @Nullable KeyProgress keys) {
    return keys == null || keys.ahead() <= position ? null : keys.from(position);
  }

  private void disown(SubscriptionId slice, long position) {
    states.put(slice, new State(UNOWNED, position, null));
  }

  /** The waiting keys of a slice that has any. */
  public KeyProgress keysOf(SubscriptionId slice) {
    return Objects.requireNonNull(Objects.requireNonNull(states.get(slice)).keys());
  }

  /** The committed offset of each slice of a group. */
  public Map<SubscriptionId, Long> of(SubscriptionId group) {
    return states.entrySet().stream()
        .filter(slice -> slice.getKey().group().equals(group))
        .collect(Collectors.toMap(Map.Entry::getKey, slice -> slice.getValue().position()));
  }

  private void move(long index, ControlRun.Position moved, @Nullable State state) {
    String name = moved.subscription().toString();
    KeyProgress old = state == null ? null : state.keys();
    KeyProgress keys = moved.keys() == null ? null : moved.keys().applyTo(old);
    boolean hasNewerKeys = keys != null && (old == null || old.sequence() < keys.sequence());
    Violation.unless(
        state != null
            && (state.position() < moved.position()
                || (state.position() == moved.position() && hasNewerKeys)),
        "PositionsMoveForward",
        () -> "entry " + index + " holds " + moved + " after " + state);
    states.put(
        moved.subscription(),
        new State(
            moved.generation(),
            moved.position(),
            beyond(moved.position(), keys == null ? old : keys)));
    reached.put(new Owner(name, moved.generation()), moved.position());
  }

  /** Checks a successful outcome against the log. */
  void check(Told told) {
    String name = told.run().subscription().toString();
    if (told.run() instanceof ControlRun.Claim) {
      Owner owner = new Owner(name, told.outcome().currentEpoch());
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
   * Checks that an offset commit is atomic: its result records are in the log if and only if its
   * owner has committed at least that offset.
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

  /** The lowest committed offset, or {@code Long.MAX_VALUE} if there are no subscriptions. */
  long lowest() {
    return states.values().stream().mapToLong(State::position).min().orElse(Long.MAX_VALUE);
  }
}
