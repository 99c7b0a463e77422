package io.raftlog.netty;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.raftlog.spi.ClientChannel;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * One connection between a client and a member. It carries frames, each prefixed with its four-byte
 * length. Any thread may send and close; the event loop owns all other state. Frames that are sent
 * while the loop is busy share one write.
 */
// Netty's futures can be ignored: a failure closes the connection, and the close is handled.
@SuppressWarnings("FutureReturnValueIgnored")
final class ClientConnection extends ChannelInboundHandlerAdapter implements ClientChannel {
  /**
   * The maximum size of a buffer for one socket read or write. A larger incoming frame must first
   * reserve its memory in {@link LargeFrames}.
   */
  static final int CHUNK_BYTES = 64 << 10;

  private final ClientLoop loop;
  private final LargeFrames largeFrames;
  private final Consumer<String> onFault;
  private final Queue<byte[]> unsent = new ConcurrentLinkedQueue<>();
  private final AtomicLong unsentBytes = new AtomicLong();
  private final AtomicBoolean isWriteScheduled = new AtomicBoolean();
  private final ArrayDeque<ByteBuf> unread = new ArrayDeque<>();
  private volatile String remote;
  private volatile int maxFrameBytes;
  private volatile Runnable onAuthenticated = () -> {};
  private volatile boolean isClosed;
  private @Nullable Channel channel;

  /** Null before {@link #begin}, and after the receiver's {@code onClosed}. */
  private @Nullable Receiver receiver;

  /**
   * How many bytes of the first unsent frame are written; -1 until its length prefix is written.
   */
  private int written = -1;

  private int length;
  private int lengthBytes;
  private byte @Nullable [] frame;
  private int filled;
  private boolean hasReceivedFrame;

  /**
   * Creates a connection. {@code onFault} receives the reason if invalid data or another error
   * closes it.
   */
  ClientConnection(
      ClientLoop loop,
      LargeFrames largeFrames,
      String remote,
      int maxFrameBytes,
      Consumer<String> onFault) {
    this.loop = loop;
    this.largeFrames = largeFrames;
    this.remote = remote;
    this.maxFrameBytes = maxFrameBytes;
    this.onFault = onFault;
  }

  /**
   * Sets the receiver, and registers the connection with its event loop. Called once, before this
   * handler is added to a socket's pipeline.
   */
  void begin(Receiver newReceiver) {
    receiver = newReceiver;
    loop.connections.add(this);
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    channel = ctx.channel();
    if (isClosed) {
      ctx.channel().close();
    }
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    write();
  }

  // ---- sending

  @Override
  public void send(byte[] bytes) {
    if (!isClosed) {
      unsentBytes.addAndGet(Integer.BYTES + (long) bytes.length);
      unsent.add(bytes);
      if (!isWriteScheduled.get() && !isWriteScheduled.getAndSet(true)) {
        loop.execute(this::write);
      }
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    if (ctx.channel().isWritable()) {
      loop.execute(this::write);
    }
  }

  private void write() {
    isWriteScheduled.set(false);
    Channel socket = channel;
    if (socket == null || !socket.isActive() || unsent.isEmpty()) {
      return;
    }
    try {
      while (socket.isWritable() && !unsent.isEmpty()) {
        ByteBuf chunk = socket.alloc().ioBuffer((int) Math.min(CHUNK_BYTES, unsentBytes.get()));
        long counted = fill(chunk);
        socket.write(chunk).addListener(done -> written(counted, done.cause()));
      }
      socket.flush();
    } catch (OutOfMemoryError e) {
      fail("out of memory for the connection's data: " + e);
    }
  }

  /**
   * Copies queued frames into a buffer, and returns the byte count to report to {@link
   * Receiver#onWritten}.
   */
  private long fill(ByteBuf chunk) {
    long counted = 0;
    for (byte[] next = unsent.peek(); next != null; next = unsent.peek()) {
      if (written < 0) {
        if (chunk.writableBytes() < Integer.BYTES) {
          break;
        }
        chunk.writeInt(next.length);
        counted += FRAME_OVERHEAD_BYTES;
        written = 0;
      }
      int part = Math.min(next.length - written, chunk.writableBytes());
      chunk.writeBytes(next, written, part);
      counted += part;
      written += part;
      if (written < next.length) {
        break;
      }
      unsent.remove();
      written = -1;
    }
    unsentBytes.addAndGet(-chunk.readableBytes());
    return counted;
  }

  private void written(long bytes, @Nullable Throwable failure) {
    if (failure != null) {
      // Handle the failure in a later task. A failed TLS handshake fails the pending writes first
      // and only then reports its cause, which is the more useful error.
      loop.execute(() -> failed(failure));
    } else if (receiver != null) {
      receiver.onWritten(bytes);
    }
  }

  // ---- receiving

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    unread.add((ByteBuf) message);
    read();
  }

