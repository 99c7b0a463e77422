package io.raftlog.spring.actuate;

import io.raftlog.RaftLogs;
import io.raftlog.internal.shared.Printable;
import io.raftlog.internal.shared.RewindAdvice;
import io.raftlog.jdbc.Database;
import java.sql.SQLException;
import java.util.Map;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import org.springframework.lang.Nullable;

/**
 * Serves {@code POST /actuator/raftlogmove}, which calls {@link Database#moveTo}. A move can skip
 * or repeat records, so the endpoint exists only if {@code management.endpoint.raftlogmove.access}
 * is {@code unrestricted}.
 *
 * <p>{@code management.endpoints.access.default} does not enable the endpoint. A move uses the
 * {@link Database} bean, so the application needs a single or primary {@code DataSource}.
 */
@WebEndpoint(id = "raftlogmove", defaultAccess = Access.NONE)
public final class RaftLogMoveEndpoint {
  private static final Logger LOG = LoggerFactory.getLogger(RaftLogMoveEndpoint.class);
  private static final String NOTE =
      "A consumer group that is moved backwards applies its records again, whereas it skips applied records after a seek. "
          + RewindAdvice.REBUILD;
  private static final String PAUSED_NOTE =
      "The group may still be paused; to continue, run `raftlog subscriptions resume`. ";

  private final RaftLogs node;
  private final Supplier<Database> database;

  RaftLogMoveEndpoint(RaftLogs node, Supplier<Database> database) {
    this.node = node;
    this.database = database;
  }

  /**
   * Sets the offset of a consumer group or outbox in both the database and the log.
   *
   * @param log the log's name
   * @param name the name of the consumer group or outbox
   * @param offset a retained offset, or the end of the log
   * @param force true to call {@link Database#forceMoveTo}; optional. Spring Boot 3 recognizes only
   *     Spring's own annotation on an optional parameter
   * @return the arguments, {@code paused} (whether the group must still be resumed) and a {@code
   *     note} with status 200; or the field {@code error}, with status 400 for an invalid argument
   *     or a refused move, and 503 if the database or the log has failed
   * @throws InterruptedException if the thread is interrupted while it waits for the log
   */
  @WriteOperation
  public WebEndpointResponse<Map<String, Object>> move(
      String log, String name, long offset, @Nullable Boolean force) throws InterruptedException {
    try {
      boolean isPaused =
          Boolean.TRUE.equals(force)
              ? !database.get().forceMoveTo(node.log(log), name, offset)
              : !database.get().moveTo(node.log(log), name, offset);
      LOG.info(
          "node={} log={} name={} was moved to offset {} through Actuator",
          node.id(),
          log,
          Printable.of(name),
          offset);
      return new WebEndpointResponse<>(
          Map.of(
              "log",
              log,
              "name",
              name,
              "offset",
              offset,
              "paused",
              isPaused,
              "note",
              isPaused ? PAUSED_NOTE + NOTE : NOTE));
    } catch (IllegalArgumentException e) {
      return error(WebEndpointResponse.STATUS_BAD_REQUEST, String.valueOf(e.getMessage()));
    } catch (SQLException | RuntimeException e) {
      LOG.warn("node={} could not move an offset", node.id(), e);
      return error(
          WebEndpointResponse.STATUS_SERVICE_UNAVAILABLE,
          "the move was not completed; correct the cause, and repeat the request: "
              + e.getMessage());
    }
  }

  /**
   * Creates an error response with the reason in its body, because Spring Boot hides an exception's
   * message by default.
   */
  private static WebEndpointResponse<Map<String, Object>> error(int status, String reason) {
    return new WebEndpointResponse<>(Map.of("error", reason), status);
  }
}
