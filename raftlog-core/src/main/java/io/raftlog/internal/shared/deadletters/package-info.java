/**
 * What the core and raftlog's tools both need to know about dead letters. Start at {@link
 * io.raftlog.internal.shared.deadletters.DeadLetterSource}. The package is exported only to
 * raftlog's modules, and can change in any release.
 */
@NullMarked
package io.raftlog.internal.shared.deadletters;

import org.jspecify.annotations.NullMarked;
