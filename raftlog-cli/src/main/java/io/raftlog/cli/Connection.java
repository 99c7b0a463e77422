package io.raftlog.cli;

import io.raftlog.admin.AdminServer;
import io.raftlog.admin.internal.protocol.AdminTokens;
import io.raftlog.admin.internal.protocol.Protocol;
import io.raftlog.internal.shared.CredentialFiles;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say which nodes to connect to, and how. Owned by the main thread. */
final class Connection {
  @Option(
      names = "--node",
      paramLabel = "HOST:PORT",
      description =
          "Admin endpoints, or their URLs behind a proxy; repeat, or separate by commas. Default: RAFTLOG_NODES, or "
              + AdminServer.DEFAULT_ADDRESS
              + ".")
  List<String> nodes = new ArrayList<>();

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description =
          "The file with the admin token. Default: RAFTLOG_TOKEN_FILE, or the token itself in RAFTLOG_TOKEN.")
  @Nullable String tokenFile;

  @Option(
      names = "--ca",
      paramLabel = "FILE",
      description =
          "Use TLS, and trust only the CA certificates in this PEM file. Default: RAFTLOG_CA.")
  @Nullable String authorities;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      description = "The timeout of each request; at most 60s. Default: 10s.")
  Duration timeout = Duration.ofSeconds(10);

  Cluster open(Terminal terminal) throws IOException {
    if (timeout.isZero() || timeout.toMillis() > Protocol.MAX_TIMEOUT_MILLIS) {
      throw new Failure(Exit.USAGE, "--timeout must be from 1ms to 60s");
    }
    String token = token(terminal);
    SSLSocketFactory tls =
        terminal.setting(authorities, "RAFTLOG_CA").map(Connection::trusting).orElse(null);
    String addresses =
        terminal
            .setting(nodes.isEmpty() ? null : String.join(",", nodes), "RAFTLOG_NODES")
            .orElse(AdminServer.DEFAULT_ADDRESS);
    return new Cluster(
        terminal,
        Stream.of(addresses.split(",", -1))
            .map(address -> uri(address.strip(), tls != null))
            .distinct()
            .map(uri -> new Endpoint(uri, token, tls, timeout))
            .toList());
  }

  private String token(Terminal terminal) throws IOException {
    Optional<String> file = terminal.setting(tokenFile, "RAFTLOG_TOKEN_FILE");
    if (file.isPresent()) {
      return AdminTokens.read(Path.of(file.get()));
    }
    return terminal
        .setting(null, "RAFTLOG_TOKEN")
        .map(AdminTokens::check)
        .orElseThrow(
            () ->
                new Failure(
                    Exit.USAGE,
                    "no token: pass --token-file, or set RAFTLOG_TOKEN_FILE or RAFTLOG_TOKEN"));
  }

  /**
   * Turns an address into a URI with a scheme, and with the path prefix of a reverse proxy, if any.
   * Plain HTTP is used only for {@code localhost} or a literal loopback address, and only without
   * {@code --ca}; all other addresses use HTTPS.
   */
  static URI uri(String address, boolean hasAuthority) {
    try {
      URI given = new URI(address.contains("://") ? address : "//" + address);
      String host = given.getHost();
      if (host == null && Objects.requireNonNullElse(given.getAuthority(), "").contains("_")) {
        throw new Failure(
            Exit.USAGE,
            "the node address '%s' has an underscore in its host name, which TLS does not allow; use another name, or an IP address"
                .formatted(address));
      }
      if (host == null
          || given.getUserInfo() != null
          || given.getPort() > 65_535
          || given.getQuery() != null
          || given.getFragment() != null) {
        throw new URISyntaxException(address, "not HOST:PORT");
      }
      boolean mayBePlain = !hasAuthority && host.matches("localhost|\\[::1]|127(\\.[0-9]+){3}");
      String scheme = Objects.requireNonNullElse(given.getScheme(), mayBePlain ? "http" : "https");
      if (!scheme.equals("https") && !(scheme.equals("http") && mayBePlain)) {
        throw new Failure(
            Exit.USAGE, address + " needs https: plain http is only for loopback, without --ca");
      }
      String prefix = given.getRawPath().replaceFirst("/+$", "");
      // A URL with a path leads to a reverse proxy, which listens on the scheme's default port.
      boolean isProxyUrl = given.getScheme() != null && !prefix.isEmpty();
      int port = given.getPort() < 0 && !isProxyUrl ? Protocol.DEFAULT_PORT : given.getPort();
      return new URI(new URI(scheme, null, host, port, null, null, null) + prefix);
    } catch (URISyntaxException e) {
      throw new Failure(
          Exit.USAGE,
          "a node address must be HOST:PORT or a URL without a query, but was '%s'"
              .formatted(address));
    }
  }

  private static SSLSocketFactory trusting(String file) {
    try {
      KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
      trusted.load(null, null);
      for (Certificate authority : CredentialFiles.readCertificates(Path.of(file))) {
        trusted.setCertificateEntry("authority-" + trusted.size(), authority);
      }
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(trusted);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return context.getSocketFactory();
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      throw new Failure(Exit.USAGE, "cannot read the certificates of --ca: " + Failure.describe(e));
    }
  }
}
