/**
 * Passes the events of a node's replicas to the application's observers. Start at {@link
 * io.raftlog.internal.observe.Observers}. Only {@code internal.node} may depend on this package.
 */
@NullMarked
package io.raftlog.internal.observe;

import org.jspecify.annotations.NullMarked;
