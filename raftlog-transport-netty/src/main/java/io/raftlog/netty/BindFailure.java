package io.raftlog.netty;

import io.netty.channel.unix.Errors.NativeIoException;
import io.raftlog.NodeId;
import io.raftlog.NodeStartException;
import io.raftlog.NodeStartException.Reason;
import io.raftlog.netty.internal.address.Address;
import java.net.BindException;

/**
 * Explains why a node cannot listen on its address. It relies on exception types and Linux's error
 * numbers, because the operating system translates its messages.
 */
final class BindFailure {
  private static final int EACCES = 13;
  private static final int EADDRINUSE = 98;
  private static final int EADDRNOTAVAIL = 99;
  private static final int MAX_PRIVILEGED_PORT = 1023;

  private BindFailure() {}

  static NodeStartException explain(NodeId node, Address bind, IoBackend backend, Throwable cause) {
    String message = String.valueOf(cause.getMessage());
    // Test the backend first, because an application may leave out the jars that only epoll needs.
    int errno =
        backend == IoBackend.EPOLL && cause instanceof NativeIoException e ? -e.expectedErr() : 0;
    if (errno == EACCES || message.contains("ermission denied")) {
      return new NodeStartException(
          Reason.OTHER,
          "not allowed to listen on " + bind + ": " + message + "; use a port above 1023",
          cause);
    }
    String what = "node " + node + " cannot listen on " + bind + ": " + message;
    if (!(cause instanceof BindException) && errno != EADDRINUSE && errno != EADDRNOTAVAIL) {
      return new NodeStartException(Reason.OTHER, what, cause);
    }
    // The JDK throws BindException for all three errors, without their numbers.
    boolean mayLackPermission = errno == 0 && bind.port() <= MAX_PRIVILEGED_PORT;
    return new NodeStartException(
        Reason.ADDRESS_IN_USE,
        what
            + "; stop the process that uses the port or, if this host is behind NAT, set a bindAddress such as 0.0.0.0:"
            + bind.port()
            + (mayLackPermission ? ". If permission was denied, use a port above 1023" : ""),
        cause);
  }
}