  /** Resumes reading, once memory for the frame is available. */
  void resume() {
    loop.execute(
        () -> {
          Optional.ofNullable(channel).ifPresent(socket -> socket.config().setAutoRead(true));
          read();
        });
  }

  private void read() {
    try {
      for (ByteBuf in = unread.peek(); in != null; in = unread.peek()) {
        Receiver to = receiver;
        if (to == null || isClosed || (!in.isReadable() && !needsFrameBuffer())) {
          unread.remove().release();
        } else if (!readPart(in, to)) {
          return;
        }
      }
      if (frame != null && receiver != null) {
        receiver.onProgress();
      }
    } catch (OutOfMemoryError e) {
      fail("out of memory for a frame: " + e);
    }
  }

  /** How many bytes of the incoming frame have arrived. */
  int filledBytes() {
    return filled;
  }

  private boolean needsFrameBuffer() {
    return lengthBytes == Integer.BYTES && frame == null;
  }

  /** Reads the next part of a frame. Returns false if reading must pause or stop. */
  private boolean readPart(ByteBuf in, Receiver to) {
    if (lengthBytes < Integer.BYTES) {
      length = length << Byte.SIZE | in.readUnsignedByte();
      lengthBytes++;
      return true;
    }
    if (frame == null) {
      if (length < 0 || length > maxFrameBytes) {
        fail(describeBadLength());
        return false;
      }
      if (length > CHUNK_BYTES && !largeFrames.tryHold(this, length)) {
        Objects.requireNonNull(channel).config().setAutoRead(false);
        return false;
      }
      frame = new byte[length];
    }
    byte[] whole = frame;
    int part = Math.min(length - filled, in.readableBytes());
    in.readBytes(whole, filled, part);
    filled += part;
    if (filled == length) {
      if (length > CHUNK_BYTES) {
        largeFrames.release(this);
      }
      frame = null;
      filled = 0;
      length = 0;
      lengthBytes = 0;
      hasReceivedFrame = true;
      to.onFrame(whole);
    }
    return true;
  }

  /**
   * Returns the error message for an invalid frame length. The four length bytes may really be the
   * start of a TLS record (a type from 20 to 23, then version 3), in which case the message says
   * so.
   */
  private String describeBadLength() {
    int type = length >>> 24;
    return type >= 20 && type <= 23 && (length >>> 16 & 0xff) == 3
        ? "the other end speaks TLS, and this end does not"
        : "the other end does not speak the protocol for clients, or its frame is too long: "
            + Integer.toUnsignedString(length)
            + " bytes, limit "
            + maxFrameBytes;
  }

  @Override
  public void limitFrames(int maxBytes) {
    maxFrameBytes = Math.min(maxBytes, MAX_FRAME_BYTES);
    onAuthenticated.run();
  }

  /**
   * Sets the task to run when the client has authenticated. The task runs in {@link #limitFrames},
   * because a member calls that method only after it has accepted the client's token.
   */
  void onAuthenticated(Runnable task) {
    onAuthenticated = task;
  }

  // ---- closing

  @Override
  public String remote() {
    return remote;
  }

  void name(String resolved) {
    remote = resolved;
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof SslHandshakeCompletionEvent handshake && !handshake.isSuccess()) {
      failed(handshake.cause());
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    failed(cause);
  }

  private void failed(Throwable cause) {
    SSLException ofTls = Tls.failureIn(cause);
    if (ofTls != null && !Tls.isConnectionLoss(ofTls)) {
      fail("TLS has failed: " + Tls.reason(ofTls));
    } else if (cause instanceof IOException) {
      lost();
    } else {
      fail(cause.toString());
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    lost();
  }

  private void lost() {
    end(
        remote
            + " has closed the connection"
            + (hasReceivedFrame
                ? ""
                : " without an answer; check that this is the port for clients, and that both ends use TLS or neither"));
  }

  /** Closes the connection because of an error, and reports the error for logging. */
  void fail(String why) {
    if (!isClosed) {
      onFault.accept(why);
    }
    end(remote + ": " + why);
  }

  @Override
  public void close() {
    isClosed = true;
    loop.execute(this::closeNow);
  }

  /** Closes the socket after the event loop has died. */
  void closeForcibly() {
    isClosed = true;
    ClientLoop.closeForcibly(channel);
  }

  void closeNow() {
    write();
    end("the connection was closed here");
  }

  /** Closes the connection, and passes the reason to the receiver's {@code onClosed}. */
  void end(String reason) {
    isClosed = true;
    Receiver last = receiver;
    receiver = null;
    unsent.clear();
    unread.forEach(ByteBuf::release);
    unread.clear();
    largeFrames.release(this);
    loop.connections.remove(this);
    Optional.ofNullable(channel).ifPresent(Channel::close);
    if (last != null) {
      last.onClosed(reason);
    }
  }
}
