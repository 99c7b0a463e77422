package io.raftlog.spring;

import io.raftlog.RaftLogNode;

/**
 * Keeps the JVM running until the node or this bean is closed. All other threads of the starter are
 * daemons.
 */
final class KeepAlive implements AutoCloseable {
  private final Thread thread;

  KeepAlive(RaftLogNode node) {
    thread = new Thread(() -> await(node), "raftlog-" + node.id() + "-keep-alive");
    thread.setDaemon(false);
    thread.start();
  }

  private static void await(RaftLogNode node) {
    try {
      node.awaitClosed();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
