package io.raftlog.examples.shop;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.raftlog.Answer;
import io.raftlog.Consistency;
import io.raftlog.RaftLogException;
import io.raftlog.RaftLogNode;
import io.raftlog.Replicated;
import io.raftlog.SequenceReusedException;
import io.raftlog.StateMachineStoppedException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Turns HTTP requests into commands and queries. Thread-safe; a request blocks its thread. */
final class ShopHttp implements HttpHandler {
  static final int MAX_BODY_BYTES = 4096;

  private static final Pattern KEY = Pattern.compile("[ -~]{1,255}");
  private static final Pattern VARIABLE = Pattern.compile("\\{(\\w+)}");

  private interface Action {
    Reply run(HttpExchange exchange, Matcher path) throws IOException;
  }

  private record Route(String method, Pattern path, Action action) {}

  private final List<Route> routes = new ArrayList<>();
  private final Replicated<ShopMachine> machine;

  ShopHttp(RaftLogNode node, Replicated<ShopMachine> machine) {
    this.machine = machine;
    query("/products", Shop::productsAfter);
    query("/products/{product}", Shop::product);
    command("PUT", "/products/{product}", Command.PutProduct.class);
    command("PATCH", "/products/{product}", Command.PatchProduct.class);
    command("DELETE", "/products/{product}", Command.DeleteProduct.class);
    query("/carts", Shop::cartsAfter);
    query("/carts/{cart}", Shop::cart);
    command("POST", "/carts", Command.OpenCart.class);
    command("PUT", "/carts/{cart}/items/{product}", Command.Reserve.class);
    command("DELETE", "/carts/{cart}", Command.DeleteCart.class);
    query("/orders", Shop::ordersAfter);
    query("/orders/{order}", Shop::order);
    command("POST", "/orders", Command.PlaceOrder.class);
    command("DELETE", "/orders/{order}", Command.DeleteOrder.class);
    route(
        "GET",
        "/ready",
        (exchange, path) ->
            new Reply(node.isReady() ? 200 : 503, Map.of("phase", machine.status().phase())));
  }

  private void route(String method, String template, Action action) {
    routes.add(
        new Route(
            method,
            Pattern.compile(VARIABLE.matcher(template).replaceAll("(?<$1>[^/]+)")),
            action));
  }

  /** The question gets the id in the path; for a list, the id in {@code ?after=}. */
  private void query(String template, BiFunction<Shop, String, Object> question) {
    route(
        "GET",
        template,
        (exchange, path) -> {
          String id = path.groupCount() > 0 ? path.group(1) : after(exchange);
          return machine
              .query(Consistency.LINEARIZABLE, state -> question.apply(state.shop, id))
              .thenApply(Reply::ok)
              .join();
        });
  }

  private static String after(HttpExchange exchange) {
    String query = Objects.requireNonNullElse(exchange.getRequestURI().getQuery(), "after=");
    Refusal.unless(query.matches("after=[^&]*"), 400, "the only parameter is after=ID");
    return query.substring("after=".length());
  }

  /** The command's fields are those of the body, and the variables of the path. */
  private void command(String method, String template, Class<? extends Command> type) {
    List<String> variables =
        VARIABLE.matcher(template).results().map(found -> found.group(1)).toList();
    route(
        method,
        template,
        (exchange, path) -> {
          ObjectNode fields = body(exchange).put("type", type.getSimpleName());
          variables.forEach(name -> fields.put(name, path.group(name)));
          return submit(exchange, Json.command(Json.bytes(fields)));
        });
  }

  private static ObjectNode body(HttpExchange exchange) throws IOException {
    byte[] body = exchange.getRequestBody().readNBytes(MAX_BODY_BYTES + 1);
    Refusal.unless(
        body.length <= MAX_BODY_BYTES, 413, "the body is over " + MAX_BODY_BYTES + " bytes");
    return body.length == 0 ? Json.MAPPER.createObjectNode() : Json.parse(body, ObjectNode.class);
  }

  private Reply submit(HttpExchange exchange, Command command) {
    String key = exchange.getRequestHeaders().getFirst("Idempotency-Key");
    Refusal.unless(
        key == null || KEY.matcher(key).matches(),
        400,
        "Idempotency-Key must be 1 to 255 printable ASCII characters");
    // Encoded anew, so a repetition may differ in white space and in the order of its fields.
    byte[] bytes = Json.bytes(command);
    Answer answer = (key == null ? machine.submit(bytes) : machine.submit(key, bytes)).join();
    Reply reply = Json.parse(answer.value(), Reply.class);
    if (reply.status() == 201 && exchange.getRequestMethod().equals("POST")) {
      Object id = ((Map<?, ?>) reply.body()).get("id");
      exchange.getResponseHeaders().set("Location", exchange.getRequestURI().getPath() + "/" + id);
    }
    return reply;
  }

  @Override
  public void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      Reply reply;
      try {
        reply = dispatch(exchange);
      } catch (RuntimeException e) {
        reply = failure(e);
      }
      if (reply.status() == 503) {
        exchange.getResponseHeaders().set("Retry-After", "1");
      }
      exchange.getResponseHeaders().set("Content-Type", "application/json");
      if (exchange.getRequestMethod().equals("HEAD")) {
        exchange.sendResponseHeaders(reply.status(), -1);
        return;
      }
      byte[] body = (new String(Json.bytes(reply.body()), UTF_8) + "\n").getBytes(UTF_8);
      exchange.sendResponseHeaders(reply.status(), body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private Reply dispatch(HttpExchange exchange) throws IOException {
    String method =
        exchange.getRequestMethod().equals("HEAD") ? "GET" : exchange.getRequestMethod();
    List<String> allowed = new ArrayList<>();
    for (Route route : routes) {
      Matcher path = route.path().matcher(exchange.getRequestURI().getPath());
      if (path.matches()) {
        if (route.method().equals(method)) {
          return route.action().run(exchange, path);
        }
        allowed.add(route.method());
      }
    }
    Refusal.unless(!allowed.isEmpty(), 404, "no such path; try /products, /carts or /orders");
    exchange.getResponseHeaders().set("Allow", String.join(", ", allowed));
    throw new Refusal(405, "use one of " + allowed);
  }

  private static Reply failure(Throwable e) {
    if (e instanceof CompletionException && e.getCause() != null) {
      return failure(e.getCause());
    }
    if (e instanceof Refusal refusal) {
      return Reply.error(refusal.status, e);
    }
    if (e instanceof SequenceReusedException) {
      return Reply.error(422, e);
    }
    // The command may be applied all the same. The client repeats it with its key, on any node.
    boolean isRepeatable =
        e instanceof RaftLogException || e instanceof StateMachineStoppedException;
    return Reply.error(isRepeatable ? 503 : 500, e);
  }
}
