package io.raftlog.internal.replica.tables;

/**
 * The state of a durable subscription.
 *
 * @param generation the index of the entry that holds its owner's claim; after a seek, a number
 *     that no claim has
 * @param nonce the random number that identifies that claim
 * @param position the offset of the first record that is not processed
 */
public record Subscribed(long generation, long nonce, long position) {}
