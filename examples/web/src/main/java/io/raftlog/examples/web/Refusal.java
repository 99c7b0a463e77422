package io.raftlog.examples.web;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Thrown to reject a request before it has changed any state. The client receives it as an error
 * {@link Reply}.
 */
public final class Refusal extends RuntimeException {
  private static final long serialVersionUID = 1;
  private static final Pattern DIGITS = Pattern.compile("[0-9]{1,18}");
  private static final Pattern ID = Pattern.compile("[A-Za-z0-9_-]{1,64}");

  final int status;

  public Refusal(int status, String reason) {
    super(reason, null, false, false);
    this.status = status;
  }

  public static void unless(boolean condition, int status, String reason) {
    if (!condition) {
      throw new Refusal(status, reason);
    }
  }

  public static void checkId(String field, @Nullable String id) {
    unless(id != null && ID.matcher(id).matches(), 400, field + " must match " + ID);
  }

  public static void checkRange(String field, @Nullable Long value, long min, long max) {
    unless(
        value != null && value >= min && value <= max,
        400,
        field + " must be from " + min + " to " + max);
  }

  /** Parses a path variable or query parameter as a number from 0 to {@code max}. */
  public static long number(String field, @Nullable String text, long max) {
    if (text == null || !DIGITS.matcher(text).matches()) {
      throw new Refusal(400, field + " must be 1 to 18 digits");
    }
    long value = Long.parseLong(text);
    checkRange(field, value, 0, max);
    return value;
  }
}
