package io.raftlog.internal.handles.consume;

import java.util.Comparator;
import java.util.OptionalLong;

/**
 * Why a slice or a consumer is not advancing, and what an operator can do.
 *
 * @param offset the record that an operator may skip; empty if a skip could lose a good record
 * @param isBlocking false if the work continues elsewhere, or at the latest after a dead letter
 */
record Problem(String text, OptionalLong offset, boolean isBlocking) {
  static final int MAX_CHARS = 400;

  /** Puts blocking problems first, and among them the lowest record that can be skipped. */
  static final Comparator<Problem> URGENCY =
      Comparator.<Problem, Boolean>comparing(problem -> !problem.isBlocking)
          .thenComparingLong(problem -> problem.offset.orElse(Long.MAX_VALUE));

  Problem {
    text = text.substring(0, Math.min(text.length(), MAX_CHARS));
  }

  static Problem of(String text) {
    return new Problem(text, OptionalLong.empty(), true);
  }

  static Problem at(long offset, String text) {
    return new Problem(text, OptionalLong.of(offset), true);
  }

  static Problem warning(String text) {
    return new Problem(text, OptionalLong.empty(), false);
  }
}
