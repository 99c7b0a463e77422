package io.raftlog.spi;

/**
 * One connection between a client and a member. Frames arrive whole, once and in order, until the
 * connection closes. Any thread may call; no method blocks or throws, and none calls the receiver.
 */
public interface ClientChannel {
  /** The longest frame, in bytes: 17 MiB, the largest batch with room to spare. */
  int MAX_FRAME_BYTES = 17 << 20;

  /** The longest frame that a member takes before {@link #limitFrames}, in bytes: 8 KiB. */
  int FIRST_FRAME_BYTES = 8 << 10;

  /** What a queued frame counts beside its bytes: 32, about the size of its objects. */
  int FRAME_OVERHEAD_BYTES = 32;

  /** Gets the events of one connection, one at a time. Its methods do not block. */
  interface Receiver {
    /**
     * Takes a frame.
     *
     * @param frame belongs to the receiver, which does not change it
     */
    void onFrame(byte[] frame);

    /**
     * Learns that a part of a frame has arrived, so that a slow link is not taken for a dead one.
     */
    default void onProgress() {}

    /**
     * Learns that sent frames no longer take memory.
     *
     * @param bytes their lengths together, and {@link #FRAME_OVERHEAD_BYTES} for each
     */
    default void onWritten(long bytes) {}

    /**
     * Learns that the connection has ended, or could not be made. The last call; also made after
     * {@link ClientChannel#close}.
     *
     * @param reason for people
     */
    void onClosed(String reason);
  }

  /**
   * Queues a frame, also before the connection is made. The caller bounds the queue.
   *
   * @param frame may be empty; is not changed afterwards
   */
  void send(byte[] frame);

  /**
   * Sets the length beyond which a frame closes the connection, before memory is taken for it. A
   * dialed connection begins with {@link #MAX_FRAME_BYTES}.
   *
   * @param maxBytes at most {@link #MAX_FRAME_BYTES}
   */
  void limitFrames(int maxBytes);

  /**
   * Names the other end.
   *
   * @return its address, for people
   */
  String remote();

  /** Closes the connection. Queued frames are sent as far as that needs no waiting. */
  void close();
}
