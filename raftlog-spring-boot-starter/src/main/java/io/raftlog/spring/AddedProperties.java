package io.raftlog.spring;

import io.raftlog.spring.RaftLogListener.UnknownTypes;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties under {@code raftlog} that are not in {@link RaftLogProperties}. A public record
 * cannot gain a component compatibly, so new properties go into this package-private record.
 *
 * @param listener Settings of all listeners.
 * @param client Settings that apply if this process is a client.
 * @param serve Endpoint on which a member accepts clients.
 */
@ConfigurationProperties(prefix = "raftlog")
record AddedProperties(
    @DefaultValue Listener listener, @DefaultValue Client client, @DefaultValue Serve serve) {
  /**
   * Settings of all listeners.
   *
   * @param unknownTypes What a listener does with a record whose type no listener on that log
   *     accepts: fail, skip or convert. By default the record is converted if its JSON has more
   *     than half of the parameter's fields.
   */
  record Listener(@DefaultValue("default") UnknownTypes unknownTypes) {}

  /**
   * Settings that apply if this process is a client.
   *
   * @param closeTimeout Maximum time that closing the client waits for unacknowledged appends and
   *     commands. Defaults to raftlog.shutdown-timeout.
   */
  record Client(@Nullable Duration closeTimeout) {}

  /**
   * Endpoint on which a member accepts clients.
   *
   * @param scopedRequestIds Whether the request ids of every principal are separate from those of
   *     other principals, regardless of the ACL. Members cannot be downgraded once such an id is
   *     stored.
   */
  record Serve(@DefaultValue("false") boolean scopedRequestIds) {}
}
