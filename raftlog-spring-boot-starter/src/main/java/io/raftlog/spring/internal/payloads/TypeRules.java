package io.raftlog.spring.internal.payloads;

import io.raftlog.spring.RaftLogListener.UnknownTypes;
import java.util.Map;

/**
 * Decides, together with the parameter's class, which record types a listener receives.
 *
 * <p>An unfamiliar name in the type header may be a different event, or a renamed version of the
 * listener's class. Only the application knows which, so it chooses with {@code unknown-types} or
 * {@code RaftLogType}. Without either, the listener compares JSON fields, so that existing
 * applications keep working. An unknown event that has most of the class's fields is then still
 * delivered.
 *
 * <p>Other defaults would be worse. Skipping every other name drops the records of a renamed class,
 * and failing blocks listeners on logs with several types. If all fields were required, one added
 * field would exclude all older records.
 *
 * @param unknown how the listener handles records of unknown types
 * @param hasDeadLetterLog whether a record can fail without blocking the listener
 * @param known the classes of all listeners on the log, by type name. Shared and thread-safe: each
 *     {@link PayloadReader} adds its own classes
 */
public record TypeRules(
    UnknownTypes unknown, boolean hasDeadLetterLog, Map<String, Class<?>> known) {}
