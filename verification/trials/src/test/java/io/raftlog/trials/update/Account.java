package io.raftlog.trials.update;

import java.util.List;
import java.util.OptionalLong;

/**
 * The events of one key, as one member serves them. The class loaders of all builds share this
 * interface, so it may use only JDK types.
 */
public interface Account {
  /** Returns the payloads of the key's events, in their order. */
  List<String> history();

  /**
   * Appends an event whose payload is its request id, if the key has the given version.
   *
   * @return the key's version after the event, or empty after a conflict
   */
  OptionalLong append(String requestId, long version);
}
