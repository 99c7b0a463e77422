package io.raftlog.hosts;

import static io.raftlog.hosts.Checks.check;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.List;

/** Members and clients ignore the host's HTTP and SOCKS proxies. */
public final class BehindAProxy {
  private BehindAProxy() {}

  public static void main(String[] args) throws Exception {
    try (ServerSocketChannel proxy = ServerSocketChannel.open()) {
      proxy
          .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
          .configureBlocking(false);
      for (String kind : List.of("http.proxy", "https.proxy", "socksProxy")) {
        System.setProperty(kind + "Host", "127.0.0.1");
        System.setProperty(kind + "Port", Integer.toString(proxy.socket().getLocalPort()));
      }
      // By default, loopback addresses bypass a proxy.
      System.setProperty("http.nonProxyHosts", "");
      System.setProperty("socksNonProxyHosts", "");
      Shop.main(args);
      check(proxy.accept() == null, "raftlog connected to the proxy");
    }
  }
}
