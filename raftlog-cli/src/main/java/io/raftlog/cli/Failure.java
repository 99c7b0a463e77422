package io.raftlog.cli;

import io.raftlog.admin.internal.protocol.Problem;
import io.raftlog.admin.internal.protocol.ProblemException;
import java.net.UnknownHostException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;

/** Ends a command with a message and an exit code. */
final class Failure extends RuntimeException {
  private static final long serialVersionUID = 1;

  final Exit exit;

  Failure(Exit exit, String message) {
    super(message);
    this.exit = exit;
  }

  static Failure of(Problem problem) {
    Exit exit =
        switch (problem.error()) {
          case UNAUTHORIZED, FORBIDDEN -> Exit.DENIED;
          case UNAVAILABLE -> Exit.UNAVAILABLE;
          case OUTCOME_UNKNOWN -> Exit.OUTCOME_UNKNOWN;
          case BAD_REQUEST, NOT_FOUND, REFUSED, TOO_LARGE, INTERNAL -> Exit.FAILED;
        };
    return new Failure(exit, problem.message());
  }

  static Failure of(Exception e) {
    if (e instanceof ProblemException rejected) {
      return of(rejected.problem());
    }
    return e instanceof Failure known ? known : new Failure(Exit.FAILED, describe(e));
  }

  /**
   * Returns an exception's message. Adds an explanation to the JDK's exceptions whose message is
   * only a file or host name.
   */
  static String describe(Exception e) {
    String message = Objects.requireNonNullElse(e.getMessage(), e.toString());
    if (e instanceof NoSuchFileException) {
      return message + ": no such file or directory";
    }
    if (e instanceof AccessDeniedException) {
      return message + ": permission denied";
    }
    return e instanceof UnknownHostException ? "unknown host " + message : message;
  }
}
