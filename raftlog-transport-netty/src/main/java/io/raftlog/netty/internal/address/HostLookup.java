package io.raftlog.netty.internal.address;

import java.net.InetAddress;
import java.net.UnknownHostException;

/** Finds the IP addresses of a host. Any thread may call it; it may block for seconds. */
@FunctionalInterface
public interface HostLookup {
  /** The JDK's resolver, which caches successes for 30 s and failures for 10 s by default. */
  HostLookup JDK =
      new HostLookup() {
        @Override
        public InetAddress[] addressesOf(String host) throws UnknownHostException {
          return InetAddress.getAllByName(host);
        }

        @Override
        public HostLookup uncached() {
          return UncachedLookup.ofJdkWithoutFallback();
        }
      };

  /** All addresses of a name or an IP literal, the preferred one first. */
  InetAddress[] addressesOf(String host) throws UnknownHostException;

  /** Returns a lookup that bypasses this lookup's cache, and fails if the name server does. */
  default HostLookup uncached() {
    return this;
  }
}
