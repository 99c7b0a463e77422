/**
 * Implements {@link io.raftlog.Events}. Start reading at {@link
 * io.raftlog.internal.events.EventCalls}, which members and clients share. On a member, {@code
 * Indexer} maintains the key index, and {@code AppendLoop} runs a conditional append. {@code
 * DecisionLoop} runs a call of {@link io.raftlog.Decider} on top of these. Only {@code node} and
 * {@code remote} depend on this package.
 */
@NullMarked
package io.raftlog.internal.events;

import org.jspecify.annotations.NullMarked;
