/**
 * A small replicated map, and elections that run a task on one instance. Start at {@link
 * io.raftlog.table.Table}. This module uses only the public API of raftlog-core.
 */
@NullMarked
package io.raftlog.table;

import org.jspecify.annotations.NullMarked;
