/**
 * The internals that raftlog's other modules use. The package is exported only to them, and can
 * change in any release. Start at {@link io.raftlog.internal.shared.NodeInternals}.
 */
@NullMarked
package io.raftlog.internal.shared;

import org.jspecify.annotations.NullMarked;
