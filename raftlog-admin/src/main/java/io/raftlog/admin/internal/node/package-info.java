/**
 * Reads and changes the state of a node for an operator's request. Start with {@link
 * io.raftlog.admin.internal.node.AdminCall}. Only raftlog-admin may depend on this package.
 */
@NullMarked
package io.raftlog.admin.internal.node;

import org.jspecify.annotations.NullMarked;
