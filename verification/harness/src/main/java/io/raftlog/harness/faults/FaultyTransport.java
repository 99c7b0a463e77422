package io.raftlog.harness.faults;

import io.raftlog.NodeId;
import io.raftlog.spi.CertificateStatus;
import io.raftlog.spi.Frame;
import io.raftlog.spi.PeerConnection;
import io.raftlog.spi.Transport;
import io.raftlog.spi.TransportContext;
import io.raftlog.spi.TransportListener;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;

/** Wraps a transport, and drops all traffic once its {@link KillSwitch} is flipped. */
public final class FaultyTransport implements Transport {
  private final Transport transport;
  private final KillSwitch killSwitch;

  public FaultyTransport(Transport transport, KillSwitch killSwitch) {
    this.transport = transport;
    this.killSwitch = killSwitch;
  }

  @Override
  public void start(TransportContext context, TransportListener listener) {
    transport.start(context, new KillableListener(listener, killSwitch));
  }

  @Override
  public void send(NodeId to, Frame frame) {
    if (!killSwitch.isFlipped()) {
      transport.send(to, frame);
    }
  }

  @Override
  public Optional<Executor> frameThread() {
    return transport.frameThread();
  }

  @Override
  public Map<NodeId, PeerConnection> connections() {
    return transport.connections();
  }

  @Override
  public List<CertificateStatus> certificates() {
    return transport.certificates();
  }

  @Override
  public boolean isInProcess() {
    return transport.isInProcess();
  }

  @Override
  public void checkAddress(String address) {
    transport.checkAddress(address);
  }

  @Override
  public boolean setMembers(Map<NodeId, String> addresses) {
    return transport.setMembers(addresses);
  }

  @Override
  public void introduce(NodeId to, String address, ByteBuffer note) {
    if (!killSwitch.isFlipped()) {
      transport.introduce(to, address, note);
    }
  }

  @Override
  public void close() {
    transport.close();
  }

  record KillableListener(TransportListener listener, KillSwitch killSwitch)
      implements TransportListener {
    @Override
    public void onFrame(NodeId from, Frame frame) {
      if (!killSwitch.isFlipped()) {
        listener.onFrame(from, frame);
      }
    }

    @Override
    public void onStranger(NodeId from, ByteBuffer note) {
      if (!killSwitch.isFlipped()) {
        listener.onStranger(from, note);
      }
    }

    @Override
    public void onConnected(NodeId peer) {
      if (!killSwitch.isFlipped()) {
        listener.onConnected(peer);
      }
    }

    @Override
    public void onDisconnected(NodeId peer) {
      if (!killSwitch.isFlipped()) {
        listener.onDisconnected(peer);
      }
    }
  }

  @Override
  public Optional<String> permanentFailure() {
    return transport.permanentFailure();
  }
}
