package io.raftlog.spring.internal.node;

import io.raftlog.RaftLogNode;
import io.raftlog.RaftLogs;
import io.raftlog.internal.shared.ModuleThreads;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the JVM running until the node, the client or this bean is closed. All other threads of the
 * starter are daemons.
 */
public final class KeepAlive implements AutoCloseable {
  private final Thread thread;

  public KeepAlive(RaftLogs node) {
    thread =
        ModuleThreads.factory("raftlog-" + node.id() + "-keep-alive").newThread(() -> await(node));
    thread.setDaemon(false);
    thread.start();
  }

  private static void await(RaftLogs node) {
    try {
      if (node instanceof RaftLogNode member) {
        member.awaitClosed();
      }
      while (node.isAlive()) {
        TimeUnit.SECONDS.sleep(1);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
