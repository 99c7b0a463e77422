package io.raftlog.examples.web;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One HTTP request that matches a route. Used by one thread at a time. */
public final class Request {
  private static final Pattern KEY = Pattern.compile("[ -~]{1,255}");

  private final HttpExchange exchange;
  private final Map<String, String> variables;
  private final int maxBodyBytes;

  Request(HttpExchange exchange, Map<String, String> variables, int maxBodyBytes) {
    this.exchange = exchange;
    this.variables = variables;
    this.maxBodyBytes = maxBodyBytes;
  }

  /** The part of the path at {@code {name}} in the route. */
  public String variable(String name) {
    return Objects.requireNonNull(variables.get(name), name);
  }

  /** The value of the only query parameter. Refuses any other parameter. */
  public String parameter(String name, String fallback) {
    String query = exchange.getRequestURI().getQuery();
    if (query == null) {
      return fallback;
    }
    Refusal.unless(
        query.startsWith(name + "=") && !query.contains("&"), 400, "the only parameter is " + name);
    return query.substring(name.length() + 1);
  }

  /** Encodes anew, so a repetition may differ in white space and in the order of its fields. */
  byte[] command(Class<?> type) throws IOException {
    byte[] body = exchange.getRequestBody().readNBytes(maxBodyBytes + 1);
    Refusal.unless(body.length <= maxBodyBytes, 413, "the body is over " + maxBodyBytes + " bytes");
    ObjectNode fields =
        body.length == 0 ? Json.MAPPER.createObjectNode() : Json.parse(body, ObjectNode.class);
    Refusal.unless(!fields.has("type"), 400, "unknown field: type");
    fields.put("type", type.getSimpleName());
    variables.forEach(fields::put);
    return Json.bytes(Json.parse(Json.bytes(fields), type));
  }

  @Nullable String idempotencyKey() {
    String key = exchange.getRequestHeaders().getFirst("Idempotency-Key");
    Refusal.unless(
        key == null || KEY.matcher(key).matches(),
        400,
        "Idempotency-Key must be 1 to 255 printable ASCII characters");
    return key;
  }

  /** Sets the header {@code Location} if a POST has created something. */
  Reply locate(Reply reply) {
    if (reply.status() == 201 && exchange.getRequestMethod().equals("POST")) {
      Object id = ((Map<?, ?>) reply.body()).get("id");
      exchange
          .getResponseHeaders()
          .set("Location", exchange.getRequestURI().getRawPath() + "/" + id);
    }
    return reply;
  }
}
