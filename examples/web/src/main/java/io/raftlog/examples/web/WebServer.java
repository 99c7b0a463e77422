package io.raftlog.examples.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.raftlog.Failure;
import io.raftlog.SequenceReusedException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Serves {@link Routes} with the JDK's web server. A request that waits for the log holds no
 * thread. Thread-safe.
 */
public final class WebServer implements AutoCloseable {
  private static final int THREADS = 64;
  private static final int MAX_CONNECTIONS = 1000;

  static {
    // The JDK's web server has no such limits by default, and delays small responses.
    System.getProperties().putIfAbsent("jdk.httpserver.maxConnections", "" + MAX_CONNECTIONS);
    System.getProperties().putIfAbsent("sun.net.httpserver.maxReqTime", "60");
    System.getProperties().putIfAbsent("sun.net.httpserver.maxRspTime", "60");
    System.getProperties().putIfAbsent("sun.net.httpserver.nodelay", "true");
  }

  private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
  private final Routes<?> routes;
  private final HttpServer http;

  /** Starts to serve. Port 0 takes a free port. */
  public WebServer(InetSocketAddress address, Routes<?> routes) throws IOException {
    this.routes = routes;
    http = HttpServer.create(address, MAX_CONNECTIONS);
    http.createContext("/", this::handle);
    http.setExecutor(threads);
    http.start();
  }

  public int port() {
    return http.getAddress().getPort();
  }

  private void handle(HttpExchange exchange) throws IOException {
    try {
      // A slow client must not block the node's callback threads.
      var unused =
          routes
              .dispatch(exchange)
              .exceptionally(WebServer::failure)
              .thenAcceptAsync(reply -> send(exchange, reply), threads);
    } catch (RuntimeException e) {
      send(exchange, failure(e));
    }
  }

  private static void send(HttpExchange exchange, Reply reply) {
    try (exchange) {
      if (reply.status() == 503) {
        exchange.getResponseHeaders().set("Retry-After", "1");
      }
      exchange.getResponseHeaders().set("Content-Type", "application/json");
      exchange.getResponseHeaders().set("X-Content-Type-Options", "nosniff");
      if (reply.status() == 204 || exchange.getRequestMethod().equals("HEAD")) {
        exchange.sendResponseHeaders(reply.status(), -1);
        return;
      }
      byte[] body = (new String(Json.bytes(reply.body()), UTF_8) + "\n").getBytes(UTF_8);
      exchange.sendResponseHeaders(reply.status(), body.length);
      exchange.getResponseBody().write(body);
    } catch (IOException e) {
      // The client has gone. It gets the answer when it repeats the request with its key.
    }
  }

  private static Reply failure(Throwable thrown) {
    Failure failure = Failure.of(thrown);
    Throwable e = failure.cause();
    if (e instanceof Refusal refusal) {
      return Reply.error(refusal.status, e);
    }
    if (e instanceof SequenceReusedException) {
      return Reply.error(422, e);
    }
    // The command may be applied all the same. The client repeats it with its key, on any node.
    return Reply.error(failure.retry() == Failure.Retry.NEVER ? 500 : 503, e);
  }

  @Override
  public void close() {
    http.stop(0);
    threads.shutdown();
  }
}
