package io.raftlog.jepsen.node;

import java.io.BufferedReader;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Reads the lines of the control protocol. */
public final class Lines {
  private Lines() {}

  /**
   * Returns the next line, or null at the end. Drops a last line that has no line feed: its sender
   * was killed while writing, and a truncated payload would look like a corrupt record.
   */
  public static @Nullable String next(BufferedReader in) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int c = in.read(); c >= 0; c = in.read()) {
      if (c == '\n') {
        return line.toString();
      }
      line.append((char) c);
    }
    return null;
  }
}
