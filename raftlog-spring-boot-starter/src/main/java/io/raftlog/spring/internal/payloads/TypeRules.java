package io.raftlog.spring.internal.payloads;

import io.raftlog.spring.RaftLogListener.UnknownTypes;
import java.util.Map;

/**
 * Decides, together with the parameter's class, which record types a listener receives.
 *
 * <p>An unfamiliar name in the type header may be a different event, or a renamed version of the
 * listener's class. Only the application knows which, so it chooses with {@code unknown-types} or
 * {@code RaftLogType}. Without either, the record fails.
 *
 * @param unknown how the listener handles records of unknown types
 * @param known the classes of all listeners on the log, by type name. Shared and thread-safe: each
 *     {@link PayloadReader} adds its own classes
 */
public record TypeRules(UnknownTypes unknown, Map<String, Class<?>> known) {}
