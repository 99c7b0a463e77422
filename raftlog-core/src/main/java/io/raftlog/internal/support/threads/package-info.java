/**
 * A node's threads. {@code NodeThreads} creates the executors; {@code CallbackQueue} completes the
 * application's futures.
 */
@NullMarked
package io.raftlog.internal.support.threads;

import org.jspecify.annotations.NullMarked;
