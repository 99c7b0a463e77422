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
 * Passes each new event to a check, which can reject the decision by throwing. A decider's {@code
 * apply} function cannot be stricter with new events, because it also receives the stored events.
 */
public record CheckedDecider<S>(Decider<S> delegate, Consumer<Message> check)
    implements Decider<S> {
  @Override
  public Decider<S> withTimeout(Duration limit) {
    return new CheckedDecider<>(delegate.withTimeout(limit), check);
  }

  @Override
  public Decider<S> withSnapshots(String logId, String format, Codec<S> codec) {
    return new CheckedDecider<>(delegate.withSnapshots(logId, format, codec), check);
  }

  @Override
  public S state(String key) throws InterruptedException {
    return delegate.state(key);
  }

  @Override
  public Outcome decide(String id, String key, String request, Function<S, List<Message>> decision)
      throws InterruptedException {
    return delegate.decide(id, key, request, checked(decision));
  }

  @Override
  public Outcome decide(
      String id,
      List<String> keys,
      String request,
      Function<Map<String, S>, List<Message>> decision)
      throws InterruptedException {
    return delegate.decide(id, keys, request, checked(decision));
  }

  private <T> Function<T, List<Message>> checked(Function<T, List<Message>> decision) {
    Objects.requireNonNull(decision, "decision must not be null");
    return state -> {
      List<Message> events = decision.apply(state);
      // The delegate rejects null with its own message.
      if (events != null) {
        events.forEach(check);
      }
      return events;
    };
  }
}
