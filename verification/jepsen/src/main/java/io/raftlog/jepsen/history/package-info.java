/**
 * The history of a run: the operations of clients and the events of the nemesis, as JSON lines.
 * {@link io.raftlog.jepsen.history.HistoryWriter} writes them during the run. {@link
 * io.raftlog.jepsen.history.HistoryReader} converts them for the checkers.
 *
 * <p>The lines are in the order of the events: a call is written before its request is sent, and a
 * completion after the response has arrived. Every line has {@code t} (microseconds since the start
 * of the run), {@code process}, {@code type} and {@code f} (the operation's name). Types are {@code
 * invoke}, {@code ok}, {@code fail} (definitely without effect) and {@code info} (outcome unknown,
 * or an event that is not a client's). Calls and completions also have {@code op}, the number of
 * the operation. Appends and reads of a created log have {@code log}, its id.
 */
@NullMarked
package io.raftlog.jepsen.history;

import org.jspecify.annotations.NullMarked;
