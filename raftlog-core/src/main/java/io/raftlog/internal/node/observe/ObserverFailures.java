package io.raftlog.internal.node.observe;

import io.raftlog.NodeId;
import io.raftlog.internal.shared.RateLimit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the exceptions that a node's observers throw, subject to a rate limit. Any thread may call
 * it.
 */
record ObserverFailures(NodeId node, RateLimit warnings) {
  private static final Logger LOG = LoggerFactory.getLogger(ObserverFailures.class);

  void report(String logId, Throwable thrown) {
    try {
      if (warnings.isDue(System.nanoTime())) {
        LOG.warn("node={} log={} ignored an exception from an observer", node, logId, thrown);
      }
    } catch (Throwable ignored) {
      // Logging ran out of memory, or the exception cannot be printed. Do not throw, since the
      // caller may be a replica.
    }
  }
}
