package io.raftlog.netty.address;

import io.netty.channel.ConnectTimeoutException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Says why an attempt to connect failed, in words that an operator can act on. */
public final class DialProblem {
  /** Netty's epoll transport may give only the number of ECONNREFUSED, which is 111 on Linux. */
  private static final Pattern REFUSED = Pattern.compile("refused|error\\(-111\\)");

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
        && REFUSED.matcher(String.valueOf(cause.getMessage())).find()) {
      return "connection refused by " + where;
    }
    return "cannot connect to " + where + ": " + cause;
  }
}
