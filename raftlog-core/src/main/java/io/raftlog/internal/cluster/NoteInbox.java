package io.raftlog.internal.cluster;

import io.raftlog.NodeId;
import io.raftlog.spi.Frame;
import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/** Holds received notes until the agent's next round. Any thread. */
public final class NoteInbox {
  /** Most notes that wait; further ones are dropped, and sent again. */
  private static final int CAPACITY = 512;

  /**
   * A note that has arrived.
   *
   * @param note null if a stranger has only shown up
   * @param isFromPeer whether it came as a frame, rather than as an introduction
   */
  record Arrival(NodeId from, @Nullable Note note, boolean isFromPeer) {}

  private final Runnable wakeUp;
  private final Queue<Arrival> arrivals = new LinkedBlockingQueue<>(CAPACITY);

  NoteInbox(Runnable wakeUp) {
    this.wakeUp = wakeUp;
  }

  public static boolean isNote(Frame frame) {
    return Note.isNote(frame.header());
  }

  /** Takes a frame that is a note. Throws if that is malformed. */
  public void addFromPeer(NodeId from, Frame frame) {
    add(new Arrival(from, Note.decode(frame.header()), true));
  }

  /** Takes what {@link io.raftlog.spi.TransportListener#onStranger} gets. Throws as above. */
  public void addFromStranger(NodeId from, ByteBuffer bytes) {
    add(new Arrival(from, Note.isNote(bytes) ? Note.decode(bytes) : null, false));
  }

  private void add(Arrival arrival) {
    if (arrivals.offer(arrival)) {
      wakeUp.run();
    }
  }

  @Nullable Arrival poll() {
    return arrivals.poll();
  }
}
