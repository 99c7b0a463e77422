package io.raftlog.admin;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.raftlog.NodeId;
import io.raftlog.RaftLogNode;
import io.raftlog.admin.internal.protocol.Problem;
import io.raftlog.admin.internal.protocol.ProblemException;
import io.raftlog.admin.internal.protocol.Route;
import io.raftlog.internal.shared.Printable;
import io.raftlog.internal.shared.RateLimit;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.concurrent.Semaphore;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates a request, runs its operation, and turns a failure into an error response.
 * Thread-safe.
 */
final class RequestHandler implements HttpHandler {
  private static final Logger LOG = LoggerFactory.getLogger(AdminServer.class);

  /**
   * The maximum number of concurrent reads, appends and exports. The other threads stay free for
   * status and repairs.
   */
  private static final int MAX_DATA_REQUESTS = Workers.THREADS / 2;

  private final NodeId node;
  private final Access access;
  private final boolean hasConsole;
  private final Workers workers;
  private final Operations operations;
  private final UnaryOperator<SocketAddress> callers;
  private final Semaphore dataRequests = new Semaphore(MAX_DATA_REQUESTS);
  private final RateLimit warnings = RateLimit.forWarnings();

  RequestHandler(
      RaftLogNode node,
      Access access,
      boolean hasConsole,
      Workers workers,
      Operations operations,
      UnaryOperator<SocketAddress> callers) {
    this.node = node.id();
    this.access = access;
    this.hasConsole = hasConsole;
    this.workers = workers;
    this.operations = operations;
    this.callers = callers;
  }

  /**
   * Handles one request. An {@link IOException} is passed on so that the server drops the
   * connection, and a partial response never looks complete.
   */
  @Override
  public void handle(HttpExchange exchange) throws IOException {
    try {
      if (!hasConsole || !ConsoleFiles.tryServe(exchange)) {
        boolean isReadOnly = authenticate(exchange) != Access.Permission.CHANGE;
        run(
            new AdminRequest(exchange, workers, isReadOnly),
            callers.apply(exchange.getRemoteAddress()));
      }
    } catch (RuntimeException e) {
      Problem problem = Problem.of(e);
      if (problem.error() == Problem.Kind.INTERNAL) {
        LOG.error("node={} admin request failed", node, e);
      }
      AdminRequest.send(exchange, problem.error().httpStatus, problem);
    }
    exchange.close();
  }

  private Access.Permission authenticate(HttpExchange exchange) {
    Access.Permission permission =
        access.permissionOf(exchange.getRequestHeaders().getFirst("Authorization"));
    if (permission != Access.Permission.NONE) {
      return permission;
    }
    if (warnings.isDue(System.nanoTime())) {
      LOG.warn(
          "node={} admin request rejected: wrong or missing token from={}",
          node,
          callers.apply(exchange.getRemoteAddress()));
    }
    exchange.getResponseHeaders().set("WWW-Authenticate", "Bearer");
    throw new ProblemException(Problem.Kind.UNAUTHORIZED, "the token is wrong or missing");
  }

  private void run(AdminRequest request, SocketAddress caller) throws IOException {
    if (request.isReadOnly() && request.isChange()) {
      request.discardBody();
      throw new ProblemException(Problem.Kind.FORBIDDEN, access.whyReadOnly(node));
    }
    Route<?> route =
        Route.find(request.route())
            .orElseThrow(() -> new ProblemException(Problem.ofUnknownOperation(request.route())));
    if (route.isLogged()) {
      LOG.info("node={} admin request {} from={}", node, Printable.of(request), caller);
    }
    int permits = route.isLimited() ? 1 : 0;
    if (!dataRequests.tryAcquire(permits)) {
      request.discardBody();
      throw new ProblemException(
          Problem.Kind.UNAVAILABLE,
          "node %s has reached its limit of %s concurrent reads, appends and exports; retry later"
              .formatted(node, MAX_DATA_REQUESTS));
    }
    try {
      operations.run(route, request);
    } finally {
      dataRequests.release(permits);
    }
  }
}
