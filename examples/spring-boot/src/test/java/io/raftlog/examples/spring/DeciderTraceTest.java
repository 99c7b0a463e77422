package io.raftlog.examples.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.tracing.Tracer;
import io.raftlog.Decider;
import io.raftlog.Header;
import io.raftlog.Message;
import io.raftlog.spring.RaftLogListener;
import io.raftlog.spring.RaftLogTemplate;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** Follows Brave's traces from the template's decider to a listener. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DeciderTraceTest {
  record Paid(String note) {}

  @EnableAutoConfiguration
  static class Application {
    final Map<String, String> traceIds = new ConcurrentHashMap<>();
    private final Tracer tracer;

    Application(Tracer tracer) {
      this.tracer = tracer;
    }

    @RaftLogListener(log = "accounts", subscription = "mails")
    void onPaid(Paid event) {
      traceIds.put(event.note(), currentTraceId());
    }

    String currentTraceId() {
      return tracer.currentSpan().context().traceId();
    }
  }

  private record Content(ByteBuffer key, List<Header> headers, ByteBuffer payload) {
    static Content of(Message event) {
      return new Content(event.key(), event.headers(), event.payload());
    }
  }

  private record Request(String traceId, List<Content> events) {}

  private ConfigurableApplicationContext context;
  private Application application;
  private RaftLogTemplate template;
  private Decider<Integer> decider;

  @BeforeAll
  void start() {
    context =
        new SpringApplicationBuilder(Application.class)
            .run(
                "--spring.config.name=decider-trace",
                "--spring.main.web-application-type=none",
                "--raftlog.in-memory=true",
                "--raftlog.logs=accounts",
                "--raftlog.events.logs=accounts",
                "--management.tracing.propagation.produce=w3c,b3,b3_multi");
    application = context.getBean(Application.class);
    template = context.getBean(RaftLogTemplate.class);
    decider =
        template
            .decider("accounts", Paid.class, () -> 0, (count, event) -> count + 1)
            .withTimeout(Duration.ofMinutes(1));
  }

  @AfterAll
  void stop() {
    context.close();
  }

  @Test
  void shouldContinueTheTraceInOneSpanAlthoughTheDecisionRunsTwice() throws Exception {
    List<String> spanIds = new ArrayList<>();

    Request request =
        decide(
            "busy",
            count -> {
              spanIds.add(context.getBean(Tracer.class).currentSpan().context().spanId());
              if (count == 0) {
                template.appendWithKey("accounts", "busy", new Paid("rival")).join();
              }
              return List.of(event("first"), event("second"));
            });

    assertThat(spanIds).containsExactly(spanIds.get(0), spanIds.get(0));
    assertThat(listenerTraceId("first")).isEqualTo(request.traceId());
    assertThat(listenerTraceId("second")).isEqualTo(request.traceId());
    MeterRegistry meters = context.getBean(MeterRegistry.class);
    assertThat(meters.get("raftlog.decider").tag("log", "accounts").timer().count()).isPositive();
  }

  @Test
  void shouldReturnTheSameEventsToARetryInAnotherTrace() throws Exception {
    Request first = decide("retried", count -> List.of(event("once")));
    Request retry = decide("retried", count -> List.of(event("once")));
    Request refusedRetry = decide("retried", count -> List.of());

    assertThat(first.events())
        .containsExactly(Content.of(event("once").withTextKey("retried")))
        .isEqualTo(retry.events())
        .isEqualTo(refusedRetry.events());
    assertThat(decider.state("retried")).isOne();
    assertThat(listenerTraceId("once")).isEqualTo(first.traceId()).isNotEqualTo(retry.traceId());
  }

  @Test
  void shouldKeepATraceHeaderThatTheDecisionSets() throws Exception {
    String traceId = "1234".repeat(8);
    Message event =
        event("own").withTextHeader("traceparent", "00-" + traceId + "-1234123412341234-01");

    assertThat(decide("own", count -> List.of(event)).events())
        .containsExactly(Content.of(event.withTextKey("own")));
    assertThat(listenerTraceId("own")).isEqualTo(traceId);
  }

  @Test
  void shouldStoreAnEventWithTooManyHeadersForATrace() throws Exception {
    Message event = event("full").withTextKey("full");
    while (event.headers().size() < Message.MAX_HEADERS - 2) {
      event = event.withTextHeader("h" + event.headers().size(), "");
    }
    List<Message> events = List.of(event);

    assertThat(decide("full", count -> events).events()).containsExactly(Content.of(event));
  }

  private Message event(String note) {
    return template.typedMessage(new Paid(note));
  }

  /** Decides in a new trace, as the handler of an HTTP request would. */
  private Request decide(String key, Function<Integer, List<Message>> decision)
      throws InterruptedException {
    Observation.CheckedCallable<Request, InterruptedException> call =
        () ->
            new Request(
                application.currentTraceId(),
                decider.decide("id", key, "pay", decision).events().stream()
                    .map(Content::of)
                    .toList());
    return Observation.createNotStarted("request", context.getBean(ObservationRegistry.class))
        .observeChecked(call);
  }

  private String listenerTraceId(String note) {
    await().atMost(Duration.ofMinutes(1)).until(() -> application.traceIds.containsKey(note));
    return application.traceIds.get(note);
  }
}
