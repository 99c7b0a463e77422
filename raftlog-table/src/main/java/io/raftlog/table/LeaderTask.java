package io.raftlog.table;

/** The work that the leader of an {@link Election} does. */
@FunctionalInterface
public interface LeaderTask {
  /**
   * Runs once for each term, on a new daemon thread that is interrupted when the term ends.
   * Returning ends the term, and this instance then becomes a candidate again.
   *
   * @param term the term; stop working when it is no longer valid
   * @throws Exception if the work fails. The exception is logged, and this instance does not lead
   *     again for one lease
   */
  void run(Term term) throws Exception;
}
