package io.raftlog.internal.events;

import io.raftlog.Codec;
import io.raftlog.Decider;
import io.raftlog.Message;
import io.raftlog.internal.shared.NonBlockingThread;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Implements {@link Decider} on members and clients: checks the arguments and the calling thread,
 * locks the keys, and runs a {@link DecisionLoop}. Immutable.
 */
record DeciderCalls<S>(
    Deciders shared,
    String logId,
    UnaryOperator<String> checkedLogId,
    KeyHistory.Rules<S> rules,
    Duration timeout)
    implements Decider<S> {

  private record Decided(List<Message> events) implements Outcome {}

  @Override
  public Decider<S> withTimeout(Duration limit) {
    if (Objects.requireNonNull(limit, "limit must not be null").isNegative() || limit.isZero()) {
      throw new IllegalArgumentException("the timeout must be positive, but was " + limit);
    }
    return new DeciderCalls<>(shared, logId, checkedLogId, rules, limit);
  }

  @Override
  public Decider<S> withSnapshots(String snapshotLogId, String format, Codec<S> codec) {
    Objects.requireNonNull(codec, "codec must not be null");
    var unused = Arguments.utf8(format, "format");
    if (checkedLogId.apply(snapshotLogId).equals(logId)) {
      throw new IllegalArgumentException(
          "snapshots need a log of their own, but log %s has the events".formatted(logId));
    }
    KeySnapshots<S> snapshots = new KeySnapshots<>(shared, snapshotLogId, logId, format, codec);
    return new DeciderCalls<>(
        shared,
        logId,
        checkedLogId,
        new KeyHistory.Rules<>(rules.initial(), rules.apply(), snapshots),
        timeout);
  }

  @Override
  public S state(String key) throws InterruptedException {
    List<String> keys = checked(List.of(key));
    EventLog log = shared.log(logId);
    return KeyHistory.readAll(log, rules, keys, false, begin()).get(0).state();
  }

  @Override
  public Outcome decide(String id, String key, String request, Function<S, List<Message>> decision)
      throws InterruptedException {
    Objects.requireNonNull(decision, "decision must not be null");
    return decide(
        id,
        List.of(key),
        request,
        states ->
            Arguments.withDefaultKey(key, DecisionLoop.eventsOf(decision.apply(states.get(key)))));
  }

  @Override
  public Outcome decide(
      String id,
      List<String> keys,
      String request,
      Function<Map<String, S>, List<Message>> decision)
      throws InterruptedException {
    Objects.requireNonNull(decision, "decision must not be null");
    AtomicReference<RuntimeException> refusal = new AtomicReference<>();
    try {
      return lockAndDecide(
          id,
          keys,
          request,
          states -> {
            try {
              return decision.apply(states);
            } catch (RuntimeException e) {
              refusal.set(e);
              throw e;
            }
          });
    } catch (RuntimeException e) {
      // A decision may throw to refuse its request, which is not a failed append.
      if (!e.equals(refusal.get())) {
        shared.reportFailure(logId, e);
      }
      throw e;
    }
  }

  private Outcome lockAndDecide(
      String id,
      List<String> keys,
      String request,
      Function<Map<String, S>, List<Message>> decision)
      throws InterruptedException {
    var unused = Arguments.id(id);
    List<String> ownKeys = checked(keys);
    DecisionRequest checkedRequest = DecisionRequest.of(id, ownKeys, request);
    CallDeadline deadline = begin();
    Runnable unlock = shared.locks.lock(logId, ownKeys, deadline);
    try {
      EventLog log = shared.log(logId);
      return new Decided(
          new DecisionLoop<>(log, rules, checkedRequest, decision, deadline, shared.wallClock)
              .run());

    } finally {
      unlock.run();
    }
  }

  private static List<String> checked(List<String> keys) {
    Arguments.checkKeySizes(keys);
    List<String> copy = List.copyOf(keys);
    for (String key : copy) {
      var unused = Arguments.key(key);
    }
    if (copy.isEmpty() || Set.copyOf(copy).size() < copy.size()) {
      throw new IllegalArgumentException(
          "a decision needs one or more distinct keys, but got %s keys, of which %s are distinct"
              .formatted(copy.size(), Set.copyOf(copy).size()));
    }
    return copy;
  }

  private CallDeadline begin() {
    NonBlockingThread.checkMayWait("Call the decider from another thread, or use Events");
    return new CallDeadline(shared.timer, timeout, logId, () -> shared.hasLeader(logId));
  }

  @Override
  public String toString() {
    return "Decider[log=%s, timeout=%s]".formatted(logId, timeout);
  }
}
