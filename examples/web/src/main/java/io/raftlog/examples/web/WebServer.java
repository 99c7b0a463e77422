package io.raftlog.examples.web;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.SocketAddress;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.TimeoutHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Serves HTTP with Vert.x, on one event loop. A slow client, or a request that waits for the log,
 * holds no thread. Thread-safe.
 */
public final class WebServer implements AutoCloseable {
  public static final int MAX_CONNECTIONS = 1000;

  /** The timeout for requests and idle connections. It is longer than a command's own timeout. */
  private static final int TIMEOUT_SECONDS = 60;

  private static final int NOTICE_SECONDS = 1;
  private static final int DRAIN_SECONDS = 10;

  private final Connections connections = new Connections(MAX_CONNECTIONS);
  private final Vertx vertx =
      connections.newVertx(
          new VertxOptions()
              .setEventLoopPoolSize(1)
              .setFileSystemOptions(new FileSystemOptions().setClassPathResolvingEnabled(false)));
  private final int port;
  private final HttpServer server;
  private volatile boolean isStopping;

  /** Starts the server. Port 0 selects a free port. */
  public WebServer(InetSocketAddress address, Routes<?> routes) throws IOException {
    this(routes::addTo, address);
  }

  /** Serves the routes that a function adds to Vert.x's router. */
  public WebServer(Consumer<Router> routes, InetSocketAddress address) throws IOException {
    Router router = Router.router(vertx);
    router.route().handler(TimeoutHandler.create(TIMEOUT_SECONDS * 1000L));
    router.route().handler(this::announceStop).handler(connections).handler(Urls::requireUtf8);
    router.route().handler(WebServer::refuseOtherSites);
    routes.accept(router);
    HttpServerOptions options =
        new HttpServerOptions()
            .setIdleTimeout(TIMEOUT_SECONDS)
            .setHandle100ContinueAutomatically(true)
            // Disable WebSocket compression, whose handler breaks connections with more than 128
            // pipelined requests.
            .setPerFrameWebSocketCompressionSupported(false)
            .setPerMessageWebSocketCompressionSupported(false)
            .setHttp2ClearTextEnabled(false);
    try {
      server =
          vertx
              .createHttpServer(options)
              .requestHandler(router)
              .listen(SocketAddress.inetSocketAddress(address))
              .await();
      port = server.actualPort();
    } catch (Exception e) { // includes BindException, which Vert.x throws without declaring it
      close();
      throw new IOException("cannot serve HTTP at " + address + ": " + e.getMessage(), e);
    }
  }

  /**
   * Blocks cross-site request forgery. Browsers send Origin with every state-changing request, and
   * such a request is accepted only if Sec-Fetch-Site marks it as same-origin.
   *
   * <p>Comparing Origin with Host would not stop DNS rebinding, in which another site points its
   * name at this node. Sec-Fetch-Site does, because browsers send it only over HTTPS or to
   * localhost.
   */
  private static void refuseOtherSites(RoutingContext http) {
    HttpServerRequest request = http.request();
    if (request.getHeader("Origin") == null
        || "same-origin".equals(request.getHeader("Sec-Fetch-Site"))) {
      http.next();
    } else {
      http.fail(
          403,
          new Refusal(
              403, "a page may call only from the same origin, over HTTPS or on localhost"));
    }
  }

  public int port() {
    return port;
  }

  /**
   * Shuts the service down gracefully. For one second, responses ask clients to close their
   * connections. It then stops accepting connections, gives the requests in progress 10 seconds to
   * finish, and then closes the node. Requests that still wait for the node get status 503.
   */
  public void shutDown(Runnable closeNode) {
    // Ask clients to disconnect first. If the server closed a connection that a client was about to
    // reuse, that client's request would fail.
    isStopping = true;
    awaitAtMost(vertx.timer(NOTICE_SECONDS, TimeUnit.SECONDS), NOTICE_SECONDS);
    Future<Void> drained = server.shutdown(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    try {
      awaitAtMost(drained, DRAIN_SECONDS);
      closeNode.run();
      awaitAtMost(drained, 1);
    } finally {
      awaitAtMost(vertx.close(), 1);
    }
  }

  private void announceStop(RoutingContext http) {
    http.addHeadersEndHandler(
        ended -> {
          if (isStopping) {
            http.response().putHeader("Connection", "close");
          }
        });
    http.next();
  }

  private static void awaitAtMost(Future<Void> step, int seconds) {
    step.otherwiseEmpty()
        .toCompletionStage()
        .toCompletableFuture()
        .completeOnTimeout(null, seconds, TimeUnit.SECONDS)
        .join();
  }

  @Override
  public void close() {
    vertx.close().await();
  }
}
