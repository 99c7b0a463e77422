package io.raftlog.internal.format.wire;

import io.raftlog.NodeId;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * Caches node ids, because creating one runs a regular expression, and every message contains the
 * same few ids. Thread-safe. The ids come from untrusted input, so the cache stops growing at
 * {@link #CAPACITY}; further ids are created each time.
 */
final class NodeIdCache {
  static final int CAPACITY = 256;

  private final ConcurrentMap<String, NodeId> known = new ConcurrentHashMap<>();

  NodeId of(String field, String value) {
    NodeId id = known.get(value);
    return id != null ? id : make(field, value);
  }

  int size() {
    return known.size();
  }

  private NodeId make(String field, String value) {
    if (value.isEmpty()) {
      throw new MalformedFrameException(field + " is missing");
    }
    NodeId id;
    try {
      id = new NodeId(value);
    } catch (IllegalArgumentException e) {
      // Leave the value out of the message and the cause, because the message is logged and the
      // value is untrusted.
      throw new MalformedFrameException(
          field + " with " + value.length() + " characters is not a node id");
    }
    // Racing threads may exceed the capacity by one id each.
    if (known.size() < CAPACITY) {
      known.put(value, id);
    }
    return id;
  }
}
