package io.raftlog.internal.port;

import java.util.function.Consumer;

/**
 * A read of stored entries that has failed. The loop calls one of the two tasks, unless the replica
 * stops first.
 *
 * @param index the entry that could not be read
 * @param retry called when the entry has been repaired, or is trimmed
 * @param giveUp called otherwise; must stop the replica if it cannot go on without the entry
 */
public record FailedRead(long index, Throwable cause, Runnable retry, Consumer<Throwable> giveUp) {}
