package io.raftlog.internal.consumer.assignment;

import io.raftlog.ProblemKind;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The numbers of the kinds of problems in a {@link ConsumerHeartbeat}. Other versions read them, so
 * a kind keeps its number. A number below 128 needs one byte, as the extension's size limit
 * assumes.
 */
final class ProblemCodes {
  private ProblemCodes() {}

  static int encode(ProblemKind kind) {
    return switch (kind) {
      case NONE -> 0;
      case WARNING -> 1;
      case DELAYED -> 2;
      case EXAMINING -> 3;
      case SLICE_COUNT_CHANGE -> 4;
      case RECORD -> 5;
      case HUNG_HANDLER -> 6;
      case ENVIRONMENT -> 7;
      case INSTANCE -> 8;
      case OTHER -> 9;
      case WAITING_KEYS -> 10;
    };
  }

  /** Returns empty for an unknown number, and for 0, which is also the value of an absent field. */
  static Optional<ProblemKind> decode(int code) {
    return code == 0
        ? Optional.empty()
        : Stream.of(ProblemKind.values()).filter(kind -> encode(kind) == code).findFirst();
  }
}
