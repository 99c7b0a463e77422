package io.raftlog.examples.web;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.raftlog.Consistency;
import io.raftlog.Failure;
import io.raftlog.LogStatus;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.Replicated;
import io.raftlog.SequenceReusedException;
import io.raftlog.StateMachine;
import io.raftlog.StateStatus;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.regex.Pattern;

/**
 * Turns HTTP requests into commands and queries of a state machine. Owned by the event loop after
 * the last route is added.
 *
 * @param <S> a state machine that accepts JSON commands, and returns a {@link Reply} for each
 */
public final class Routes<S extends StateMachine> {
  private static final Pattern VARIABLE = Pattern.compile("\\{(\\w+)}");
  private static final String ALLOWED = "allowed";

  /**
   * Handles a request without blocking. To reject the request, throw a {@link Refusal} or fail the
   * future with it.
   */
  public interface Action {
    CompletableFuture<Reply> run(Request request) throws IOException;
  }

  private record Route(String method, String template, List<String> variables, Action action) {}

  private record Readiness(boolean ready, boolean knowsLeader, StateStatus.Phase phase) {}

  private record Leader(String leader, long term) {}

  private final List<Route> routes = new ArrayList<>();
  private final Replicated<S> machine;
  private final Bodies bodies;

  /** Creates a route table that initially contains only the readiness probe, {@code GET /ready}. */
  public Routes(RaftLogNode node, Replicated<S> machine, int maxBodyBytes) {
    this.machine = machine;
    bodies = new Bodies(maxBodyBytes);
    add("GET", "/ready", request -> completedFuture(readiness(node)));
  }

  private Reply readiness(RaftLogNode node) {
    boolean ready = node.isReady();
    boolean knowsLeader =
        node.logs().stream()
            .flatMap(id -> node.findLog(id).stream())
            .allMatch(log -> log.status().leader().isPresent());
    return new Reply(
        ready ? 200 : 503, new Readiness(ready, knowsLeader, machine.status().phase()));
  }

  /** Adds a GET route that reports a log's leader and term. */
  public void leader(String template, RaftLog log) {
    add("GET", template, request -> completedFuture(leader(log.status())));
  }

  private static Reply leader(LogStatus log) {
    return log.leader()
        .map(id -> Reply.ok(new Leader(id.toString(), log.term())))
        .orElseThrow(
            () ->
                new Refusal(
                    503, "this node knows no leader: it reaches no majority, or is no member"));
  }

  /** Adds a route, with a template such as {@code /carts/{cart}}. */
  public void add(String method, String template, Action action) {
    List<String> variables =
        VARIABLE.matcher(template).results().map(found -> found.group(1)).toList();
    routes.add(new Route(method, template, variables, action));
  }

  /** Adds a GET route that runs a linearizable query. The query must return an immutable value. */
  public void query(String template, BiFunction<S, Request, Object> question) {
    add(
        "GET",
        template,
        request ->
            machine.query(
                Consistency.LINEARIZABLE, state -> Reply.ok(question.apply(state, request))));
  }

  /** Adds a route that {@linkplain #submit submits} each request as a command of the given type. */
  public void command(String method, String template, Class<?> type) {
    add(method, template, request -> submit(request, type));
  }

  /**
   * Submits a request as a command. Requests with the same {@code Idempotency-Key} are applied only
   * once. The command is re-encoded, so a retry may differ in whitespace and field order.
   */
  public CompletableFuture<Reply> submit(Request request, Class<?> type) throws IOException {
    byte[] command = Json.bytes(request.command(type));
    String key = request.idempotencyKey();
    return (key == null ? machine.submit(command) : machine.submit(key, command))
        .thenApply(answer -> Json.parse(answer.value(), Reply.class));
  }

  void addTo(Router router) {
    for (Route route : routes) {
      router
          .routeWithRegex(VARIABLE.matcher(route.template()).replaceAll("(?<$1>[^/]+)"))
          // Paths are matched as they were sent, so that a proxy's rules see the same path.
          .useNormalizedPath(false)
          .handler(http -> accept(http, route));
    }
    router.route().handler(this::refuse).failureHandler(this::sendFailure);
    // An invalid percent escape aborts routing and bypasses the failure handler, so handle it here.
    router.errorHandler(400, http -> send(http, Reply.error(400, "the address is malformed")));
  }

  private void accept(RoutingContext http, Route route) {
    HttpMethod method = http.request().method();
    if (route.method().equals(method.equals(HttpMethod.HEAD) ? "GET" : method.name())) {
      bodies.read(http, body -> run(http, route, body));
    } else {
      String others = http.get(ALLOWED);
      http.put(ALLOWED, others == null ? route.method() : others + ", " + route.method()).next();
    }
  }

  private void refuse(RoutingContext http) {
    String allowed = http.get(ALLOWED);
    if (allowed == null) {
      throw new Refusal(
          404, "no such path; try " + routes.stream().map(Route::template).distinct().toList());
    }
    http.response().putHeader("Allow", allowed);
    throw new Refusal(405, "use one of [" + allowed + "]");
  }

  private void run(RoutingContext http, Route route, byte[] body) {
    try {
      CompletableFuture<Reply> reply =
          route.action().run(new Request(http, route.variables(), body));
      Future.fromCompletionStage(reply, http.vertx().getOrCreateContext())
          .onSuccess(done -> send(http, done))
          .onFailure(http::fail);
    } catch (IOException e) {
      http.fail(e);
    }
  }

  private void sendFailure(RoutingContext http) {
    int status = http.statusCode();
    if (status != 500 && !(http.failure() instanceof Refusal)) { // from Vert.x
      send(http, Reply.error(status, status == 503 ? "the request took too long" : "bad request"));
      return;
    }
    Failure failure = Failure.of(http.failure());
    if (failure.cause() instanceof Refusal refusal) {
      status = refusal.status;
    } else if (failure.cause() instanceof SequenceReusedException) {
      send(http, Reply.error(422, "the Idempotency-Key belongs to another request; use a new one"));
      return;
    } else if (failure.retry() != Failure.Retry.NEVER) {
      // The command may still be applied. The client can safely retry on any node with the same
      // Idempotency-Key.
      status = 503;
    }
    send(http, Reply.error(status, failure.cause()));
  }

  private void send(RoutingContext http, Reply reply) {
    HttpServerResponse response = http.response();
    if (response.ended() || response.closed()) {
      return; // The client can get the result by retrying with the same Idempotency-Key.
    }
    if (reply.status() == 503) {
      response.putHeader("Retry-After", "1");
    }
    if (reply.status() == 201 && http.request().method().equals(HttpMethod.POST)) {
      Object id = ((Map<?, ?>) reply.body()).get("id");
      response.putHeader("Location", http.request().path() + "/" + id);
    }
    response
        .setStatusCode(reply.status())
        .putHeader("Content-Type", "application/json")
        .putHeader("X-Content-Type-Options", "nosniff");
    bodies.write(
        http,
        reply.status() == 204
            ? Buffer.buffer()
            : Buffer.buffer(Json.bytes(reply.body())).appendString("\n"));
  }
}
