package io.raftlog.internal.shared;

import io.raftlog.NodeId;
import java.time.Duration;
import java.util.List;

/**
 * A client that is connected to a member.
 *
 * @param id the id that the client has chosen, which need not be unique
 * @param principal the principal that the client's token identifies
 * @param address the address from which the client has connected, in the transport's format
 * @param connectedFor the age of the connection
 * @param logs the sorted names of the logs that the client has opened
 */
public record ClientStatus(
    NodeId id, String principal, String address, Duration connectedFor, List<String> logs) {
  public ClientStatus {
    logs = List.copyOf(logs);
  }
}
