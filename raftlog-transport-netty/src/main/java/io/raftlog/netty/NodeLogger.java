package io.raftlog.netty;

import io.raftlog.NodeId;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the transport's log messages, each prefixed with the node id. Messages that a peer can
 * cause are limited to one per interval and key, and the next message reports how many were
 * suppressed. Thread-safe.
 */
final class NodeLogger {
  /**
   * The rate limit's interval. One message per minute shows that a problem persists, without
   * flooding the log.
   */
  static final Duration INTERVAL = Duration.ofMinutes(1);

  /**
   * The maximum number of rate-limit keys that are tracked. If this many keys have been logged
   * within one interval, as in a port scan from many addresses, messages with a new key are dropped
   * until the oldest key's interval ends.
   */
  static final int MAX_KEYS = 256;

  /**
   * The number of connect and disconnect messages allowed per peer and interval, which is enough to
   * show their order.
   */
  private static final int CHANGES = 10;

  private static final Logger LOGGER = LoggerFactory.getLogger(NettyTransport.class);

  private final NodeId node;
  private final LongSupplier nanoClock;
  private final ReentrantLock lock = new ReentrantLock();
  private final Map<String, Window> windows = new LinkedHashMap<>();

  private static final class Window {
    final long startNanos;
    int lines;
    long suppressed;

    Window(long startNanos) {
      this.startNanos = startNanos;
      lines = 1;
    }
  }

  NodeLogger(NodeId node, LongSupplier nanoClock) {
    this.node = node;
    this.nanoClock = nanoClock;
  }

  void info(String text) {
    LOGGER.info("node={} {}", node, text);
  }

  void warn(String text) {
    LOGGER.warn("node={} {}", node, text);
  }

  void debug(Supplier<String> text) {
    if (LOGGER.isDebugEnabled()) {
      LOGGER.debug("node={} {}", node, text.get());
    }
  }

  /**
   * Logs at INFO that a peer has connected or disconnected, at most {@link #CHANGES} times per peer
   * and interval.
   */
  void peerChange(NodeId peer, String what) {
    String suffix = tryAcquire("peer|" + peer, CHANGES);
    if (suffix != null) {
      LOGGER.info("node={} peer={} {}{}", node, peer, what, suffix);
    }
  }

  /** Logs a line at INFO, unless a line with the same key was logged within the last interval. */
  void limitedInfo(String key, Supplier<String> text) {
    String suffix = tryAcquire(key, 1);
    if (suffix != null) {
      info(text.get() + suffix);
    }
  }

  /** Logs a line at WARN, unless a line with the same key was logged within the last interval. */
  void limitedWarn(String key, Supplier<String> text) {
    String suffix = tryAcquire(key, 1);
    if (suffix != null) {
      LOGGER.warn("node={} {}{}", node, text.get(), suffix);
    }
  }

  /**
   * Logs a line with a stack trace at ERROR, unless a line with the same key was logged within the
   * last interval.
   */
  void limitedError(String key, Supplier<String> text, Throwable cause) {
    String suffix = tryAcquire(key, 1);
    if (suffix != null) {
      LOGGER.error("node={} {}{}", node, text.get(), suffix, cause);
    }
  }

  /**
   * Applies the rate limit to a message. Returns null if the message must be suppressed. Otherwise
   * returns a suffix with the number of suppressed messages, which is empty if there were none.
   */
  private @Nullable String tryAcquire(String key, int maxLines) {
    long now = nanoClock.getAsLong();
    lock.lock();
    try {
      Window window = windows.get(key);
      if (window != null && now - window.startNanos < INTERVAL.toNanos()) {
        if (window.lines < maxLines) {
          window.lines++;
          return "";
        }
        window.suppressed++;
        return null;
      }
      if (window == null && windows.size() >= MAX_KEYS && !removeEldest(now)) {
        return null;
      }
      // Remove the key before putting it, so that the map stays ordered by the windows' start
      // times.
      windows.remove(key);
      windows.put(key, new Window(now));
      return window == null || window.suppressed == 0 ? "" : " suppressed=" + window.suppressed;
    } finally {
      lock.unlock();
    }
  }

  private boolean removeEldest(long now) {
    Iterator<Window> eldest = windows.values().iterator();
    if (now - eldest.next().startNanos < INTERVAL.toNanos()) {
      return false;
    }
    eldest.remove();
    return true;
  }

  /**
   * The remote host, as a key to limit log lines by. The port is left out, because it changes at
   * each attempt.
   */
  static String hostOf(@Nullable SocketAddress remote) {
    if (remote instanceof InetSocketAddress inet && inet.getAddress() != null) {
      return inet.getAddress().getHostAddress();
    }
    return String.valueOf(remote);
  }

  /** Text from a peer, quoted, shortened, and without characters that would forge a log line. */
  static String quoted(String foreign) {
    return '"' + printable(foreign, 100) + '"';
  }

  /**
   * Sanitizes text from a peer like {@link #quoted}, but without quotes and with at most {@code
   * maxChars} characters.
   */
  static String printable(String foreign, int maxChars) {
    StringBuilder out = new StringBuilder();
    foreign
        .codePoints()
        .limit(maxChars)
        .map(c -> Character.isISOControl(c) || !Character.isDefined(c) ? '?' : c)
        .forEach(out::appendCodePoint);
    return out.toString();
  }
}
