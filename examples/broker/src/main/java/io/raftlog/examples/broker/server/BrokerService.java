package io.raftlog.examples.broker.server;

import static io.raftlog.examples.broker.Refusal.Code.INVALID_ARGUMENT;
import static io.raftlog.examples.broker.Refusal.Code.NOT_FOUND;
import static io.raftlog.examples.broker.Refusal.Code.RESOURCE_EXHAUSTED;

import io.raftlog.RaftLogNode;
import io.raftlog.examples.broker.Broker;
import io.raftlog.examples.broker.Refusal;
import io.raftlog.examples.web.Bodies;
import io.raftlog.examples.web.Connections;
import io.raftlog.examples.web.Urls;
import io.raftlog.micrometer.RaftLogMetrics;
import io.raftlog.netty.NettyTransport;
import io.raftlog.rocksdb.RocksDbStorage;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One broker instance: a raftlog node, and a server that offers all client protocols and the web
 * page on one port. Thread-safe.
 */
public final class BrokerService implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BrokerService.class);
  private static final int IDLE_SECONDS = 60;
  private static final String GRPC_PATHS = "/raftlog.broker.v1.Broker/*";

  private final Metrics metrics = new Metrics();
  private final Settings settings;
  private final Broker broker;
  private final Api api;
  private final Vertx vertx;
  private final int port;

  BrokerService(Settings settings, RaftLogNode.Builder node) {
    this.settings = settings;
    broker = new Broker(node, settings.pushAllowed, settings.urls);
    new RaftLogMetrics(broker.node()).bindTo(metrics.registry);
    api = new Api(broker, settings, metrics.registry);
    FileSystemOptions noCache = new FileSystemOptions().setClassPathResolvingEnabled(false);
    Connections connections = new Connections(settings.maxConnections);
    vertx = connections.newVertx(new VertxOptions().setFileSystemOptions(noCache));
    // Disable WebSocket compression, because Vert.x decompresses a message before checking its
    // size.
    HttpServerOptions options =
        new HttpServerOptions()
            .setIdleTimeout(IDLE_SECONDS)
            .setHandle100ContinueAutomatically(true)
            .setPerMessageWebSocketCompressionSupported(false)
            .setPerFrameWebSocketCompressionSupported(false);
    port =
        vertx
            .createHttpServer(options)
            .connectionHandler(
                client ->
                    client.exceptionHandler(e -> LOG.debug("a client's connection failed", e)))
            .requestHandler(routes(connections))
            .listen(settings.port, settings.text("BROKER_HTTP_HOST"))
            .await()
            .actualPort();
  }

  /** Runs one instance until it is stopped, with the settings of the environment and .env. */
  public static void main(String[] arguments) {
    try {
      Settings settings = Settings.load(Path.of(".env"), System.getenv());
      BrokerService service = start(settings);
      Runtime.getRuntime().addShutdownHook(new Thread(service::close));
      System.out.println(
          "serving http://" + settings.text("BROKER_HTTP_HOST") + ":" + service.port);
    } catch (IOException | RuntimeException e) {
      System.err.println("the broker cannot start: " + e);
      System.exit(1);
    }
  }

  /** Starts an instance with the Netty transport and RocksDB storage. */
  public static BrokerService start(Settings settings) {
    String id = settings.text("BROKER_NODE");
    return new BrokerService(
        settings,
        RaftLogNode.builder(id)
            .cluster("broker")
            .members(settings.text("BROKER_MEMBERS"))
            .transport(NettyTransport.builder().withoutTls().build())
            .storage(RocksDbStorage.at(Path.of(settings.text("BROKER_DATA"), id))));
  }

  private Router routes(Connections connections) {
    Router router = Router.router(vertx);

    Guard guard = new Guard(settings);
    Bodies bodies = new Bodies(Api.MAX_REQUEST_BYTES);
    router.post(GRPC_PATHS).useNormalizedPath(false).failureHandler(GrpcCall::failed);
    router
        .route()
        .handler(guard)
        .handler(connections)
        .handler(Urls::requireUtf8)
        .failureHandler(BrokerService::failed);
    router.errorHandler(400, http -> refuse(http, 400, "the URL has a broken % escape"));
    router.errorHandler(
        404,
        http ->
            new HttpCall(http.request(), false)
                .end(new Refusal(NOT_FOUND, "no such path; try /v1/Status")));
    router.post(GRPC_PATHS).handler(GrpcCall.handler(vertx, api, bodies));
    router.options("/v1/:method").handler(http -> http.response().setStatusCode(204).end());
    router.get("/v1/:method").handler(http -> HttpCall.serve(api, guard, http, Buffer.buffer()));
    router
        .post("/v1/:method")
        .handler(
            http ->
                bodies.read(http, body -> HttpCall.serve(api, guard, http, Buffer.buffer(body))));
    router
        .get("/ready")
        .method(HttpMethod.HEAD)
        .handler(http -> http.response().setStatusCode(broker.node().isReady() ? 200 : 503).end());
    router.get("/metrics").handler(this::scrape);
    router.get("/").handler(file("index.html", "text/html"));
    router.get("/page.js").handler(file("page.js", "text/javascript"));
    router.get("/page.css").handler(file("page.css", "text/css"));
    return router;
  }

  private static void failed(RoutingContext http) {
    int status = http.statusCode();
    if (status / 100 == 4) {
      String reason =
          http.failure() != null
              ? String.valueOf(http.failure().getMessage())
              : http.response().setStatusCode(status).getStatusMessage();
      refuse(http, status, reason);
    } else if (!http.response().closed()) {
      Refusal refusal =
          status == 503
              ? new Refusal(RESOURCE_EXHAUSTED, String.valueOf(http.failure().getMessage()))
              : Refusal.of(http.failure());
      new HttpCall(http.request(), false).end(refusal);
    }
  }

  private static void refuse(RoutingContext http, int status, String reason) {
    new HttpCall(http.request(), false)
        .reply(status, HttpCall.json(new Refusal(INVALID_ARGUMENT, reason)));
  }

  private void scrape(RoutingContext http) {
    http.response().putHeader("Content-Type", "text/plain; version=0.0.4; charset=utf-8");
    vertx.executeBlocking(() -> metrics.scrape(broker)).onSuccess(http::end).onFailure(http::fail);
  }

  private Handler<RoutingContext> file(String name, String type) {
    String policy =
        "default-src 'self'; img-src data:; frame-ancestors 'none'; connect-src 'self' "
            + String.join(" ", settings.urls.values());
    try (InputStream in = BrokerService.class.getResourceAsStream("/page/" + name)) {
      byte[] content = Objects.requireNonNull(in).readAllBytes();
      return http ->
          http.response()
              .putHeader("Content-Type", type + "; charset=utf-8")
              .putHeader("Content-Security-Policy", policy.strip())
              .end(Buffer.buffer(content));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public Broker broker() {
    return broker;
  }

  public int port() {
    return port;
  }

  @Override
  public void close() {
    api.close();
    broker.close();
    vertx.close().await();
  }
}
