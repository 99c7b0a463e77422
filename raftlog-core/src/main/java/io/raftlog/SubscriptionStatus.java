package io.raftlog;

/**
 * The progress of a durable subscription, as far as this instance knows it.
 *
 * @param name the name of the subscription or consumer group
 * @param position the committed offset, which is the next record to deliver; with several slices,
 *     the lowest one
 * @param lag the number of records from that offset to the end of the log
 */
public record SubscriptionStatus(String name, long position, long lag) {}
