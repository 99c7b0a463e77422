package io.raftlog.internal.node;

import io.raftlog.NodeStartException;
import io.raftlog.internal.format.entry.Lz4;
import java.nio.ByteBuffer;

/**
 * Loads the classes that are found by name, when a node or client starts. A minimized jar may lack
 * them, and would otherwise fail only at the first record that is worth compressing.
 */
public final class ClassesByName {
  private ClassesByName() {}

  public static void load() {
    try {
      var unused = Lz4.tryCompress(ByteBuffer.allocate(1), 1, 0, 0);
    } catch (LinkageError | AssertionError e) {
      throw new NodeStartException(
          NodeStartException.Reason.OTHER,
          "cannot load raftlog's LZ4 compressor, whose classes are loaded by name. If the build removes unused classes, keep all of io.raftlog:*, org.rocksdb:* and *:lz4-java;"
              + " with maven-shade's minimizeJar, give each a filter with <include>**</include>",
          e);
    }
  }
}
