package io.raftlog.internal.shared;

import java.util.Optional;

/**
 * The state of a log's key index on one member.
 *
 * @param lag the number of retained records that are not indexed yet
 * @param problem why this member cannot serve reads by key now, such as a rebuild of its index
 */
public record KeyIndexStatus(long lag, Optional<String> problem) {}
