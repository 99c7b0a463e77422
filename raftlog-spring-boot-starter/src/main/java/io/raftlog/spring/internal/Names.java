package io.raftlog.spring.internal;

import io.raftlog.internal.shared.InputSizes;

/** Checks the names of logs, producers and subscriptions at startup, before their first use. */
public final class Names {
  private static final int MAX_BYTES = 255;

  private Names() {}

  public static void check(String what, String name) {
    long bytes = InputSizes.utf8Length(name);
    if (bytes == 0 || bytes > MAX_BYTES) {
      throw new IllegalArgumentException(
          "%s \"%s\" must be 1 to %s bytes of UTF-8, but was %s"
              .formatted(what, InputSizes.abbreviate(name), MAX_BYTES, bytes));
    }
  }

  public static void checkLog(String what, String id) {
    if (!id.matches("[A-Za-z0-9._-]{1,64}")) {
      throw new IllegalArgumentException(
          "%s \"%s\" must be one id of 1 to 64 letters, digits, '.', '_' or '-'"
              .formatted(what, id));
    }
  }
}
