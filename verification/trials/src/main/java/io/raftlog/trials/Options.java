package io.raftlog.trials;

import io.raftlog.harness.TrialException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads the options of an end-to-end test from system properties. */
public final class Options {
  private Options() {}

  /**
   * Returns a system property, or null if it is absent or empty. Maven passes an unset property as
   * an empty string.
   */
  public static @Nullable String given(String name) {
    String value = System.getProperty(name, "");
    return value.isEmpty() ? null : value;
  }

  /** Returns a system property, or the default if it is absent or empty. */
  public static String given(String name, String byDefault) {
    return Objects.requireNonNullElse(given(name), byDefault);
  }

  /**
   * Parses the value of an option that is a number.
   *
   * @throws TrialException if the value is not a number from 1 to {@code max}
   */
  public static int number(String name, String given, int max) {
    try {
      int number = Integer.parseInt(given);
      if (number >= 1 && number <= max) {
        return number;
      }
    } catch (NumberFormatException e) {
      // Rejected below, like a number out of range.
    }
    throw new TrialException(
        name + " must be a number from 1 to " + max + ", but is \"" + given + "\"");
  }
}
