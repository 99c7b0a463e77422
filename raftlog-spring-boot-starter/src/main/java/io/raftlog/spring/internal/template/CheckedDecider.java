package io.raftlog.spring.internal.template;

import io.raftlog.Codec;
import io.raftlog.Decider;
import io.raftlog.Message;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A decider that checks each new event before it is appended. An event cannot be deleted, so a
 * stored event that the decider cannot read would fail every later call for its key. Immutable.
 *
 * @param check throws to reject an event
 */
public record CheckedDecider<S>(Decider<S> target, Consumer<Message> check) implements Decider<S> {
  @Override
  public Decider<S> withTimeout(Duration limit) {
    return new CheckedDecider<>(target.withTimeout(limit), check);
  }

  @Override
  public Decider<S> withSnapshots(String logId, String format, Codec<S> codec) {
    return new CheckedDecider<>(target.withSnapshots(logId, format, codec), check);
  }

  @Override
  public S state(String key) throws InterruptedException {
    return target.state(key);
  }

  @Override
  public Outcome decide(String id, String key, String request, Function<S, List<Message>> decision)
      throws InterruptedException {
    return target.decide(id, key, request, checked(decision));
  }

  @Override
  public Outcome decide(
      String id,
      List<String> keys,
      String request,
      Function<Map<String, S>, List<Message>> decision)
      throws InterruptedException {
    return target.decide(id, keys, request, checked(decision));
  }

  private <T> Function<T, List<Message>> checked(Function<T, List<Message>> decision) {
    Objects.requireNonNull(decision, "decision must not be null");
    return decision.andThen(
        events -> {
          // The target rejects null with its own message.
          if (events != null) {
            events.forEach(check);
          }
          return events;
        });
  }

  @Override
  public String toString() {
    return target.toString();
  }
}
