package io.raftlog.internal.format.wire;

import io.raftlog.internal.format.message.Envelope;

/**
 * A decoded frame header.
 *
 * @param logId the log that the message is about
 * @param envelope the message with its sender and receiver
 */
public record Addressed(String logId, Envelope envelope) {}
