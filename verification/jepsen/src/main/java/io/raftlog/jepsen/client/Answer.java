package io.raftlog.jepsen.client;

import io.raftlog.jepsen.history.Event;
import java.util.List;

/**
 * A node's response to a request of the harness.
 *
 * @param kind whether the request succeeded
 * @param fields the fields after the kind in the response line
 */
public record Answer(Kind kind, List<String> fields) {
  /** The outcomes of a request. */
  public enum Kind {
    /** The request succeeded. */
    OK,
    /** The request definitely had no effect. */
    FAIL,
    /** The request may have had an effect, or may still have one. */
    INFO
  }

  /** Represents a missing response: the connection broke, or the request timed out. */
  public static final Answer NONE = new Answer(Kind.INFO, List.of("NoAnswer", "-1"));

  static Answer parse(String[] line) {
    Kind kind =
        switch (line[1]) {
          case "ok" -> Kind.OK;
          case "fail" -> Kind.FAIL;
          default -> Kind.INFO;
        };
    return new Answer(kind, List.of(line).subList(2, line.length));
  }

  /** Whether the request succeeded. */
  public boolean ok() {
    return kind == Kind.OK;
  }

  /** Whether the requested record was trimmed. Field 1 is then the start offset. */
  boolean isTrimmed() {
    return !ok() && fields.get(0).equals(Event.TRIMMED);
  }

  /** Returns a field as a number. */
  public long number(int field) {
    return Long.parseLong(fields.get(field));
  }
}
