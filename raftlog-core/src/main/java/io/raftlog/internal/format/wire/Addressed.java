package io.raftlog.internal.format.wire;

import io.raftlog.internal.format.message.Envelope;

/**
 * A Raft message and the log that it is addressed to, as {@link WireCodec} decodes them from a
 * frame header.
 *
 * @param logId the log's storage id, which differs from its name if the log was created at runtime.
 *     A reserved id marks a frame that carries a consumer heartbeat in its body; the envelope of
 *     such a frame is only a placeholder
 * @param envelope the message with its sender and receiver
 */
public record Addressed(String logId, Envelope envelope) {}
