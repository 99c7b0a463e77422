package io.raftlog.internal.replica.log;

import io.raftlog.internal.format.entry.MalformedEntryException;
import io.raftlog.internal.replica.port.FeatureLevels;
import java.nio.ByteBuffer;

/** Stored data is intact, but a newer version of raftlog wrote it. */
public final class UnknownLevelException extends MalformedEntryException {
  private static final long serialVersionUID = 1L;

  private UnknownLevelException(int level) {
    super(
        "the log has used feature level %s, but this version of raftlog supports only levels up to %s; run a newer version"
            .formatted(level, FeatureLevels.OWN));
  }

  /** Reads the level that a log has used, and throws if this version does not support it. */
  static int read(ByteBuffer from) {
    int level = Math.max(FeatureLevels.STORED, from.get() & 0xff);
    if (level > FeatureLevels.OWN) {
      throw new UnknownLevelException(level);
    }
    return level;
  }
}
