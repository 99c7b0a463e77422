package io.raftlog;

/**
 * The queries that clients may ask a {@link StateMachine} which also implements this interface. A
 * lambda cannot cross a network, so {@link Commands#ask} names its query.
 */
public interface NamedQueries {
  /**
   * Answers a query. Runs between two commands, so it must be quick. It must not change the state.
   * An exception fails only the query.
   *
   * @param name the query's name
   * @param arguments as the caller gave them
   * @return the result, at most 16 MiB; not changed afterwards
   * @throws IllegalArgumentException when there is no such query, or the arguments are wrong
   */
  byte[] answer(String name, byte[] arguments);
}
