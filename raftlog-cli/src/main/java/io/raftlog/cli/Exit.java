package io.raftlog.cli;

/** The exit codes; {@link Main} describes them. */
enum Exit {
  OK(0),
  FAILED(1),
  USAGE(2),
  UNAVAILABLE(3),
  OUTCOME_UNKNOWN(4),
  PROBLEM_FOUND(5),
  DENIED(6),
  /**
   * Standard output was closed by its reader. This is the code that a shell reports for SIGPIPE.
   */
  PIPE_CLOSED(141);

  final int code;

  Exit(int code) {
    this.code = code;
  }
}
