package io.raftlog.admin;

import com.sun.net.httpserver.HttpServer;
import io.raftlog.NodeId;
import io.raftlog.RaftLogNode;
import io.raftlog.admin.internal.protocol.AdminTokens;
import io.raftlog.admin.internal.protocol.Protocol;
import io.raftlog.internal.shared.AuditLog;
import io.raftlog.internal.shared.CredentialFiles;
import io.raftlog.internal.shared.ModuleWaits;
import io.raftlog.internal.shared.NodeInternals;
import io.raftlog.internal.shared.ReloadedFile;
import io.raftlog.tls.Certificates;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An HTTP endpoint for operating one node with the command line, {@code curl} or the {@linkplain
 * Builder#console console}. Every request for data must carry a token, which gives access to all
 * records of all logs. Thread-safe; all threads are daemons.
 *
 * <pre>{@code
 * AdminServer admin = AdminServer.builder(node).tokenFile(Path.of("/etc/orders/token")).start();
 * }</pre>
 *
 * <p>The endpoint accepts a token only in the {@code Authorization} header, sets no cookies and
 * sends no CORS headers, so another site cannot call it through an operator's browser. The console
 * displays all data as text, and forbids framing, inline scripts and connections to other hosts.
 */
public final class AdminServer implements AutoCloseable {
  /** The default address. Only processes of the same host or pod reach it. */
  public static final String DEFAULT_ADDRESS = "127.0.0.1:" + Protocol.DEFAULT_PORT;

  private static final Logger LOG = LoggerFactory.getLogger(AdminServer.class);

  private final HttpServer http;
  private final Workers workers;
  private final AuditLog audit;
  private final @Nullable TlsRelay relay;
  private final Certificates.@Nullable Use renewals;
  private final AtomicBoolean closed = new AtomicBoolean();
  private volatile Runnable stopReportingCertificates = () -> {};

  private AdminServer(
      NodeId node,
      HttpServer http,
      Workers workers,
      @Nullable TlsRelay relay,
      Certificates.@Nullable Use renewals) {
    this.http = http;
    this.workers = workers;
    this.audit = new AuditLog(node, System::nanoTime);
    this.relay = relay;
    this.renewals = renewals;
  }

  /**
   * Creates a builder.
   *
   * @param node the node to serve
   * @return a builder, which needs a token
   */
  public static Builder builder(RaftLogNode node) {
    return new Builder(Objects.requireNonNull(node, "node must not be null"));
  }

  private void serve(
      RaftLogNode node, Access access, boolean hasConsole, @Nullable Certificates own) {
    UnaryOperator<SocketAddress> callers = relay == null ? seen -> seen : relay::callerBehind;
    if (own != null) {
      stopReportingCertificates = NodeInternals.of(node).reportCertificates(own::status);
    }
    http.setExecutor(workers);
    workers.repeat(Duration.ofSeconds(1), audit::sweep);
    http.createContext(
        "/",
        new RequestHandler(
            node, access, hasConsole, workers, new Operations(node), audit, callers));
    // Start the server from a worker thread. The server's own thread inherits the daemon flag from
    // the thread that starts it.
    ModuleWaits.join(CompletableFuture.runAsync(http::start, workers));
    if (relay != null) {
      relay.start(http.getAddress());
    }
  }

  /**
   * Returns the address on which the endpoint listens.
   *
   * @return the address, with the port that the system chose for port 0
   */
  public InetSocketAddress address() {
    return relay == null ? http.getAddress() : relay.address();
  }

  /**
   * Releases the port and ends all requests. Does not close the node. May be called more than once.
   */
  @Override
  public void close() {
    if (!closed.getAndSet(true)) {
      stopReportingCertificates.run();
      if (renewals != null) {
        renewals.close();
      }
      workers.close();
      http.stop(0);
      if (relay != null) {
        relay.close();
      }
      audit.close();
    }
  }

  /** Collects the settings of an endpoint. Not thread-safe. */
  public static final class Builder {
    private final RaftLogNode node;
    private String address = DEFAULT_ADDRESS;
    private @Nullable Supplier<String> token;
    private @Nullable Supplier<String> readOnlyToken;
    private @Nullable SSLContext tls;
    private @Nullable Certificates certificates;
    private boolean readOnly;
    private boolean console;
    private Duration headerTimeout = Duration.ofSeconds(5);

    private Builder(RaftLogNode node) {
      this.node = node;
    }

    /**
     * Sets where to listen; by default {@link #DEFAULT_ADDRESS}. Any address other than loopback
     * requires {@link #tls}.
     *
     * @param hostAndPort such as {@code 0.0.0.0:7500} or {@code [::1]:7500}; port 0 selects a free
     *     port
     * @return this builder
     */
    public Builder address(String hostAndPort) {
      address = Objects.requireNonNull(hostAndPort, "address must not be null");
      return this;
    }

    /**
     * Sets the secret that authenticates requests.
     *
     * @param secret 16 to 256 random ASCII characters without spaces; white space around them is
     *     ignored
     * @return this builder
     * @throws IllegalArgumentException when the secret does not meet these requirements
     */
    public Builder token(String secret) {
      String checked = AdminTokens.check(Objects.requireNonNull(secret, "token must not be null"));
      token = () -> checked;
      return this;
    }

    /**
     * Reads the {@link #token} from a file, and reloads it within a second of a change. If a
     * changed file is unreadable or invalid, an error is logged and the previous token remains in
     * effect.
     *
     * @param file a file that contains only the token
     * @return this builder
     * @throws UncheckedIOException when the file cannot be read
     */
    public Builder tokenFile(Path file) {
      token = reloadedToken("admin token", file);
      return this;
    }

    private static Supplier<String> reloadedToken(String name, Path file) {
      return new ReloadedFile<>(name, file, path -> readToken(name, path));
    }

    private static String readToken(String name, Path file) {
      try {
        return AdminTokens.check(name, CredentialFiles.readToken(file));
      } catch (IOException e) {
        throw new UncheckedIOException("cannot read the %s: %s".formatted(name, e), e);
      }
    }

    /**
     * Adds a second token, which permits no changes. It still gives access to the status and to all
     * records, including exports and backups. The {@linkplain #token admin token} remains required.
     *
     * @param secret a secret that meets the requirements of the admin token, and differs from it
     * @return this builder
     * @throws IllegalArgumentException when the secret is not a valid token
     */
    public Builder readOnlyToken(String secret) {
      String checked =
          AdminTokens.check(
              "read-only token",
              Objects.requireNonNull(secret, "read-only token must not be null"));
      readOnlyToken = () -> checked;
      return this;
    }

    /**
     * Reads the {@link #readOnlyToken} from a file, and reloads it as {@link #tokenFile} does.
     *
     * @param file a file that contains only the token
     * @return this builder
     * @throws UncheckedIOException when the file cannot be read
     */
    public Builder readOnlyTokenFile(Path file) {
      readOnlyToken = reloadedToken("read-only token", file);
      return this;
    }

    /**
     * Serves the web console at the path {@code /}. Its static files need no token. The page asks
     * for a token before it shows any data.
     *
     * @param enabled true to serve the console; false by default
     * @return this builder
     */
    public Builder console(boolean enabled) {
      console = enabled;
      return this;
    }

    /**
     * Serves HTTPS instead of HTTP. New connections use renewed certificates, and the status says
     * when they expire.
     *
     * @param renewed the certificates, valid for the host name that operators use; they may be
     *     shared with the node's transport
     * @return this builder
     */
    public Builder tls(Certificates renewed) {
      tls = renewed.keys().newContext();
      certificates = renewed;
      return this;
    }

    /**
     * Serves HTTPS instead of HTTP, with a context that the endpoint does not renew.
     *
     * @param context a context with a key and a certificate for the host name that operators use
     * @return this builder
     */
    public Builder tls(SSLContext context) {
      tls = Objects.requireNonNull(context, "TLS context must not be null");
      certificates = null;
      return this;
    }

    /**
     * Makes the endpoint reject all changes. Status, reads and exports still work.
     *
     * @param refuseChanges true for a read-only endpoint; false by default
     * @return this builder
     */
    public Builder readOnly(boolean refuseChanges) {
      readOnly = refuseChanges;
      return this;
    }

    /** Sets the time limit for a caller to authenticate. Only for tests. */
    Builder headerTimeout(Duration timeout) {
      headerTimeout = timeout;
      return this;
    }

    /**
     * Binds the address and serves requests.
     *
     * @return the running endpoint; close it before the node
     * @throws IllegalArgumentException if the token is missing or equals the read-only token, the
     *     address is invalid, or an address other than loopback is used without TLS
     * @throws UncheckedIOException when the address cannot be bound
     */
    public AdminServer start() {
      Supplier<String> secret = token;
      if (secret == null) {
        throw new IllegalArgumentException("the admin endpoint needs a token or a token file");
      }
      Access access = new Access(secret, readOnlyToken, readOnly);
      InetSocketAddress resolved = resolve();
      AdminServer server;
      try {
        server = tls == null ? plain(resolved) : encrypted(resolved, tls);
      } catch (IOException e) {
        throw new UncheckedIOException(
            "the admin endpoint cannot listen on %s: %s".formatted(address, e.getMessage()), e);
      }
      server.serve(node, access, console, certificates);
      LOG.info(
          "node={} admin endpoint listening address={} tls={} readOnly={} console={}",
          node.id(),
          server.address(),
          tls != null,
          readOnly,
          console);
      return server;
    }

    private InetSocketAddress resolve() {
      int colon = address.lastIndexOf(':');
      String port = address.substring(colon + 1);
      if (colon < 1 || !port.matches("[0-9]{1,5}")) {
        throw new IllegalArgumentException(
            "admin address must be HOST:PORT, but was %s".formatted(address));
      }
      var resolved = new InetSocketAddress(address.substring(0, colon), Integer.parseInt(port));
      if (resolved.isUnresolved()) {
        throw new IllegalArgumentException(
            "admin address %s has an unknown host".formatted(address));
      }
      if (tls == null && !resolved.getAddress().isLoopbackAddress()) {
        throw new IllegalArgumentException(
            "admin address %s is not loopback, so it needs TLS to protect the token"
                .formatted(address));
      }
      return resolved;
    }

    private AdminServer plain(InetSocketAddress resolved) throws IOException {
      HttpServer http = HttpServer.create(resolved, 0);
      return new AdminServer(node.id(), http, new Workers(node.id(), headerTimeout), null, null);
    }

    private AdminServer encrypted(InetSocketAddress resolved, SSLContext first) throws IOException {
      ServerSocket listener =
          new ServerSocket(resolved.getPort(), TlsRelay.MAX_CONNECTIONS, resolved.getAddress());
      HttpServer http;
      try {
        http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
      } catch (IOException e) {
        listener.close();
        throw e;
      }
      Workers workers = new Workers(node.id(), headerTimeout);
      TlsRelay relay = new TlsRelay(node.id(), listener, first, workers);
      return new AdminServer(
          node.id(),
          http,
          workers,
          relay,
          certificates == null ? null : certificates.useAsServer(null, relay::renew));
    }
  }
}
