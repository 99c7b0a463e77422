package io.raftlog.examples.web;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.raftlog.Consistency;
import io.raftlog.Failure;
import io.raftlog.LogStatus;
import io.raftlog.RaftLogNode;
import io.raftlog.SequenceReusedException;
import io.raftlog.TypedAnswer;
import io.raftlog.TypedReplicated;
import io.raftlog.TypedStateMachine;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * Turns HTTP requests into commands and queries of a state machine. Owned by the event loop after
 * the last route is added.
 *
 * @param <S> a machine that answers each command with a {@link Reply}
 * @param <C> its commands
 */
public final class Routes<S extends TypedStateMachine<C, Reply>, C> {
  /** Answers a request without blocking. It may throw a {@link Refusal}, or fail with one. */
  public interface Action {
    CompletableFuture<Reply> run(Request request);
  }

  private record Leader(String leader, long term) {}

  /** By path, and then by method. */
  private final Map<String, Map<String, Action>> actions = new LinkedHashMap<>();

  private final TypedReplicated<S, C, Reply> state;
  private final Bodies bodies;

  /** Begins with {@code GET /ready}, for a readiness probe, and {@code GET /leader}. */
  public Routes(
      RaftLogNode node, String logId, TypedReplicated<S, C, Reply> state, int maxBodyBytes) {
    this.state = state;
    bodies = new Bodies(maxBodyBytes);
    add("GET", "/ready", request -> completedFuture(readiness(node)));
    add("GET", "/leader", request -> completedFuture(leader(node.log(logId).status())));
  }

  private Reply readiness(RaftLogNode node) {
    return new Reply(node.isReady() ? 200 : 503, Map.of("phase", state.machine().status().phase()));
  }

  private static Reply leader(LogStatus log) {
    return log.leader()
        .map(id -> Reply.ok(new Leader(id.toString(), log.term())))
        .orElseThrow(() -> new Refusal(503, "this node knows no leader"));
  }

  /** Adds a route, with a path such as {@code /carts/:cart}. */
  public void add(String method, String path, Action action) {
    actions.computeIfAbsent(path, unknown -> new LinkedHashMap<>()).put(method, action);
  }

  /** Adds a linearizable query, which must return an immutable value. */
  public void query(String path, BiFunction<S, Request, Object> question) {
    add(
        "GET",
        path,
        request ->
            state
                .machine()
                .query(Consistency.LINEARIZABLE, now -> Reply.ok(question.apply(now, request))));
  }

  /** Adds a route that only calls {@link #submit}. */
  public void command(String method, String path, Class<? extends C> type) {
    add(method, path, request -> submit(request, type));
  }

  /**
   * Submits a command, once for each {@code Idempotency-Key}. The command is encoded anew, so a
   * repetition may differ in white space and in the order of its fields.
   */
  public CompletableFuture<Reply> submit(Request request, Class<? extends C> type) {
    C command = request.command(type);
    String key = request.idempotencyKey();
    return (key == null ? state.submit(command) : state.submit(key, command))
        .thenApply(TypedAnswer::value);
  }

  void addTo(Router router) {
    // Paths are matched as they were sent, so that a proxy's rules see the same path.
    actions.forEach(
        (path, byMethod) ->
            router.route(path).useNormalizedPath(false).handler(http -> accept(http, byMethod)));
    Refusal unknown = new Refusal(404, "no such path; try " + actions.keySet());
    router.route().handler(http -> http.fail(unknown)).failureHandler(Routes::sendFailure);
    // A bad percent sign ends the search for a route, also for a failure handler.
    router.errorHandler(400, http -> send(http, Reply.error(400, "the address is malformed")));
  }

  private void accept(RoutingContext http, Map<String, Action> byMethod) {
    HttpMethod method = http.request().method();
    Action action = byMethod.get(method.equals(HttpMethod.HEAD) ? "GET" : method.name());
    if (action == null) {
      http.response().putHeader("Allow", String.join(", ", byMethod.keySet()));
      throw new Refusal(405, "use one of " + byMethod.keySet());
    }
    bodies.read(http, body -> whenWritable(http.response(), () -> run(http, action, body)));
  }

  /** Otherwise a client that sends requests, and reads no answers, would fill the memory. */
  private static void whenWritable(HttpServerResponse response, Runnable then) {
    if (response.writeQueueFull()) {
      response.drainHandler(drained -> whenWritable(response.drainHandler(null), then));
    } else {
      then.run();
    }
  }

  private static void run(RoutingContext http, Action action, byte[] body) {
    Future.succeededFuture(body)
        .map(whole -> action.run(new Request(http, whole)))
        .compose(reply -> Future.fromCompletionStage(reply, http.vertx().getOrCreateContext()))
        .onSuccess(reply -> send(http, reply))
        .onFailure(http::fail);
  }

  private static void sendFailure(RoutingContext http) {
    int status = http.statusCode();
    if (status != 500) { // from Vert.x
      send(http, Reply.error(status, status == 503 ? "the request took too long" : "bad request"));
      return;
    }
    Failure failure = Failure.of(http.failure());
    if (failure.cause() instanceof Refusal refusal) {
      status = refusal.status;
    } else if (failure.cause() instanceof SequenceReusedException) {
      status = 422;
    } else if (failure.retry() != Failure.Retry.NEVER) {
      // The command may be applied all the same. The client repeats it with its key, on any node.
      status = 503;
    }
    send(http, Reply.error(status, String.valueOf(failure.cause().getMessage())));
  }

  private static void send(RoutingContext http, Reply reply) {
    HttpServerResponse response = http.response();
    if (response.ended() || response.closed()) {
      return; // The client gets the answer when it repeats the request with its key.
    }
    if (reply.status() == 503) {
      response.putHeader("Retry-After", "1");
    }
    if (reply.status() == 201 && http.request().method().equals(HttpMethod.POST)) {
      Object id = ((Map<?, ?>) reply.body()).get("id");
      response.putHeader("Location", http.currentRoute().getPath() + "/" + id);
    }
    response
        .setStatusCode(reply.status())
        .putHeader("Content-Type", "application/json")
        .putHeader("X-Content-Type-Options", "nosniff")
        .end(
            reply.status() == 204
                ? Buffer.buffer()
                : Buffer.buffer(Json.bytes(reply.body())).appendString("\n"));
  }
}
