/**
 * The interfaces that a transport or a storage implements: start with {@link
 * io.raftlog.spi.Transport} and {@link io.raftlog.spi.NodeStorage}. The contract suites of the
 * testkit module check an implementation against these rules, as far as a test can. The following
 * rules hold for all their methods. {@link io.raftlog.spi.NodeObserver}, for metrics, has its own
 * rules.
 *
 * <p><b>Buffers.</b> The contents of a {@link java.nio.ByteBuffer} are the bytes from its position
 * to its limit. They are opaque, so the buffer's byte order has no meaning. A buffer may be on the
 * heap or direct, read-only, or a view of a larger one. The receiver of a buffer, raftlog included,
 * reads it through {@link java.nio.ByteBuffer#duplicate()}. It never changes the buffer's bytes,
 * position, limit or mark, not even for a moment, since other threads read the buffer too.
 *
 * <p>Buffers are never returned to their sender. Once a buffer was passed, in either direction, its
 * bytes must not change while any reference to it exists, even after close. So copy memory that is
 * pooled, reused or unmapped before you pass it.
 *
 * <p><b>Threads.</b> One thread at a time does the work of all logs of a node: the node's own
 * thread, or one that the transport lends ({@link io.raftlog.spi.Transport#frameThread}). While
 * that thread is in {@link io.raftlog.spi.Transport#send} or {@link
 * io.raftlog.spi.LogStorage#write}, all logs of the node are blocked, heartbeats included. A few
 * other threads call {@link io.raftlog.spi.LogStorage#read} and {@link
 * io.raftlog.spi.LogStorage#indexOf}. Logs that are created or deleted at runtime are opened and
 * deleted on another thread of the node. The calls that start and close a node, including the reads
 * during startup, run on the application's threads. The application's threads may be interrupted;
 * the node's own threads are never interrupted.
 *
 * <p><b>Order.</b> A starting node opens its storage, then one log after the other. It reads each
 * log's stored state and the entries after its checkpoint. Then it starts the transport, and only
 * afterwards begins to send frames and write entries. A closing node hands over leadership, stops
 * sending and writing, closes the transport, and then closes the storage, which may still be read
 * until then. When a start fails, the node closes what it has opened. It does not close a storage
 * or transport that refused to open. Nor does it close one that it has not tried to open, because
 * that object may belong to another node.
 *
 * <p><b>Exceptions.</b> During a start, any exception of a called method fails the start, even one
 * that the method does not declare. The application gets it unchanged, except that a {@link
 * io.raftlog.spi.StorageException} from {@code storedState} or {@code read} becomes a {@link
 * io.raftlog.NodeStartException}. An exception of {@code close} is logged, and closing continues.
 * After the start, an exception of {@code send}, {@code write}, {@code read} or {@code indexOf}
 * stops the log's replica until the node is started again: the replica neither votes, acknowledges
 * nor leads, and its appends and reads fail. The node's other logs continue. Raftlog does not retry
 * a failed call. A read that finds a corrupted entry is treated differently; see {@link
 * io.raftlog.spi.LogStorage#read}.
 */
@NullMarked
package io.raftlog.spi;

import org.jspecify.annotations.NullMarked;
