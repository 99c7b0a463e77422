package io.raftlog;

import io.raftlog.spi.NodeObserver;
import java.util.Optional;
import java.util.Set;

/**
 * The logs of a cluster, as one instance of a service sees them. A {@link RaftLogNode} is a member
 * and keeps them; a {@link RaftLogClient} uses a member. Code that takes this interface runs on
 * both. Any thread may call; only {@link #close} blocks.
 */
public interface RaftLogs extends AutoCloseable {
  /**
   * Names this instance.
   *
   * @return the id of the member or client
   */
  NodeId id();

  /**
   * Returns a log.
   *
   * @param logId the log's name
   * @return the log
   * @throws IllegalArgumentException when a member has no such log. On a client the log's futures
   *     fail with that instead
   */
  RaftLog log(String logId);

  /**
   * Looks for a log among the {@link #logs}.
   *
   * @param logId the log's name
   * @return the log; empty if this instance does not know of it
   */
  Optional<RaftLog> findLog(String logId);

  /**
   * The logs that this instance knows of now.
   *
   * @return their names, in order; a copy
   */
  Set<String> logs();

  /**
   * Returns the calls of the state machine that the members run on a log.
   *
   * @param logId the machine's log
   * @return its commands and named queries
   * @throws IllegalArgumentException as {@link #log} does
   */
  Commands commands(String logId);

  /**
   * Adds an observer of all present and future logs, for metrics.
   *
   * @param observer is called for the present logs before this method returns
   * @return removes the observer when it is closed
   */
  Feed observe(NodeObserver observer);

  /**
   * Whether this instance works without a restart, for a liveness probe.
   *
   * @return whether it is alive
   */
  boolean isAlive();

  /**
   * Whether this instance can serve its logs now, for a readiness probe.
   *
   * @return whether it is ready
   */
  boolean isReady();

  /** Ends the consumers, fails the calls that are left, and releases threads and sockets. */
  @Override
  void close();
}
