package io.raftlog.spi;

/**
 * One connection between a client and a member. Frames arrive whole, once and in order, until the
 * connection closes. Thread-safe; no method blocks or throws, and none calls the receiver.
 */
public interface ClientChannel {
  /** The maximum frame size: 17 MiB, which fits the largest batch and its envelope. */
  int MAX_FRAME_BYTES = 17 << 20;

  /** The maximum frame size that a member accepts until {@link #limitFrames} is called: 8 KiB. */
  int FIRST_FRAME_BYTES = 8 << 10;

  /** The approximate memory overhead of a queued frame: 32 bytes. */
  int FRAME_OVERHEAD_BYTES = 32;

  /** Receives the events of one connection, one at a time. Its methods must not block. */
  interface Receiver {
    /**
     * Called when a complete frame has arrived.
     *
     * @param frame belongs to the receiver, which does not change it
     */
    void onFrame(byte[] frame);

    /**
     * Called when part of a frame has arrived, so that a slow connection is not mistaken for a dead
     * one.
     */
    default void onProgress() {}

    /**
     * Called when frames that were sent have left the outbound queue, and so no longer occupy
     * memory.
     *
     * @param bytes their total length, plus {@link #FRAME_OVERHEAD_BYTES} for each
     */
    default void onWritten(long bytes) {}

    /**
     * Called when the connection has ended or could not be established, including after {@link
     * ClientChannel#close}. No further call follows.
     *
     * @param reason a human-readable reason
     */
    void onClosed(String reason);
  }

  /**
   * Queues a frame, even if the connection is not established yet. The caller must limit how much
   * it queues.
   *
   * @param frame may be empty; is not changed afterwards
   */
  void send(byte[] frame);

  /**
   * Sets the maximum size of incoming frames. A larger frame closes the connection before memory is
   * allocated for it. On the client's side of a connection, the initial limit is {@link
   * #MAX_FRAME_BYTES}.
   *
   * @param maxBytes at most {@link #MAX_FRAME_BYTES}
   */
  void limitFrames(int maxBytes);

  /**
   * Returns a description of the remote peer.
   *
   * @return its address, in human-readable form
   */
  String remote();

  /** Closes the connection. Queued frames are sent only if that is possible without waiting. */
  void close();
}
