/**
 * Stores ShedLock's locks in a table. Start at {@link io.raftlog.table.shedlock.TableLockProvider}.
 * This package needs {@code shedlock-core}, which is an optional dependency.
 */
@NullMarked
package io.raftlog.table.shedlock;

import org.jspecify.annotations.NullMarked;
