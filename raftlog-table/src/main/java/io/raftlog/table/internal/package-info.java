/**
 * The table's state machine, formats and protocols; start at {@link
 * io.raftlog.table.internal.TableMachine} and {@link io.raftlog.table.internal.Candidacy}. No class
 * here starts a thread or reads the system clock, so the simulator can run them. Applications must
 * not use this package.
 */
@NullMarked
package io.raftlog.table.internal;

import org.jspecify.annotations.NullMarked;
