package io.raftlog.netty.internal.address;

import io.netty.channel.ConnectTimeoutException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Says why an attempt to connect failed, in words that an operator can act on. */
public final class DialProblem {
  /**
   * Matches the messages of a {@link ConnectException} that is not a refusal. A refusal cannot be
   * recognized by its own text, because the operating system translates that text.
   *
   * <ul>
   *   <li>Netty's epoll transport gives an error number other than Linux's ECONNREFUSED, 111.
   *   <li>An older epoll transport, which gives no number, fails before it has sent a packet.
   *   <li>The operating system's timeout expires, which requires a very long {@code
   *       connectTimeout}.
   * </ul>
   */
  private static final Pattern OTHER_ERROR =
      Pattern.compile("error\\(-(?!111\\))|^connect\\(\\.\\.\\) failed:|timed out");

  private DialProblem() {}

  /**
   * The reason in a few words.
   *
   * @param address the member's address as it was configured
   * @param target the IP address that was dialed, or null when there was none yet
   */
  public static String describe(
      @Nullable Throwable cause, Address address, @Nullable InetAddress target) {
    if (cause instanceof UnknownHostException) {
      return "host name " + address.host() + " does not resolve";
    }
    Address where =
        target == null ? address : Address.of(new InetSocketAddress(target, address.port()));
    if (cause instanceof ConnectTimeoutException) {
      return "no answer from " + where;
    }
    if (cause instanceof ConnectException
        && !OTHER_ERROR.matcher(String.valueOf(cause.getMessage())).find()) {
      return "connection refused by " + where;
    }
    return "cannot connect to " + where + ": " + cause;
  }
}
