/**
 * Compares a log with the records that were sent. Start with {@link
 * io.raftlog.harness.audit.LogAudit}.
 */
@NullMarked
package io.raftlog.harness.audit;

import org.jspecify.annotations.NullMarked;
