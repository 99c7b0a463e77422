package io.raftlog.rocksdb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Lists the files that this process has open. Works only on Linux. */
public final class OpenFiles {
  private OpenFiles() {}

  /** Returns one path for each descriptor. The path of a deleted file ends with "(deleted)". */
  public static List<String> below(Path directory) throws IOException {
    String prefix = directory.toRealPath() + "/";
    List<String> paths = new ArrayList<>();
    try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
      for (Path descriptor : descriptors.toList()) {
        try {
          paths.add(Files.readSymbolicLink(descriptor).toString());
        } catch (NoSuchFileException e) {
          // Another thread has closed the descriptor.
        }
      }
    }
    return paths.stream().filter(path -> path.startsWith(prefix)).toList();
  }
}
