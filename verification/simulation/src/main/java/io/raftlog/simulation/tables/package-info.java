/**
 * The map and the elections of raftlog-table in the simulator. Start with {@link
 * io.raftlog.simulation.tables.TableWorkload}.
 */
@NullMarked
package io.raftlog.simulation.tables;

import org.jspecify.annotations.NullMarked;
