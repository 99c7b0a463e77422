package io.raftlog.testkit;

import io.raftlog.NodeId;
import io.raftlog.spi.Frame;
import io.raftlog.spi.Transport;
import io.raftlog.spi.TransportContext;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/** A started transport with its listener. Thread-safe. */
final class TestNode {
  private final TransportContext context;
  private final Transport transport;
  private final FrameRecorder recorder;
  private final AtomicLong longestSendNanos = new AtomicLong();

  private TestNode(TransportContext context, Transport transport, FrameRecorder recorder) {
    this.context = context;
    this.transport = transport;
    this.recorder = recorder;
  }

  static TestNode start(Transport transport, TransportContext context) {
    FrameRecorder recorder = new FrameRecorder(context);
    transport.start(context, recorder);
    return new TestNode(context, transport, recorder);
  }

  NodeId id() {
    return context.self();
  }

  TransportContext context() {
    return context;
  }

  FrameRecorder recorder() {
    return recorder;
  }

  void send(TestNode to, Frame frame) {
    send(to.id(), frame);
  }

  void send(NodeId to, Frame frame) {
    long begin = System.nanoTime();
    transport.send(to, frame);
    longestSendNanos.accumulateAndGet(System.nanoTime() - begin, Math::max);
  }

  boolean setMembers(Map<NodeId, String> members) {
    recorder.admit(members.keySet());
    return transport.setMembers(members);
  }

  void introduce(NodeId to, String address, ByteBuffer note) {
    transport.introduce(to, address, note);
  }

  String address() {
    return Objects.requireNonNull(context.addresses().get(id()));
  }

  Optional<Executor> frameThread() {
    return transport.frameThread();
  }

  /** The duration of the longest call of {@link Transport#send}. */
  long longestSendNanos() {
    return longestSendNanos.get();
  }

  void close() {
    transport.close();
    recorder.transportWasClosed();
  }
}
