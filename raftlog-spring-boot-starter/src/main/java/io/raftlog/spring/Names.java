package io.raftlog.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Checks the names of producers and subscriptions at the start, before their first use. */
final class Names {
  private static final int MAX_BYTES = 255;

  private Names() {}

  static void check(String what, String name) {
    int bytes = name.getBytes(UTF_8).length;
    if (bytes == 0 || bytes > MAX_BYTES) {
      throw new IllegalArgumentException(
          what + " \"" + name + "\" must have 1 to " + MAX_BYTES + " bytes of UTF-8, has " + bytes);
    }
  }
}
