/**
 * Tracks each call with which the application appends records, so that neither a close nor a
 * consumer's commit can lose the records silently. Start at {@link
 * io.raftlog.internal.shared.writes.Write}. The package is exported only to raftlog's modules, and
 * can change in any release.
 */
@NullMarked
package io.raftlog.internal.shared.writes;

import org.jspecify.annotations.NullMarked;
