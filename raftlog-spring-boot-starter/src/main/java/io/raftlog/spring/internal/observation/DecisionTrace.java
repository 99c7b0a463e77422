package io.raftlog.spring.internal.observation;

import io.raftlog.Decider;
import io.raftlog.Header;
import io.raftlog.Message;
import io.raftlog.internal.shared.Buffers;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Adds trace headers to the events of one request, and removes them from the request's outcome, so
 * that tracing does not change what the application sees. A decider recognizes a retry by its id
 * and request text, so the retry may run in another trace. Owned by the thread that calls the
 * decider.
 *
 * <p>A call is one span, even if its decision runs several times.
 */
final class DecisionTrace {
  /**
   * Leaves three headers free, which the log needs for the id, its scope and the request's
   * fingerprint.
   */
  private static final int MAX_HEADERS = Message.MAX_HEADERS - 3;

  private record Untraced(List<Message> events) implements Decider.Outcome {}

  private final Map<String, String> headers;

  /** Whether the decision has set a trace header itself. */
  private boolean hasOwnTrace;

  DecisionTrace(Map<String, String> propagated) {
    headers = new LinkedHashMap<>(propagated);
    // Omit baggage, because events are kept permanently, and its header names can differ in a
    // retry.
    headers.keySet().removeIf(name -> !TraceHeaders.contains(name));
  }

  Decider.Outcome run(Observations.DeciderCall call) throws InterruptedException {
    Decider.Outcome outcome = call.run(this::withTrace);
    return headers.isEmpty() || hasOwnTrace
        ? outcome
        : new Untraced(outcome.events().stream().map(DecisionTrace::withoutTrace).toList());
  }

  private Message withTrace(Message event) {
    hasOwnTrace |=
        event.headers().stream().anyMatch(header -> TraceHeaders.contains(header.name()));
    return hasOwnTrace ? event : MicrometerObservations.withHeaders(event, headers, MAX_HEADERS);
  }

  private static Message withoutTrace(Message event) {
    Message plain =
        Message.of(Buffers.bytesOf(event.payload()))
            .withKey(Buffers.bytesOf(Objects.requireNonNull(event.key())));
    for (Header header : event.headers()) {
      if (!TraceHeaders.contains(header.name())) {
        plain = plain.withHeader(header.name(), Buffers.bytesOf(header.value()));
      }
    }
    return plain;
  }
}
