package io.raftlog.spring.internal.observation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.observation.transport.SenderContext;
import io.raftlog.AppendResult;
import io.raftlog.ConsumeHandler;
import io.raftlog.Decider;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.internal.shared.Buffers;
import io.raftlog.internal.shared.writes.CheckedFuture;
import io.raftlog.spring.internal.payloads.Payloads;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;

/** Times appends and listeners, and carries a trace between them in record headers. Thread-safe. */
public final class MicrometerObservations implements Observations, SmartInitializingSingleton {
  /**
   * The headers that the log ignores when it compares a retry with the original request. With any
   * other trace header, such as B3 or baggage, the log would reject the retry as a reused id.
   */
  private static final Set<String> W3C_TRACE_HEADERS = Set.of("traceparent", "tracestate");

  private final BeanFactory beans;
  private volatile ObservationRegistry registry = ObservationRegistry.NOOP;

  public MicrometerObservations(BeanFactory beans) {
    this.beans = beans;
  }

  /**
   * Looks up the registry. This is done only after all singletons exist, because the registry
   * depends on meter binders, which may depend on the template.
   */
  @Override
  public void afterSingletonsInstantiated() {
    registry =
        beans
            .getBeanProvider(ObservationRegistry.class)
            .getIfUnique(() -> ObservationRegistry.NOOP);
  }

  @Override
  public CompletableFuture<AppendResult> append(
      String logId,
      List<Message> messages,
      Function<List<Message>, CompletableFuture<AppendResult>> send) {
    if (registry.isNoop()) {
      return send.apply(messages);
    }
    return observeAppend(
        logId,
        headers ->
            send.apply(
                messages.stream()
                    .map(message -> withHeaders(message, headers, Message.MAX_HEADERS))
                    .toList()));
  }

  @Override
  public CompletableFuture<Long> appendRequest(
      String logId, Message message, Function<Message, CompletableFuture<Long>> send) {
    return observeAppend(
        logId,
        headers -> {
          headers.keySet().retainAll(W3C_TRACE_HEADERS);
          // Leave two headers free, which the log needs for the request id and its scope.
          return send.apply(withHeaders(message, headers, Message.MAX_HEADERS - 2));
        });
  }

  /** Passes the trace headers to {@code send}, and times the append until it has an outcome. */
  private <T> CompletableFuture<T> observeAppend(
      String logId, Function<Map<String, String>, CompletableFuture<T>> send) {
    Map<String, String> headers = new LinkedHashMap<>();
    Observation observation = sending("raftlog.template", logId, headers).start();
    CompletableFuture<T> result;
    try {
      result = send.apply(headers);
    } catch (RuntimeException e) {
      observation.error(e).stop();
      throw e;
    }
    // A plain callback would count as the application's check of the future.
    CheckedFuture.observe(
        result,
        failure -> {
          if (failure != null) {
            observation.error(failure);
          }
          observation.stop();
        });
    return result;
  }

  @Override
  public Decider.Outcome decide(String logId, DeciderCall call) throws InterruptedException {
    Map<String, String> headers = new LinkedHashMap<>();
    Observation.CheckedCallable<Decider.Outcome, InterruptedException> traced =
        () -> new DecisionTrace(headers).run(call);
    return Objects.requireNonNull(
        sending("raftlog.decider", logId, headers)
            .contextualName(logId + " decide")
            .observeChecked(traced));
  }

  @Override
  public <T> T add(String logId, Message message, Function<Message, T> insert) {
    Map<String, String> headers = new LinkedHashMap<>();
    // Leave one header free, which the outbox relay needs for the row's id.
    return Objects.requireNonNull(
        sending("raftlog.outbox.add", logId, headers)
            .observe(() -> insert.apply(withHeaders(message, headers, Message.MAX_HEADERS - 1))));
  }

  /** Returns an observation that adds its trace context to {@code headers} when it starts. */
  private Observation sending(String name, String logId, Map<String, String> headers) {
    SenderContext<Map<String, String>> context =
        new SenderContext<>((carrier, header, value) -> headers.put(header, value));
    context.setCarrier(headers);
    return Observation.createNotStarted(name, () -> context, registry)
        .contextualName(logId + " send")
        .lowCardinalityKeyValue("log", logId);
  }

  static Message withHeaders(Message message, Map<String, String> headers, int maxHeaders) {
    if (message.headers().size() + headers.size() > maxHeaders) {
      return message;
    }
    Message traced = message;
    for (Map.Entry<String, String> header : headers.entrySet()) {
      traced = traced.withHeader(header.getKey(), header.getValue().getBytes(UTF_8));
    }
    return traced;
  }

  @Override
  public void call(
      String logId,
      String listener,
      List<LogRecord> records,
      ConsumeHandler<List<LogRecord>> method)
      throws Exception {
    if (registry.isNoop()) {
      method.handle(records);
      return;
    }
    ReceiverContext<List<LogRecord>> context =
        new ReceiverContext<>(MicrometerObservations::header);
    context.setCarrier(records);
    Observation.CheckedRunnable<Exception> call = () -> method.handle(records);
    Observation.createNotStarted("raftlog.listener", () -> context, registry)
        .contextualName(logId + " process")
        .lowCardinalityKeyValue("log", logId)
        .lowCardinalityKeyValue("listener", listener)
        .highCardinalityKeyValue("offset", Long.toString(records.get(0).offset()))
        .observeChecked(call);
  }

  /**
   * Returns a trace header of the only record of a call, or null. Returns null for a batch of
   * several records, which starts a new trace because a span can have only one parent.
   */
  private static @Nullable String header(List<LogRecord> records, String name) {
    ByteBuffer value = records.size() == 1 ? Payloads.header(records.get(0), name) : null;
    return value == null ? null : Buffers.textOf(value);
  }
}
