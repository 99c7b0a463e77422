/**
 * Traces appends and listener calls, and measures the outbox, with Micrometer, if it is present.
 * Not for applications.
 */
@NullMarked
package io.raftlog.spring.internal.observation;

import org.jspecify.annotations.NullMarked;
