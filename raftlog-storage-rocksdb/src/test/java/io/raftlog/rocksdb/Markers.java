package io.raftlog.rocksdb;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Searches all files of a directory for markers, which are the first bytes of random entries. */
final class Markers {
  static final int BYTES = Long.BYTES;

  private Markers() {}

  static byte[] of(ByteBuffer entry) {
    byte[] marker = new byte[BYTES];
    entry.duplicate().get(marker);
    return marker;
  }

  /** Returns how many of the markers occur in at least one file. */
  static int countFound(Path directory, List<byte[]> markers) throws IOException {
    long[] wanted =
        markers.stream().mapToLong(marker -> ByteBuffer.wrap(marker).getLong()).sorted().toArray();
    Set<Long> found = new HashSet<>();
    search(directory, wanted, found);
    return found.size();
  }

  private static void search(Path path, long[] wanted, Set<Long> found) throws IOException {
    try {
      if (Files.isDirectory(path)) {
        try (Stream<Path> children = Files.list(path)) {
          for (Path child : children.toList()) {
            search(child, wanted, found);
          }
        }
      } else if (!isLockFile(path)) {
        search(Files.readAllBytes(path), wanted, found);
      }
    } catch (NoSuchFileException e) {
      // The storage has just deleted the file.
    }
  }

  private static void search(byte[] bytes, long[] wanted, Set<Long> found) {
    boolean[] isWantedSuffix = new boolean[1 << 16];
    for (long marker : wanted) {
      isWantedSuffix[(char) marker] = true;
    }
    long window = 0;
    for (byte next : bytes) {
      window = window << Byte.SIZE | Byte.toUnsignedLong(next);
      if (isWantedSuffix[(char) window] && Arrays.binarySearch(wanted, window) >= 0) {
        found.add(window);
      }
    }
  }

  /** Reading a lock file would release its lock. */
  private static boolean isLockFile(Path file) {
    return Set.of("lock", "lock-in-process", "LOCK").contains(file.getFileName().toString());
  }
}
