package io.raftlog.spring.actuate;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;

/** Serves {@code /actuator/raftlog}. The endpoint is read-only, and exposes no record contents. */
@Endpoint(id = "raftlog")
public final class RaftLogEndpoint {
  private final ActuatorReport report;

  RaftLogEndpoint(ActuatorReport report) {
    this.report = report;
  }

  /** {@return the state of the node, its logs and its listeners} */
  @ReadOperation
  public Map<String, Object> node() {
    return report.details();
  }

  /** {@return the status of one log, or null (HTTP 404) if this instance does not use that log} */
  @ReadOperation
  public @Nullable Map<String, Object> log(@Selector String id) {
    return report.findLog(id).map(report::detailsOf).orElse(null);
  }
}
