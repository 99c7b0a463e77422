package io.raftlog.hosts;

import static io.raftlog.hosts.Checks.await;
import static io.raftlog.hosts.Checks.check;

import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.baggage.Baggage;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.context.Context;
import io.raftlog.Message;
import io.raftlog.RaftLog;
import io.raftlog.StartAt;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Under OpenTelemetry's agent, no handler, subscriber or callback sees another request's trace,
 * baggage or thread-local value.
 */
public final class UnderAnAgent {
  private static final int REQUESTS = 200;
  private static final ThreadLocal<String> TENANT = new InheritableThreadLocal<>();
  private static final Set<String> PROBLEMS = ConcurrentHashMap.newKeySet();
  private static final AtomicInteger CALLS = new AtomicInteger();

  private UnderAnAgent() {}

  public static void main(String[] args) throws Exception {
    try (Shop shop = new Shop()) {
      RaftLog onMember = shop.member().log("orders");
      RaftLog onClient = shop.client().log("orders");
      inRequest(
          "startup",
          trace -> {
            onMember.consume(
                "billing", record -> checkContext("a member's handler", record.text()));
            onClient.consume("mail", record -> checkContext("a client's handler", record.text()));
            onMember.subscribe(
                StartAt.earliest(), record -> checkContext("a subscriber", record.text()));
          });
      for (int i = 0; i < REQUESTS; i++) {
        RaftLog log = i % 2 == 0 ? onMember : onClient;
        long sequence = i;
        inRequest(
            "order",
            trace ->
                log.append("checkout", sequence, Message.ofText(trace))
                    .thenRun(() -> checkContext("a callback", trace))
                    .join());
      }
      await("all calls", () -> CALLS.get() >= 4 * REQUESTS);
      check(PROBLEMS.isEmpty(), "another request's context reached " + PROBLEMS);
    }
  }

  /** Runs an action in a new trace, whose id is also the baggage and the tenant. */
  private static void inRequest(String name, Consumer<String> action) {
    Span span = GlobalOpenTelemetry.getTracer("shop").spanBuilder(name).setNoParent().startSpan();
    check(span.getSpanContext().isValid(), "the agent is not attached");
    String trace = span.getSpanContext().getTraceId();
    TENANT.set(trace);
    Context.root()
        .with(span)
        .with(Baggage.builder().put("tenant", trace).build())
        .wrap(() -> action.accept(trace))
        .run();
    span.end();
  }

  private static void checkContext(String who, String ownTrace) {
    var span = Span.current().getSpanContext();
    for (String seen :
        Arrays.asList(
            span.isValid() ? span.getTraceId() : null,
            Baggage.current().getEntryValue("tenant"),
            TENANT.get())) {
      if (seen != null && !seen.equals(ownTrace)) {
        PROBLEMS.add(who);
      }
    }
    CALLS.incrementAndGet();
  }
}
