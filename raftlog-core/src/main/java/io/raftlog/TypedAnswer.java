package io.raftlog;

/**
 * A typed state machine's response to a command.
 *
 * @param offset the command's offset in the log; for a retried request, the offset of the original
 *     command
 * @param value the decoded response, which shares no objects with the state
 * @param <A> the type of the responses
 */
public record TypedAnswer<A>(long offset, A value) {}
