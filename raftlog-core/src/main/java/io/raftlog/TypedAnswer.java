package io.raftlog;

/**
 * A decoded {@link Answer}.
 *
 * @param offset see {@link Answer#offset}
 * @param value decoded anew for each call, so it is no part of the state
 * @param <A> the type of the answers
 */
public record TypedAnswer<A>(long offset, A value) {}
