package io.raftlog.examples.web;

import com.sun.net.httpserver.HttpExchange;
import io.raftlog.Consistency;
import io.raftlog.RaftLogNode;
import io.raftlog.Replicated;
import io.raftlog.StateMachine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Turns HTTP requests into commands and queries of a state machine. Thread-safe after the last
 * route is added.
 *
 * @param <S> a machine that takes commands as JSON, and answers each with a {@link Reply}
 */
public final class Routes<S extends StateMachine> {
  private static final Pattern VARIABLE = Pattern.compile("\\{(\\w+)}");

  /** Answers a request. It may throw a {@link Refusal}, or fail with one. */
  public interface Action {
    CompletableFuture<Reply> run(Request request) throws IOException;
  }

  private record Route(
      String method, String template, Pattern path, List<String> variables, Action action) {}

  private final List<Route> routes = new ArrayList<>();
  private final Replicated<S> machine;
  private final int maxBodyBytes;

  /** Begins with {@code GET /ready}, for a readiness probe. */
  public Routes(RaftLogNode node, Replicated<S> machine, int maxBodyBytes) {
    this.machine = machine;
    this.maxBodyBytes = maxBodyBytes;
    add(
        "GET",
        "/ready",
        request ->
            CompletableFuture.completedFuture(
                new Reply(node.isReady() ? 200 : 503, Map.of("phase", machine.status().phase()))));
  }

  /** Adds a route, with a template such as {@code /carts/{cart}}. */
  public void add(String method, String template, Action action) {
    Pattern path = Pattern.compile(VARIABLE.matcher(template).replaceAll("(?<$1>[^/]+)"));
    List<String> variables =
        VARIABLE.matcher(template).results().map(found -> found.group(1)).toList();
    routes.add(new Route(method, template, path, variables, action));
  }

  /** Adds a linearizable query, which must return an immutable value. */
  public void query(String template, BiFunction<S, Request, Object> question) {
    add(
        "GET",
        template,
        request ->
            machine.query(
                Consistency.LINEARIZABLE, state -> Reply.ok(question.apply(state, request))));
  }

  /** Adds a route that only calls {@link #submit}. */
  public void command(String method, String template, Class<?> type) {
    add(method, template, request -> submit(request, type));
  }

  /**
   * Submits a command with the fields of the body and the variables of the path, once for each
   * {@code Idempotency-Key}.
   */
  public CompletableFuture<Reply> submit(Request request, Class<?> type) throws IOException {
    byte[] command = request.command(type);
    String key = request.idempotencyKey();
    return (key == null ? machine.submit(command) : machine.submit(key, command))
        .thenApply(answer -> request.locate(Json.parse(answer.value(), Reply.class)));
  }

  CompletableFuture<Reply> dispatch(HttpExchange exchange) throws IOException {
    String method =
        exchange.getRequestMethod().equals("HEAD") ? "GET" : exchange.getRequestMethod();
    List<String> allowed = new ArrayList<>();
    for (Route route : routes) {
      Matcher path = route.path().matcher(exchange.getRequestURI().getPath());
      if (path.matches()) {
        if (route.method().equals(method)) {
          Map<String, String> variables =
              route.variables().stream().collect(Collectors.toMap(name -> name, path::group));
          return route.action().run(new Request(exchange, variables, maxBodyBytes));
        }
        allowed.add(route.method());
      }
    }
    if (allowed.isEmpty()) {
      throw new Refusal(
          404, "no such path; try " + routes.stream().map(Route::template).distinct().toList());
    }
    exchange.getResponseHeaders().set("Allow", String.join(", ", allowed));
    throw new Refusal(405, "use one of " + allowed);
  }
}
