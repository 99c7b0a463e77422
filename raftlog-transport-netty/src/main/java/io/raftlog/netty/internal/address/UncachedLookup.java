package io.raftlog.netty.internal.address;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Resolves names with the JDK's resolver, but bypasses its cache, which can return the address of a
 * replaced Kubernetes pod for 30 s. Thread-safe.
 *
 * <p>The JDK has no API to refresh one name. However, its cache is case-sensitive and host names
 * are not, so a different capitalization reaches the operating system. If that lookup fails, the
 * name is resolved as it was configured.
 *
 * <p>musl compares the names in {@code /etc/hosts} case-sensitively, and would send another
 * spelling to DNS, which may return a different address. So {@code localhost} and the names in that
 * file keep their spelling.
 *
 * <p>A short name has only a few capitalizations (spellings). Their use is spread evenly over the
 * cache's lifetime, so that a burst of reconnects cannot cache the same outdated result for all of
 * them.
 *
 * <p>With six or more letters, a result is at most 500 ms old. Each missing letter doubles that
 * time, up to 16 seconds for {@code n1}.
 *
 * <p>Members never connect to a client, so a client can learn new addresses only from DNS.
 * Addresses that members announce would be wrong behind a load balancer, and missing when all
 * members are replaced together.
 */
public final class UncachedLookup implements HostLookup {
  /**
   * The minimum time for which one capitalization of a name is used, so that all clients of the
   * process share one cached result.
   */
  private static final long MIN_SPELLING_LIFETIME_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /**
   * The time before the same capitalization of a name is used again. It is slightly longer than the
   * JDK caches a result.
   */
  private static final long REUSE_NANOS = TimeUnit.SECONDS.toNanos(32);

  /**
   * The maximum number of capitalizations of one name, which limits the entries in the JDK's cache.
   */
  private static final int MAX_SPELLINGS = 127;

  private static final Pattern LOCALHOST = Pattern.compile("(?i)(.+\\.)?localhost\\.?");

  /**
   * The single instance for the whole process. It is shared because the JDK's cache, which it works
   * around, is shared too.
   */
  private static final UncachedLookup SHARED =
      new UncachedLookup(
          JDK,
          Optional.ofNullable(System.getProperty("jdk.net.hosts.file")).map(Path::of).orElse(null),
          Path.of("/etc/hosts"),
          System::nanoTime);

  private record Spelling(int bits, long sinceNanos) {}

  private final HostLookup cached;
  private final @Nullable Path hostsFile;
  private final Path systemHostsFile;
  private final LongSupplier clock;
  private final Map<String, Spelling> spellings = new ConcurrentHashMap<>();

  /**
   * Wraps a lookup that has a case-sensitive cache.
   *
   * @param hostsFile the file that replaces the operating system's resolver, if {@code
   *     jdk.net.hosts.file} is set. JDK 17 matches its names case-sensitively, so it is read
   *     directly
   * @param systemHostsFile the operating system's hosts file, which need not exist
   */
  UncachedLookup(
      HostLookup cached, @Nullable Path hostsFile, Path systemHostsFile, LongSupplier clock) {
    this.systemHostsFile = systemHostsFile;
    this.cached = cached;
    this.hostsFile = hostsFile;
    this.clock = clock;
  }

  public static HostLookup ofJdk() {
    return SHARED;
  }

  /** Like {@link #ofJdk}, but fails instead of falling back to a result that may be cached. */
  static HostLookup ofJdkWithoutFallback() {
    return SHARED::withoutFallback;
  }

  @Override
  public InetAddress[] addressesOf(String host) throws UnknownHostException {
    if (NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host)) {
      return cached.addressesOf(host);
    }
    try {
      return withoutFallback(host);
    } catch (UnknownHostException e) {
      return cached.addressesOf(host);
    }
  }

  private InetAddress[] withoutFallback(String name) throws UnknownHostException {
    try {
      if (hostsFile == null) {
        return cached.addressesOf(isLocal(name) ? name : respell(name));
      }
      List<InetAddress> listed = read(hostsFile, name);
      if (!listed.isEmpty()) {
        return listed.toArray(InetAddress[]::new);
      }
    } catch (IOException e) {
      throw (UnknownHostException) new UnknownHostException(name).initCause(e);
    }
    throw new UnknownHostException(name);
  }

  private boolean isLocal(String host) throws IOException {
    return LOCALHOST.matcher(host).matches()
        || (Files.isReadable(systemHostsFile) && !read(systemHostsFile, host).isEmpty());
  }

  private Spelling currentSpelling(String host, @Nullable Spelling last) {
    long now = clock.getAsLong();
    if (last == null) {
      return new Spelling(1, now);
    }
    long letters = host.chars().filter(UncachedLookup::isAsciiLetter).count();
    int count = (int) Math.min(MAX_SPELLINGS, Math.pow(2, (double) letters));
    boolean isDue =
        now - last.sinceNanos() >= Math.max(MIN_SPELLING_LIFETIME_NANOS, REUSE_NANOS / count);
    return isDue ? new Spelling(1 + last.bits() % count, now) : last;
  }

  private static boolean isAsciiLetter(int c) {
    return c <= 'z' && Character.isLetter(c);
  }

  /**
   * Returns the host name in its current capitalization. Each bit of {@code Spelling.bits} says
   * whether to invert the case of one letter.
   */
  private String respell(String host) {
    int bits = spellings.compute(host, this::currentSpelling).bits();
    char[] name = host.toCharArray();
    for (int i = 0; i < name.length; i++) {
      char c = name[i];
      if (isAsciiLetter(c)) {
        if ((bits & 1) == 1) {
          name[i] = Character.isLowerCase(c) ? Character.toUpperCase(c) : Character.toLowerCase(c);
        }
        bits >>= 1;
      }
    }
    return new String(name);
  }

  /**
   * Returns a name's addresses in a hosts file. The file is read as ISO 8859-1, because its
   * comments may be in any encoding.
   */
  private static List<InetAddress> read(Path file, String host) throws IOException {
    List<InetAddress> found = new ArrayList<>();
    for (String line : Files.readAllLines(file, StandardCharsets.ISO_8859_1)) {
      String[] words = line.replaceFirst("#.*", "").strip().split("\\s+", -1);
      byte[] address = NetUtil.createByteArrayFromIpAddressString(words[0]);
      if (address != null && Stream.of(words).skip(1).anyMatch(host::equalsIgnoreCase)) {
        found.add(InetAddress.getByAddress(host, address));
      }
    }
    return found;
  }
}
