package io.raftlog.admin.internal.protocol;

/**
 * What a rewind or a seek of a consumer group would do.
 *
 * @param offset the target, which the request for the change must name
 */
public record MovePreview(String text, long offset) {}
