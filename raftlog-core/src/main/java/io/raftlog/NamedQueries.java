package io.raftlog;

/**
 * Lets clients query a {@link StateMachine}. A client cannot send a lambda, so it passes the name
 * of a query to {@link Commands#ask}. Implement this interface in the state machine's class.
 */
public interface NamedQueries {
  /**
   * Runs a query. The method is called between commands, so it must be quick, and it must not
   * change the state. An exception fails only this query.
   *
   * @param name the query's name
   * @param arguments the bytes that the caller passed
   * @return the result, at most 16 MiB; the array must not be changed afterwards
   * @throws IllegalArgumentException when there is no such query, or the arguments are wrong
   */
  byte[] answer(String name, byte[] arguments);
}
