/**
 * Checks the calls of clients and their results, recorded as a {@link
 * io.raftlog.simulation.checkers.History}, against the log. Start with {@link
 * io.raftlog.simulation.checkers.HistoryChecker}. Depends on the API only.
 */
@NullMarked
package io.raftlog.simulation.checkers;

import org.jspecify.annotations.NullMarked;
