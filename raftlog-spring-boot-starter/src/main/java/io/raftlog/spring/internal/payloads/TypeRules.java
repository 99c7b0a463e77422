package io.raftlog.spring.internal.payloads;

import io.raftlog.spring.RaftLogListener.UnknownTypes;
import java.util.Map;

/**
 * Decides, together with the parameter's class, which record types a listener receives.
 *
 * @param unknown how the listener handles records of unknown types
 * @param hasDeadLetterLog whether a record can fail without blocking the listener
 * @param known the classes of all listeners on the log, by type name. Shared and thread-safe: each
 *     {@link PayloadReader} adds its own classes
 */
public record TypeRules(
    UnknownTypes unknown, boolean hasDeadLetterLog, Map<String, Class<?>> known) {}
