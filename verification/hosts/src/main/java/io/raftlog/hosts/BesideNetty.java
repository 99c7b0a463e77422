package io.raftlog.hosts;

import static io.raftlog.hosts.Checks.check;

import io.netty.channel.epoll.Epoll;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.util.Version;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The host's Netty, whose version is the argument, and raftlog's copy both work, each with its own
 * native library.
 */
public final class BesideNetty {

  private BesideNetty() {}

  public static void main(String[] args) throws Exception {
    Epoll.ensureAvailability();
    try (Shop shop = new Shop()) {
      shop.useEveryFeature();
    }
    check(SslContextBuilder.forClient().build().isClient(), "the host's TLS does not work");
    for (Version version : Version.identify().values()) {
      check(version.artifactVersion().equals(args[0]), "the host sees " + version);
    }
    check(
        Files.readString(Path.of("/proc/self/maps")).contains("raftlog_shaded_netty"),
        "raftlog has not loaded its own epoll library");
  }
}
