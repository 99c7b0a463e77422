package io.raftlog.rocksdb;

import io.raftlog.internal.shared.ModuleThreads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the storage's threads, which are daemons and inherit no thread-local values. */
final class StorageThreads {
  private static final Logger LOG = LoggerFactory.getLogger(StorageThreads.class);

  private StorageThreads() {}

  /**
   * The thread ignores interrupts, because an interrupt would close the file that it is writing.
   */
  static Thread writer(String node, Runnable task) {
    Thread thread =
        new Thread(null, task, "raftlog-" + node + "-storage-writer", 0, false) {
          @Override
          public void interrupt() {
            LOG.warn("node={} the storage's writer thread ignores an interrupt", node);
          }
        };
    thread.setDaemon(true);
    thread.setContextClassLoader(Thread.currentThread().getContextClassLoader());
    return thread;
  }

  static Thread reclaimer(String node, Runnable task) {
    return ModuleThreads.factory("raftlog-" + node + "-storage-reclaimer").newThread(task);
  }
}
