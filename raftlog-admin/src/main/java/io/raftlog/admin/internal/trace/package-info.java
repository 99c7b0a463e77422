/**
 * Traces what each consumer group has done with a key or a record, and searches payloads. Start
 * with {@link io.raftlog.admin.internal.trace.Trace}. Only the server may depend on this package.
 */
@NullMarked
package io.raftlog.admin.internal.trace;

import org.jspecify.annotations.NullMarked;
