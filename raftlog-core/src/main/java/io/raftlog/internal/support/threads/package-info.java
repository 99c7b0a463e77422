/**
 * A node's threads. {@code NodeThreads} makes the executors; {@code CallbackQueue} completes the
 * application's futures.
 */
@NullMarked
package io.raftlog.internal.support.threads;

import org.jspecify.annotations.NullMarked;
