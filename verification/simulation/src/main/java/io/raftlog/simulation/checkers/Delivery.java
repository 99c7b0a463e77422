package io.raftlog.simulation.checkers;

/**
 * The delivery of one record to a subscriber.
 *
 * @param subscriber the subscriber's name; a subscriber resumes at the next record when it changes
 *     nodes
 * @param offset the record's offset
 * @param key the record's key
 * @param time the time of the delivery
 */
public record Delivery(String subscriber, long offset, RecordKey key, long time) {}
