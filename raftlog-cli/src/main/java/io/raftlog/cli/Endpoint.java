package io.raftlog.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonParseException;
import io.raftlog.admin.internal.protocol.NodeView;
import io.raftlog.admin.internal.protocol.PageCodec;
import io.raftlog.admin.internal.protocol.Problem;
import io.raftlog.admin.internal.protocol.Protocol;
import io.raftlog.admin.internal.protocol.Route;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.SocketException;
import java.net.URI;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.Map;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/** Calls the admin endpoint of one node. Immutable. */
final class Endpoint {
  /**
   * The time that is added to the socket's read timeout. It lets the node's own timeout expire
   * first, because the node's error message is more specific.
   */
  private static final int GRACE_MILLIS = 2_000;

  private final URI uri;
  private final String token;
  private final @Nullable SSLSocketFactory tls;
  private final int timeoutMillis;

  /** A route, and the encoded path and parameters of a request to it. */
  record Query<T>(Route<T> route, String encoded) {
    static <T> Query<T> of(Route<T> route) {
      return new Query<>(route, route.path() + "?");
    }

    /** Adds a parameter, unless its value is null. */
    Query<T> with(String name, @Nullable Object value) {
      return value == null
          ? this
          : new Query<>(
              route, encoded + name + "=" + URLEncoder.encode(value.toString(), UTF_8) + "&");
    }
  }

  static {
    // By default the JDK silently retries a POST that got no response, which could append twice.
    System.setProperty("sun.net.http.retryPost", "false");
  }

  Endpoint(URI uri, String token, @Nullable SSLSocketFactory tls, Duration timeout) {
    this.uri = uri;
    this.token = token;
    this.tls = tls;
    this.timeoutMillis = (int) timeout.toMillis();
  }

  Endpoint withTimeout(Duration timeout) {
    return new Endpoint(uri, token, tls, timeout);
  }

  NodeView status(@Nullable String log) {
    return call(Query.of(Route.STATUS).with("log", log));
  }

  /** Fails unless a node responds, whatever its response is. Changes nothing. */
  void checkReachable() {
    HttpURLConnection http = connect(Query.of(Route.CLIENTS));
    try {
      statusFromNode(http);
    } catch (IOException e) {
      throw unreachable(e);
    } finally {
      http.disconnect();
    }
  }

  /** Sends a request that needs no body, and returns its parsed response. */
  <T> T call(Query<T> query) {
    if (query.route().isPost()) {
      return post(query, Map.of());
    }
    try {
      HttpURLConnection http = connect(query);
      InputStream body = responseBody(http);
      Class<T> type = query.route().responseType();
      return PageCodec.MEDIA_TYPE.equals(http.getContentType())
          ? type.cast(PageCodec.read(readAll(body)))
          : parse(body, type);
    } catch (IOException e) {
      throw unreachable(e);
    }
  }

  InputStream download(Query<InputStream> query) {
    try {
      return responseBody(connect(query));
    } catch (IOException e) {
      throw unreachable(e);
    }
  }

  <T> T post(Query<T> query, Object body) {
    byte[] bytes = Protocol.JSON.toJson(body).getBytes(UTF_8);
    if (bytes.length > Protocol.MAX_BODY_BYTES) {
      throw new Failure(
          Exit.FAILED,
          "the request exceeds the limit of %s bytes of JSON; send smaller records"
              .formatted(Protocol.MAX_BODY_BYTES));
    }
    HttpURLConnection http = connect(query);
    try {
      http.getOutputStream().write(bytes);
      return parse(responseBody(http), query.route().responseType());
    } catch (IOException e) {
      throw new Failure(
          Exit.OUTCOME_UNKNOWN,
          "%s did not confirm the change, so its outcome is unknown: %s"
              .formatted(this, Failure.describe(e)));
    }
  }

  private HttpURLConnection connect(Query<?> query) {
    boolean isPost = query.route().isPost();
    try {
      URI target = URI.create(uri + query.encoded() + "timeoutMillis=" + timeoutMillis);
      HttpURLConnection http = (HttpURLConnection) target.toURL().openConnection(Proxy.NO_PROXY);
      if (tls != null && http instanceof HttpsURLConnection https) {
        https.setSSLSocketFactory(tls);
      }
      http.setInstanceFollowRedirects(false);
      http.setConnectTimeout(timeoutMillis);
      http.setReadTimeout(timeoutMillis + GRACE_MILLIS);
      http.setRequestProperty("Authorization", "Bearer " + token);
      http.setRequestProperty("Content-Type", "application/json");
      if (query.route().equals(Route.READ)) {
        http.setRequestProperty("Accept", PageCodec.MEDIA_TYPE + ", application/json");
      }
      // Use a new connection for each request. A node that is down then fails the connect, before a
      // change is sent and its outcome becomes unknown.
      http.setRequestProperty("Connection", "close");
      http.setRequestMethod(isPost ? "POST" : "GET");
      http.setDoOutput(isPost);
      http.connect();
      return http;
    } catch (IOException e) {
      throw unreachable(e);
    }
  }

  /** Returns the HTTP status of the response, or fails if the response is not from a node. */
  private static int statusFromNode(HttpURLConnection http) throws IOException {
    int status = http.getResponseCode();
    if (http.getHeaderField(Protocol.VERSION_HEADER) == null) {
      http.disconnect();
      boolean isOfProxy =
          status >= HttpURLConnection.HTTP_BAD_GATEWAY
              && status <= HttpURLConnection.HTTP_GATEWAY_TIMEOUT;
      throw new IOException(
          "%s (HTTP status %s)"
              .formatted(
                  isOfProxy
                      ? "a proxy got no response from the node"
                      : "not an admin endpoint of raftlog",
                  status));
    }
    return status;
  }

  private InputStream responseBody(HttpURLConnection http) throws IOException {
    if (statusFromNode(http) != HttpURLConnection.HTTP_OK) {
      Problem problem = parse(http.getErrorStream(), Problem.class);
      throw problem.isUnknownOperation()
          ? new Failure(
              Exit.UNAVAILABLE,
              "%s runs an older version of raftlog, which does not support this command; update it, or use another node"
                  .formatted(this))
          : Failure.of(problem);
    }
    return http.getInputStream();
  }

  private static <T> T parse(InputStream body, Class<T> type) throws IOException {
    try {
      return Protocol.JSON.getAdapter(type).fromJson(new String(readAll(body), UTF_8));
    } catch (JsonParseException e) {
      throw new IOException("malformed response: %s".formatted(e.getMessage()), e);
    }
  }

  /**
   * Reads a whole response. A reader would poll {@code available()}, for which the JDK's chunked
   * stream copies all of its unread bytes again and again.
   */
  private static byte[] readAll(InputStream body) throws IOException {
    try (body) {
      return body.readAllBytes();
    }
  }

  private Failure unreachable(IOException e) {
    boolean mayWantTls =
        uri.getScheme().equals("http")
            && e instanceof SocketException
            && !(e instanceof ConnectException);
    return new Failure(
        Exit.UNAVAILABLE,
        "cannot query %s: %s%s"
            .formatted(
                this,
                Failure.describe(e),
                mayWantTls ? " (another protocol's port, or TLS without --ca?)" : ""));
  }

  @Override
  public String toString() {
    return uri.getAuthority() + uri.getRawPath();
  }
}
