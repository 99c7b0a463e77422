package io.raftlog.spring;

import io.raftlog.spring.RaftLogListener.UnknownTypes;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties under {@code raftlog} that are not in {@link RaftLogProperties}. A public record
 * cannot gain a component compatibly, so new properties go into this package-private record.
 *
 * @param listener Settings of all listeners.
 */
@ConfigurationProperties(prefix = "raftlog")
record AddedProperties(@DefaultValue Listener listener) {
  /**
   * Settings of all listeners.
   *
   * @param unknownTypes What a listener does with a record whose type no listener on that log
   *     accepts: fail, skip or convert. By default the record is converted if its JSON has more
   *     than half of the parameter's fields.
   */
  record Listener(@DefaultValue("default") UnknownTypes unknownTypes) {}
}
