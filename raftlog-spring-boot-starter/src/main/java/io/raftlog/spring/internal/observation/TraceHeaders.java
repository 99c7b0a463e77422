package io.raftlog.spring.internal.observation;

import java.util.regex.Pattern;

/** Recognizes the headers that carry a trace. */
public final class TraceHeaders {
  private static final Pattern NAMES = Pattern.compile("(?i)traceparent|tracestate|b3|x-b3-.+");

  private TraceHeaders() {}

  /** Whether a header belongs to a W3C or B3 trace context. Baggage does not. */
  public static boolean contains(String name) {
    return NAMES.matcher(name).matches();
  }
}
