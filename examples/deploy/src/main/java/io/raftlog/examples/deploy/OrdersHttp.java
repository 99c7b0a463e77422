package io.raftlog.examples.deploy;

import static io.vertx.core.http.HttpMethod.GET;
import static io.vertx.core.http.HttpMethod.HEAD;
import static io.vertx.core.http.HttpMethod.POST;
import static io.vertx.core.http.HttpMethod.PUT;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.raftlog.Consistency;
import io.raftlog.Failure;
import io.raftlog.LogOptions;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.OffsetOutOfRangeException;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogClient;
import io.raftlog.RaftLogs;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.SequenceGapException;
import io.raftlog.SequenceReusedException;
import io.raftlog.SequenceTrimmedException;
import io.raftlog.UnknownProducerException;
import io.raftlog.examples.web.Bodies;
import io.raftlog.examples.web.Refusal;
import io.raftlog.micrometer.RaftLogMetrics;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The routes of {@link OrdersService}. They run on an event loop, so they must not block. */
final class OrdersHttp {
  private static final String USAGE =
      "POST /orders with an Idempotency-Key header, PUT /orders/PRODUCER/SEQUENCE or GET /orders/OFFSET";
  private static final String BODY = "order";

  /**
   * Reads one page linearizably, so that it includes the orders that any instance has acknowledged.
   * A local read could miss the newest orders.
   */
  private static final ReadOptions PAGE =
      ReadOptions.DEFAULT.withMaxRecords(100).withConsistency(Consistency.LINEARIZABLE);

  private final Bodies bodies = new Bodies(LogOptions.DEFAULT_MAX_PAYLOAD_BYTES);
  private final RaftLogs node;
  private final RaftLog log;
  private final PrometheusMeterRegistry meters =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

  OrdersHttp(RaftLogs node) {
    this.node = node;
    log = node.log("orders");
    new RaftLogMetrics(node).bindTo(meters);
  }

  void addTo(Router router) {
    router.route().handler(http -> bodies.read(http, body -> http.put(BODY, body).next()));
    get(router, "/alive").handler(http -> respondToProbe(http, node.isAlive()));
    get(router, "/ready").handler(http -> respondToProbe(http, node.isReady()));
    get(router, "/metrics").blockingHandler(this::scrape);
    get(router, "/orders/:offset").handler(this::read);
    router.post("/orders").handler(this::place);
    router.put("/orders/:producer/:sequence").handler(this::append);
    get(router, "/orders/*").method(PUT).handler(http -> http.fail(400));
    router.route().failureHandler(this::respondToFailure);
    // A path with an invalid percent escape matches no route, so it needs its own error handler.
    router.errorHandler(400, http -> respond(http, 400, USAGE + "\n"));
  }

  private static Route get(Router router, String path) {
    return router.route(path).method(GET).method(HEAD);
  }

  private void respondToProbe(RoutingContext http, boolean isHealthy) {
    Optional<String> problem =
        node instanceof RaftLogClient client ? client.problem() : Optional.empty();
    respond(http, isHealthy ? 200 : 503, problem.orElse(log.status().toString()) + "\n");
  }

  private void scrape(RoutingContext http) {
    http.response()
        .putHeader("Content-Type", "text/plain; version=0.0.4; charset=utf-8")
        .end(meters.scrape());
  }

  private void read(RoutingContext http) {
    long offset = Long.parseLong(http.pathParam("offset"));
    respondWhenDone(http, log.read(offset, PAGE).thenApply(OrdersHttp::page));
  }

  private static String page(ReadResult result) {
    StringBuilder orders = new StringBuilder();
    for (LogRecord record : result.records()) {
      orders.append(record.offset()).append(": ");
      orders.append(new String(record.payloadBytes(), UTF_8)).append('\n');
    }
    return orders + "next: /orders/" + result.nextOffset() + "\n";
  }

  /**
   * Appends an order. A caller that receives no response can retry on any instance, because the log
   * deduplicates by the {@code Idempotency-Key} header.
   */
  private void place(RoutingContext http) {
    byte[] order = http.get(BODY);
    // appendRequest rejects an empty or oversized id with IllegalArgumentException.
    String requestId = Objects.requireNonNullElse(http.request().getHeader("Idempotency-Key"), "");
    respondWhenDone(
        http,
        node.events(log.id())
            .appendRequest(requestId, Message.of(order))
            .thenApply(offset -> "stored at offset " + offset + "\n"));
  }

  /**
   * Appends an order of a caller that sends one order at a time, numbered from 0 without gaps. The
   * log deduplicates by producer and sequence number.
   */
  private void append(RoutingContext http) {
    byte[] order = http.get(BODY);
    long sequence = Long.parseLong(http.pathParam("sequence"));
    respondWhenDone(
        http,
        log.append(http.pathParam("producer"), sequence, order)
            .thenApply(result -> result.outcome() + " at offset " + result.offset() + "\n"));
  }

  private void respondWhenDone(RoutingContext http, CompletableFuture<String> text) {
    Future.fromCompletionStage(text, http.vertx().getOrCreateContext())
        .onSuccess(done -> respond(http, 200, done))
        .onFailure(http::fail);
  }

  private void respondToFailure(RoutingContext http) {
    if (http.failure() instanceof Refusal refusal) {
      respond(http, http.statusCode(), refusal.getMessage() + "\n");
    } else if (http.statusCode() != 500) {
      respond(
          http, http.statusCode(), (http.statusCode() == 503 ? "no result in time" : USAGE) + "\n");
    } else if (http.request().method().equals(POST)
        && Failure.of(http.failure()).cause() instanceof SequenceReusedException) {
      respond(http, 422, "the Idempotency-Key belongs to another order; use a new key\n");
    } else {
      Failure failure = Failure.of(http.failure());
      int status = statusOf(failure);
      respond(http, status, (status == 400 ? USAGE + ": " : "") + reason(failure.cause()) + "\n");
    }
  }

  private static String reason(Throwable cause) {
    // Reword these failures for HTTP callers, because raftlog's messages refer to its Java API.
    if (cause instanceof SequenceGapException gap) {
      return "the producer's next sequence is " + gap.expectedSequence();
    }
    if (cause instanceof SequenceReusedException reused) {
      return "this sequence belongs to the order at offset "
          + reused.offset()
          + "; use the next sequence, or another producer";
    }
    if (cause instanceof UnknownProducerException) {
      return "the producer is new or forgotten; begin with sequence 0";
    }
    // raftlog's message says whether the order may have been appended.
    return String.valueOf(cause.getMessage());
  }

  /**
   * Maps a failure to an HTTP status. Callers retry after a 503, so a permanent failure needs a
   * different status.
   */
  private static int statusOf(Failure failure) {
    Throwable cause = failure.cause();
    if (failure.retry() != Failure.Retry.NEVER) {
      return 503;
    }
    if (cause instanceof SequenceGapException
        || cause instanceof SequenceReusedException
        || cause instanceof SequenceTrimmedException
        || cause instanceof UnknownProducerException) {
      return 409;
    }
    if (cause instanceof OffsetOutOfRangeException) {
      return 404;
    }
    if (cause instanceof OffsetTrimmedException) {
      return 410;
    }
    return cause instanceof IllegalArgumentException ? 400 : 500;
  }

  private void respond(RoutingContext http, int status, String text) {
    if (!http.response().ended() && !http.response().closed()) {
      http.response().setStatusCode(status).putHeader("Content-Type", "text/plain; charset=utf-8");
      bodies.write(http, Buffer.buffer(text));
    }
  }
}
