package io.raftlog.tls;

import io.raftlog.internal.shared.ModuleThreads;
import io.raftlog.spi.CertificateStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's private key, certificate and trusted certificate authorities (CAs), which can be renewed
 * without a restart. Thread-safe.
 *
 * <pre>{@code
 * Certificates certificates = Certificates.ofPem(chain, key, authorities);
 * NettyTransport transport = NettyTransport.builder().tls(certificates).build();
 * }</pre>
 *
 * <p>While a transport or endpoint uses this object, a daemon thread checks for new keys every 2
 * seconds. New connections use the renewed keys, and open connections are not affected. The thread
 * also logs a daily warning for each certificate that {@linkplain CertificateStatus#isDue expires
 * soon}.
 *
 * <p>A renewal is rejected if it cannot be read, is not currently valid, or has a key that does not
 * match the certificate. Two more checks apply, each only if the current certificate passes it. The
 * renewed certificate must name the node's host and the hosts that clients have dialed, and the
 * configured CAs must trust it for server authentication. They must also trust it for client
 * authentication, unless it is {@linkplain #useAsServer used only by servers}. A rejection is
 * logged and shown in {@link #status}; the current keys stay in use, and the renewal is retried.
 */
public final class Certificates {
  /**
   * The interval between checks for renewed keys. It is short because reading three small files is
   * cheap.
   */
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

  private static final Duration REMINDER_INTERVAL = Duration.ofDays(1);
  private static final Logger LOG = LoggerFactory.getLogger(Certificates.class);
  private static final long CLOSE_MILLIS = 1_000;

  private final String name;
  private final Supplier<TlsKeys> source;

  /**
   * Held for a whole check, including the read from the source. Guards changes to the next two
   * fields.
   */
  private final ReentrantLock checking = new ReentrantLock();

  private volatile @Nullable String refusal;
  private Instant remindAt = Instant.MIN;

  /**
   * Guards changes of the fields below. Not held while the source is read, because that may hang.
   */
  private final ReentrantLock lock = new ReentrantLock();

  private final List<Use> uses = new ArrayList<>();
  private @Nullable ScheduledExecutorService timer;
  private volatile @Nullable Thread timerThread;
  private volatile Inspection current;

  private Certificates(String name, Supplier<TlsKeys> source) {
    this.name = Objects.requireNonNull(name, "name must not be null");
    this.source = source;
    current = new Inspection(source.get());
    current
        .fault(Instant.now())
        .ifPresent(
            fault -> LOG.error("certificates={} will be rejected by peers: {}", name, fault));
  }

  /**
   * Reads PEM files, now and whenever they change. An expired certificate is logged and does not
   * fail this call, so a node starts with it and recovers when it is renewed.
   *
   * @param chain the node's certificate, followed by any intermediate certificates
   * @param key its private key, in PKCS #8, PKCS #1 (RSA) or SEC 1 (EC) format, without a password
   * @param authorities one or more trusted CA certificates
   * @return certificates for any number of transports and admin endpoints
   * @throws IllegalArgumentException if a file cannot be read or is not in the expected format
   */
  public static Certificates ofPem(Path chain, Path key, Path authorities) {
    return new Certificates(chain.toString(), new PemFiles(chain, key, authorities));
  }

  /**
   * Loads the keys from a custom source, such as a key store or a framework.
   *
   * @param name names the source in log lines
   * @param source is called now and at each check, by one thread at a time. It returns equal keys
   *     until there is a renewal. It throws when it cannot read them
   * @return certificates for any number of transports and admin endpoints
   * @throws IllegalArgumentException when the keys have no private key with a certificate
   */
  public static Certificates of(String name, Supplier<TlsKeys> source) {
    return new Certificates(name, source);
  }

  /**
   * Returns the keys in use. Does not block.
   *
   * @return the last keys that were accepted
   */
  public TlsKeys keys() {
    return current.keys;
  }

  /**
   * Returns the expiry dates of the certificate chain and the CAs in use, and the reason if the
   * last renewal was rejected. Does not block.
   *
   * @return at least one status, with the earliest expiry first
   */
  public List<CertificateStatus> status() {
    Optional<String> refused = Optional.ofNullable(refusal);
    return current.statuses.stream()
        .map(each -> new CertificateStatus(each.subject(), each.expiresAt(), each.dueAt(), refused))
        .toList();
  }

  /**
   * Checks whether the certificate in use is valid for a host. Blocks while it runs test handshakes
   * in memory.
   *
   * @param host the host name or IP address that peers connect to
   * @return why a peer that verifies host names would reject the certificate; empty if the name
   *     matches, or if the keys do not work for any host
   */
  public Optional<String> hostMismatch(String host) {
    Inspection inUse = current;
    return inUse.failureWhenTrusted(host).filter(why -> inUse.failureWhenTrusted(null).isEmpty());
  }

  /**
   * Checks for a renewal immediately, and logs the result. Blocks while it reads and tests the
   * keys.
   *
   * @return why the source's keys were rejected; empty if they are in use
   */
  public Optional<String> check() {
    checking.lock();
    try {
      Instant now = Instant.now();
      String before = refusal;
      refusal = tryRenewal(now).orElse(null);
      boolean reminds = !now.isBefore(remindAt);
      if (refusal != null && (reminds || !refusal.equals(before))) {
        LOG.warn(
            "certificates={} renewal refused, keeping the current certificates: {}", name, refusal);
      }
      if (reminds) {
        remind(now);
      }
      return Optional.ofNullable(refusal);
    } finally {
      checking.unlock();
    }
  }

  private Optional<String> tryRenewal(Instant now) {
    try {
      TlsKeys found = source.get();
      if (found.equals(current.keys)) {
        return Optional.empty();
      }
      Inspection next = new Inspection(found);
      Optional<String> fault = next.fault(now);
      return fault.isPresent() ? fault : offer(next);
    } catch (RuntimeException e) {
      return Optional.of(Objects.requireNonNullElse(e.getMessage(), e.toString()));
    }
  }

  /**
   * Returns an error if the configured CAs accept the current certificate but not the renewed
   * certificate. It is not an error if they accept neither, because the trust store may hold only
   * the other members' certificates.
   */
  private Optional<String> lostTrust(Inspection next) {
    // Before the first registration, a transport may still be about to dial with these keys.
    boolean mayDial = uses.isEmpty() || uses.stream().anyMatch(use -> use.dials);
    return next.serverTrustFailure
        .filter(reason -> current.serverTrustFailure.isEmpty())
        .or(
            () ->
                next.mutualTrustFailure.filter(
                    reason -> mayDial && current.mutualTrustFailure.isEmpty()))
        .map(
            reason ->
                "the configured certificate authorities do not accept the certificate: " + reason);
  }

  private Optional<String> offer(Inspection next) {
    boolean needsNewAuthority = next.needsNewAuthority(current);
    lock.lock();
    try {
      Optional<String> untrusted = lostTrust(next);
      if (untrusted.isPresent()) {
        return untrusted;
      }
      for (Use use : uses) {
        if (use.host != null && current.failureWhenTrusted(use.host).isEmpty()) {
          Optional<String> failure = next.failureWhenTrusted(use.host);
          if (failure.isPresent()) {
            return Optional.of(
                "the certificate is not for %s: %s; add that name, or restart the node if it is no longer needed"
                    .formatted(use.host, failure.get()));
          }
        }
      }
      uses.forEach(use -> use.user.accept(next.keys));
      current = next;
    } finally {
      lock.unlock();
    }
    remindAt = Instant.MIN;
    LOG.info("certificates={} renewed expires={}", name, next.statuses.get(0).expiresAt());
    if (needsNewAuthority) {
      // Only a warning, because recovery from an expired CA needs such a renewal.
      LOG.warn(
          "certificates={} the certificate and its certificate authority (CA) were replaced in one step, so clients and members that trust only the old CA will fail at their next connection; add the new CA to the trust store (ca.crt) of every client and member now, and trust both CAs until all certificates are replaced",
          name);
    }
    return Optional.empty();
  }

  private void remind(Instant now) {
    remindAt = now.plus(REMINDER_INTERVAL);
    for (CertificateStatus status : current.statuses) {
      Instant end = status.expiresAt();
      if (now.isAfter(end)) {
        LOG.error("certificates={} \"{}\" expired at {}; replace it", name, status.subject(), end);
        continue;
      }
      if (status.isDue(now)) {
        LOG.warn("certificates={} \"{}\" expires at {}; renew it", name, status.subject(), end);
      }
      Instant nextEvent = status.isDue(now) ? end : status.dueAt();
      remindAt = nextEvent.isBefore(remindAt) ? nextEvent : remindAt;
    }
  }

  /**
   * Registers a transport, which both dials and accepts connections, to receive the keys,
   * immediately and after each renewal. The periodic checks run while at least one registration is
   * open.
   *
   * @param host the host name or IP address that peers connect to, or null if it is unknown
   * @param user creates TLS contexts from the keys, without blocking. If it throws, the renewal is
   *     rejected and retried
   * @return the registration; close it when the transport stops
   */
  public Use use(@Nullable String host, Consumer<TlsKeys> user) {
    return register(new Use(host, user, /* dials= */ true));
  }

  /**
   * Like {@link #use}, for a server that never dials with these keys. Its renewed certificates need
   * only the extended key usage {@code serverAuth}.
   *
   * @param host the host name or IP address that clients connect to, or null if it is unknown
   * @param user creates TLS contexts from the keys, without blocking. If it throws, the renewal is
   *     rejected and retried
   * @return the registration; close it when the server stops
   */
  public Use useAsServer(@Nullable String host, Consumer<TlsKeys> user) {
    return register(new Use(host, user, /* dials= */ false));
  }

  private Use register(Use use) {
    lock.lock();
    try {
      use.user.accept(current.keys);
      if (timer == null) {
        timer = startChecks();
      }
      uses.add(use);
      return use;
    } finally {
      lock.unlock();
    }
  }

  private ScheduledExecutorService startChecks() {
    ScheduledExecutorService started =
        Executors.newSingleThreadScheduledExecutor(
            task -> {
              Thread thread = ModuleThreads.factory("raftlog-certificates").newThread(task);
              timerThread = thread;
              return thread;
            });
    var unused =
        started.scheduleWithFixedDelay(
            this::checkAndLogErrors, 0, CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    return started;
  }

  /** Runs a check and logs any Error, because a periodic task that throws is silently cancelled. */
  private void checkAndLogErrors() {
    try {
      var unused = check();
    } catch (Error e) {
      LOG.error("certificates={} could not be checked", name, e);
    }
  }

  /** The registration of one transport or server. Thread-safe. */
  public final class Use implements AutoCloseable {
    private final @Nullable String host;
    private final Consumer<TlsKeys> user;
    private final boolean dials;

    private Use(@Nullable String host, Consumer<TlsKeys> user, boolean dials) {
      this.host = host;
      this.user = user;
      this.dials = dials;
    }

    /**
     * Stops passing renewed keys to this registration. Closing the last registration stops the
     * thread. Idempotent.
     */
    @Override
    public void close() {
      Thread ending = null;
      lock.lock();
      try {
        uses.remove(this);
        if (uses.isEmpty() && timer != null) {
          timer.shutdown();
          timer = null;
          ending = timerThread;
          timerThread = null;
        }
      } finally {
        lock.unlock();
      }
      // Join outside the lock, which a running check may need.
      if (ending != null && !ending.equals(Thread.currentThread())) {
        try {
          ending.join(CLOSE_MILLIS);
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
        }
      }
    }
  }
}
