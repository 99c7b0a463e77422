package io.raftlog.examples.web;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One HTTP request that matches a route. Immutable, so a query may read it on another thread. */
public final class Request {
  private static final Pattern KEY = Pattern.compile("[ -~]{1,255}");

  private final Map<String, String> variables;
  private final List<Map.Entry<String, String>> parameters;
  private final @Nullable String key;
  private final byte[] body;

  Request(RoutingContext http, List<String> names, byte[] body) {
    variables = names.stream().collect(Collectors.toMap(name -> name, http::pathParam));
    parameters = http.queryParams().entries();
    key = http.request().getHeader("Idempotency-Key");
    this.body = body;
  }

  /** Returns the part of the path that matches {@code {name}} in the route's template. */
  public String variable(String name) {
    return Objects.requireNonNull(variables.get(name), name);
  }

  /**
   * Returns the named query parameter, or {@code fallback} if it is absent. Rejects a request with
   * any other parameter.
   */
  public String parameter(String name, String fallback) {
    if (parameters.isEmpty()) {
      return fallback;
    }
    Refusal.unless(
        parameters.size() == 1 && parameters.get(0).getKey().equals(name),
        400,
        "the only parameter is " + name);
    return parameters.get(0).getValue();
  }

  /** Builds a command from the JSON body's fields and the path variables. */
  <C> C command(Class<C> type) {
    ObjectNode fields =
        body.length == 0 ? Json.MAPPER.createObjectNode() : Json.parse(body, ObjectNode.class);
    Refusal.unless(!fields.has("type"), 400, "unknown field: type");
    fields.put("type", type.getSimpleName());
    variables.forEach(fields::put);
    return Json.parse(Json.bytes(fields), type);
  }

  @Nullable String idempotencyKey() {
    Refusal.unless(
        key == null || KEY.matcher(key).matches(),
        400,
        "Idempotency-Key must be 1 to 255 printable ASCII characters");
    return key;
  }
}
