/**
 * Runs tests with real threads under Fray's controlled scheduler. Start with {@link
 * io.raftlog.threads.ThreadsMain}, and write tests with {@link io.raftlog.threads.Race}.
 */
@NullMarked
package io.raftlog.threads;

import org.jspecify.annotations.NullMarked;
