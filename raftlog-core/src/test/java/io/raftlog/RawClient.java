package io.raftlog;

import static org.awaitility.Awaitility.await;

import io.raftlog.internal.remote.proto.Hello;
import io.raftlog.internal.remote.proto.Reply;
import io.raftlog.internal.remote.proto.Request;
import io.raftlog.internal.remote.wire.BulkReceiver;
import io.raftlog.internal.remote.wire.Messages;
import io.raftlog.internal.replica.port.FeatureLevels;
import io.raftlog.spi.ClientChannel;
import io.raftlog.spi.ClientDialer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** A low-level client that can send any client.proto message, including invalid ones. */
final class RawClient implements ClientChannel.Receiver, AutoCloseable {
  static final int LOG = 1;

  final Map<Long, Reply> replies = new ConcurrentHashMap<>();

  /** The reply to the {@code Hello}. */
  final Reply welcome;

  private final BulkReceiver bulk = new BulkReceiver();
  private final ClientDialer dialer;
  private final ClientChannel channel;
  private volatile boolean isClosed;
  private long lastId;

  /** Connects to n1, performs the handshake, and attaches to the log. */
  RawClient(ServedCluster cluster, String token) {
    this(cluster, Hello.newBuilder().setToken(token).setFeatureLevel(FeatureLevels.OWN));
  }

  RawClient(ServedCluster cluster, Hello.Builder hello) {
    dialer = cluster.network.dial("n1");
    dialer.start(new NodeId("raw"));
    channel = dialer.dial(this);
    send(
        Request.newBuilder()
            .setHello(hello.setProtocol(1).setCluster("test").setClient("raw").setAttachment(1))
            .build()
            .toByteArray());
    welcome = awaitReply(0);
    call(Request.newBuilder().setAttach(ServedCluster.LOG));
  }

  void send(byte[] frame) {
    channel.send(frame);
  }

  /** Sends a request about the log, and returns its id. */
  long send(Request.Builder request) {
    send(request.setId(++lastId).setLog(LOG).build().toByteArray());
    return lastId;
  }

  /** Sends a request and returns its reply, or an empty reply if the connection is closed. */
  Reply call(Request.Builder request) {
    return awaitReply(send(request));
  }

  Reply awaitReply(long id) {
    await()
        .atMost(TestCluster.SOON)
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(1))
        .until(() -> replies.containsKey(id) || isClosed);
    return replies.getOrDefault(id, Reply.getDefaultInstance());
  }

  boolean isClosed() {
    return isClosed;
  }

  @Override
  public void onFrame(byte[] frame) {
    Reply reply = Messages.parse(frame, Reply.parser());
    if (reply.getBulk().hasPart()) {
      byte[] whole =
          bulk.add(reply.getBulk().getPart(), ClientChannel.MAX_FRAME_BYTES, first -> true);
      if (whole != null) {
        onFrame(whole);
      }
    } else if (!reply.hasBulk()) {
      replies.put(reply.getId(), reply);
    }
  }

  @Override
  public void onClosed(String reason) {
    isClosed = true;
  }

  @Override
  public void close() {
    dialer.close();
  }
}
