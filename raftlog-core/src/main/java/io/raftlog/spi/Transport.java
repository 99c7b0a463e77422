package io.raftlog.spi;

import io.raftlog.NodeId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * Carries frames between the nodes of a cluster. A transport knows nothing about Raft.
 *
 * <p><b>Lost frames.</b> A transport may drop, delay, reorder and duplicate frames: raftlog stays
 * correct, but becomes slower. Raftlog recovers from a lost frame after a heartbeat interval or, at
 * worst, about an election timeout. A frame may even arrive after its receiver has restarted. But
 * while old frames keep arriving, a leader that has died may seem alive.
 *
 * <p><b>Integrity.</b> A transport must not deliver a frame whose bytes have changed. It checks a
 * CRC and drops frames that do not match; the checks of TLS or QUIC are sufficient. Raftlog has its
 * own checksums for entries, and for the records of appends on their way to the leader. It has no
 * checksum for frame headers, nor for the producer id of those records.
 *
 * <p><b>Authenticity.</b> A transport must not invent frames. It must deliver only frames that were
 * sent to this node, in the same cluster, by the member that it names as the sender. Raftlog trusts
 * that name. So if non-members can connect, the transport must authenticate them.
 *
 * <p><b>Connections.</b> The transport decides how many connections two nodes have, and which node
 * connects. But frames must get through in both directions between every two members, because
 * raftlog does not relay them. A node that reaches the other nodes but not the leader accepts no
 * appends. A connection on which nothing arrives any more should be closed after some seconds:
 * until then, frames sent on it are lost. Raftlog versions the contents of frames itself; a
 * transport must version its own handshake and framing.
 *
 * <p>A transport serves one node, is started once and closed once. All logs of the node share it.
 * The members change only through {@link #setMembers}.
 */
public interface Transport extends AutoCloseable {
  /** The maximum size of a gossip message (a note) for {@link #introduce}, in bytes: 64 KiB. */
  int MAX_NOTE_BYTES = 64 << 10;

  /**
   * Starts to listen and to deliver frames. Called once, before {@link #send} and {@link
   * #frameThread}.
   *
   * <p>Blocks until the local address is bound. The transport connects to other nodes in the
   * background, and reconnects without limit when a connection breaks. A peer that cannot be
   * reached is no error. Peers of another cluster, and nodes that are not members, must be rejected
   * before any of their frames is delivered.
   *
   * @param context this node's identity and the members' addresses
   * @param listener receives frames, possibly before this method has returned
   * @throws io.raftlog.NodeStartException when the local address cannot be parsed or resolved
   *     ({@code BAD_ADDRESS}), is taken or not one of this host's ({@code ADDRESS_IN_USE}), or
   *     cannot be bound for another reason ({@code OTHER}); also {@code BAD_ADDRESS} if the
   *     transport finds that another member's address cannot be parsed. The transport then has no
   *     threads, and raftlog does not close it
   * @throws IllegalStateException if the transport notices that it was started or closed before
   */
  void start(TransportContext context, TransportListener listener);

  /**
   * Sends a frame, or drops it. Never blocks and never throws. Called from any number of threads
   * concurrently; an interrupted thread stays interrupted.
   *
   * <p>When the peer's outbound queue is full, the frame is dropped. The queue's limit is in bytes,
   * so that memory is bounded. A frame to a peer that is not connected should be dropped too: if it
   * is kept, it counts towards the same limit, and is probably outdated when the peer is back.
   * After {@link #close} every frame is dropped.
   *
   * <p>The limit must admit the longest frame. For each log, raftlog has up to about 16 MiB in
   * flight to one member; a shorter queue drops frames under load.
   *
   * @param to a member of the context other than this node; a frame to any other id, or to this
   *     node, is dropped
   * @param frame the frame; {@link Frame} has the rules for its buffers
   */
  void send(NodeId to, Frame frame);

  /**
   * Lets the node run tasks on the thread that delivers frames. Raftlog then handles a frame and
   * sends the responses on that thread, without waking another one.
   *
   * <p>Called once, after {@link #start}. Any thread may pass tasks to the executor, also from
   * within {@link TransportListener#onFrame} and while it holds locks of a storage. So the executor
   * must queue each task: it neither blocks nor runs the task within the call. A task takes
   * microseconds, or milliseconds after a burst. It waits for nothing, and calls {@link #send}. On
   * a busy node the next task is ready when one ends, so the thread must perform its network I/O
   * between tasks.
   *
   * <p>The node also has a thread of its own. If the executor runs a task late or never, that
   * thread takes over, usually after a heartbeat interval. If the executor rejects a task, as after
   * {@link #close}, the node's thread takes over immediately. If the transport has {@linkplain
   * #permanentFailure failed permanently}, the executor may throw {@link
   * io.raftlog.NodeClosedException} with the reason. The node then detects the failure even through
   * a wrapper that does not forward {@code permanentFailure}.
   *
   * @return an executor that runs tasks on that thread, soon; empty, the default, when there is no
   *     such thread
   */
  default Optional<Executor> frameThread() {
    return Optional.empty();
  }

  /**
   * Returns the state of the connections to the other members, for the node's status. Called from
   * any thread, also before {@link #start} and after {@link #close}; never blocks.
   *
   * @return each other member's connection; empty, the default, when the transport does not report
   *     them
   */
  default Map<NodeId, PeerConnection> connections() {
    return Map.of();
  }

  /**
   * Returns the expiry dates of the certificates that this transport presents and trusts, for the
   * node's status and metrics. Called from any thread, even before {@link #start} and after {@link
   * #close}; never blocks. A wrapper around a transport should delegate this call.
   *
   * @return the certificates, earliest expiry first; empty, the default, when none is known
   */
  default List<CertificateStatus> certificates() {
    return List.of();
  }

  /**
   * Replaces the members. The transport connects to new members and to changed addresses, closes
   * the connections of nodes that are no longer listed, and keeps all other connections. The
   * listening address does not change. An address that cannot be parsed is reported as that
   * member's problem in {@link #connections}. Called by one thread at a time, after {@link #start}.
   * Never blocks and never throws; may take effect a little later. A wrapper around a transport
   * should delegate this call.
   *
   * @param addresses the addresses of up to 128 nodes, including this node, in the format of {@link
   *     TransportContext#addresses}
   * @return whether the transport supports changing its members; false by default, in which case no
   *     node can be added
   */
  default boolean setMembers(Map<NodeId, String> addresses) {
    return false;
  }

  /**
   * Checks the address of a new member before the cluster stores it, because {@link #start} would
   * later fail on every member. Called from any thread; never blocks. Accepts every address by
   * default. A wrapper around a transport should delegate this call.
   *
   * @param address in the format of {@link TransportContext#addresses}
   * @throws IllegalArgumentException when {@code start} would reject the address
   */
  default void checkAddress(String address) {}

  /**
   * Makes one attempt to deliver a gossip message (a note) to {@link TransportListener#onStranger}
   * of a node of this cluster. Neither node has to list the other as a member, but both are
   * authenticated as members would be. This is how a node learns of members that were added or
   * removed while it was down. Called from any thread, about once a second per node. Never blocks
   * and never throws; does nothing by default.
   *
   * @param to the node
   * @param address where it listens
   * @param note 1 to {@value #MAX_NOTE_BYTES} bytes, which the transport may keep but not change
   */
  default void introduce(NodeId to, String address, ByteBuffer note) {}

  /**
   * Returns whether all nodes that this transport can reach are in this process, as in a test. If
   * not, a node that is configured as the only member waits 1.5 seconds before it bootstraps a log,
   * so that any members that were added to its cluster later have time to contact it. A wrapper
   * around a transport should delegate this call.
   *
   * @return false by default
   */
  default boolean isInProcess() {
    return false;
  }

  /**
   * Stops listening, closes every connection and releases every thread that the transport created.
   * May drop queued frames. Blocks until that is done, a few seconds at most. After this method has
   * returned, the listener is not called, and the address can be bound again. Raftlog does not call
   * this method from a listener's method.
   *
   * <p>May be called more than once, before {@link #start}, by several threads concurrently, and by
   * an interrupted thread, which stays interrupted. Never throws.
   */
  @Override
  void close();

  /**
   * Returns why this transport cannot work again until the node is restarted, for example because
   * its thread has died. The node then logs the reason, and is neither alive nor ready. Any thread
   * may call this method at any time; it must not block.
   *
   * @return the reason; empty by default, and after a normal close
   */
  default Optional<String> permanentFailure() {
    return Optional.empty();
  }
}
