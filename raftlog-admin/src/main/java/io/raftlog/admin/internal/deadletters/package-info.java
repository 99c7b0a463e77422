/**
 * Lists, replays and discards dead letters. Start with {@link
 * io.raftlog.admin.internal.deadletters.Replay}. Only the server and the trace may depend on this
 * package.
 */
@NullMarked
package io.raftlog.admin.internal.deadletters;

import org.jspecify.annotations.NullMarked;
