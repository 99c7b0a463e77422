/**
 * Passes the events of a node's replicas to the application's observers. Start at {@link
 * io.raftlog.internal.node.observe.Observers}.
 */
@NullMarked
package io.raftlog.internal.node.observe;

import org.jspecify.annotations.NullMarked;
