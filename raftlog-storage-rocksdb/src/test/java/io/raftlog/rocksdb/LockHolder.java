package io.raftlog.rocksdb;

import io.raftlog.rocksdb.internal.files.DirectoryLock;
import java.io.IOException;
import java.nio.file.Path;

/**
 * A child process that locks a directory, prints "locked", and holds the lock until standard input
 * is closed.
 */
final class LockHolder {
  private LockHolder() {}

  public static void main(String[] args) throws IOException {
    DirectoryLock lock = DirectoryLock.acquire(Path.of(args[0]));
    System.out.println("locked");
    System.out.flush();
    while (System.in.read() >= 0) {
      // Wait until the parent closes the pipe or dies.
    }
    lock.close();
  }
}
