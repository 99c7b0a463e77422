package io.raftlog.internal.cluster;

import io.raftlog.NodeId;
import io.raftlog.internal.loop.LogLineLimiter;
import io.raftlog.spi.Frame;
import io.raftlog.spi.TransportListener;
import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes notes out of what the transport delivers, and passes the rest on. Any thread. */
final class NoteInbox implements TransportListener {
  private static final Logger LOG = LoggerFactory.getLogger(NoteInbox.class);

  /** Most notes that wait; further ones are dropped, and sent again. */
  private static final int CAPACITY = 512;

  /**
   * A note that has arrived.
   *
   * @param note null if a stranger has only shown up
   * @param isFromPeer whether it came as a frame, rather than as an introduction
   */
  record Arrival(NodeId from, @Nullable Note note, boolean isFromPeer) {}

  private final NodeId self;
  private final TransportListener logs;
  private final Runnable wakeUp;
  private final Queue<Arrival> arrivals = new LinkedBlockingQueue<>(CAPACITY);
  private final LogLineLimiter warnings = new LogLineLimiter();

  NoteInbox(NodeId self, TransportListener logs, Runnable wakeUp) {
    this.self = self;
    this.logs = logs;
    this.wakeUp = wakeUp;
  }

  @Override
  public void onFrame(NodeId from, Frame frame) {
    if (Note.isNote(frame.header())) {
      add(from, frame.header(), true);
    } else {
      logs.onFrame(from, frame);
    }
  }

  @Override
  public void onStranger(NodeId from, ByteBuffer note) {
    add(from, note, false);
  }

  private void add(NodeId from, ByteBuffer bytes, boolean isFromPeer) {
    try {
      Note note = Note.isNote(bytes) ? Note.decode(bytes) : null;
      if (arrivals.offer(new Arrival(from, note, isFromPeer))) {
        wakeUp.run();
      }
    } catch (Throwable e) { // nothing that a peer sends may harm the transport's thread
      if (warnings.isDue()) {
        LOG.warn("node={} peer={} note dropped: {}", self, from, e.toString());
      }
    }
  }

  @Override
  public void onDisconnected(NodeId peer) {
    logs.onDisconnected(peer);
  }

  @Nullable Arrival poll() {
    return arrivals.poll();
  }
}
