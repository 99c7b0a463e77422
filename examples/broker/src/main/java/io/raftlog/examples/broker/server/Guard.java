package io.raftlog.examples.broker.server;

import static io.raftlog.examples.broker.Refusal.Code.PERMISSION_DENIED;

import io.raftlog.examples.broker.Refusal;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.HostAndPort;
import io.vertx.ext.web.RoutingContext;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Blocks cross-site request forgery and DNS rebinding, through which another site could call the
 * broker from a user's browser.
 */
record Guard(Settings settings) implements Handler<RoutingContext> {
  private static final Pattern IP_ADDRESS = Pattern.compile("[0-9.]+|\\[.*]");

  @Override
  public void handle(RoutingContext http) {
    HttpServerRequest request = http.request();
    String origin = request.getHeader("Origin");
    http.response()
        .putHeader("Cache-Control", "no-store")
        .putHeader("X-Content-Type-Options", "nosniff");
    // Browsers send Origin with every POST. A POST without Origin therefore comes from another kind
    // of client, which may use any host name for this node.
    boolean mayBeBrowser = origin != null || !request.method().equals(HttpMethod.POST);
    if (mayBeBrowser && !request.path().equals("/ready") && !isKnownHost(request.authority())) {
      throw new Refusal(PERMISSION_DENIED, "neither BROKER_URLS nor BROKER_ORIGINS has this host");
    }
    boolean allowed =
        origin == null
            ? !header(request, "Sec-Fetch-Site").endsWith("-site") || request.path().equals("/")
            : allows(request, origin);
    if (!allowed) {
      throw new Refusal(PERMISSION_DENIED, "BROKER_ORIGINS does not allow the calling page");
    }
    if (origin != null) {
      http.response()
          .putHeader("Access-Control-Allow-Origin", origin)
          .putHeader("Access-Control-Allow-Headers", "Content-Type, Last-Event-ID");
    }
    http.next();
  }

  /**
   * Rejects a state-changing GET from a browser unless it comes from an allowed page. Over plain
   * HTTP, another site's image tag sends a GET with neither Origin nor Sec-Fetch-Site, so this
   * check detects browsers by their User-Agent.
   */
  void requireKnownPage(HttpServerRequest request) {
    String referrer = header(request, "Referer").replaceFirst("(?<=[^/])/(?!/).*", "");
    if (header(request, "User-Agent").startsWith("Mozilla/")
        && request.getHeader("Origin") == null
        && !header(request, "Sec-Fetch-Site").equals("same-origin")
        && !allows(request, referrer)) {
      throw new Refusal(PERMISSION_DENIED, "the calling page is unknown; send Origin, or use POST");
    }
  }

  /**
   * Returns whether the Host header is absent, an IP address or a configured name. This check stops
   * DNS rebinding, in which another site points its name at this node so that Origin matches Host.
   */
  private boolean isKnownHost(@Nullable HostAndPort authority) {
    return authority == null
        || IP_ADDRESS.matcher(authority.host()).matches()
        || settings.hosts.contains(authority.host().toLowerCase(Locale.ROOT));
  }

  private boolean allows(HttpServerRequest request, String origin) {
    return settings.origins.contains(origin) || origin.endsWith("://" + request.authority());
  }

  static String header(HttpServerRequest request, String name) {
    return Objects.requireNonNullElse(request.getHeader(name), "");
  }
}
