package io.raftlog.examples.broker;

import static io.raftlog.examples.broker.Refusal.Code.INVALID_ARGUMENT;
import static io.raftlog.examples.broker.Refusal.Code.PERMISSION_DENIED;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The URLs to which the operator allows the broker to push messages. URLs are compared as text,
 * without a DNS lookup. Immutable.
 */
public final class AllowList {
  private static final int MAX_URL_LENGTH = 1_000;
  private static final int MAX_PORT = 65_535;

  /**
   * The characters allowed in a path. Servers differ in how they decode other characters, so a URL
   * that contains them could escape the allowed path.
   */
  private static final Pattern PLAIN_PATH = Pattern.compile("[A-Za-z0-9/._~-]*");

  private final List<String> prefixes = new ArrayList<>();

  /** Allows each of these URLs, and the paths below it. */
  public AllowList(List<String> urls) {
    for (String url : urls) {
      URI allowed = parse(url);
      if (allowed.getRawQuery() != null) {
        throw new Refusal(INVALID_ARGUMENT, "an allowed address must have no query");
      }
      prefixes.add(canonical(allowed));
    }
  }

  /** Returns the parsed URL. Throws {@link Refusal} if the URL is malformed or not allowed. */
  URI check(String url) {
    if (prefixes.isEmpty()) {
      throw new Refusal(PERMISSION_DENIED, "push is off: BROKER_PUSH_ALLOW is empty");
    }
    URI address = parse(url);
    if (prefixes.stream().noneMatch(canonical(address)::startsWith)) {
      throw new Refusal(PERMISSION_DENIED, "BROKER_PUSH_ALLOW does not allow this address");
    }
    return address;
  }

  private static URI parse(String url) {
    Limits.range("the length of a push address", url.length(), 1, MAX_URL_LENGTH);
    URI uri;
    try {
      uri = new URI(url);
    } catch (URISyntaxException e) {
      throw new Refusal(INVALID_ARGUMENT, "a push address is no URL: " + e.getReason());
    }
    boolean isHttp = "http".equals(uri.getScheme()) || "https".equals(uri.getScheme());
    if (!isHttp
        || uri.getHost() == null
        || uri.getPort() > MAX_PORT
        || uri.getRawUserInfo() != null
        || uri.getRawFragment() != null) {
      throw new Refusal(
          INVALID_ARGUMENT, "a push address must be http[s]://host[:port][/path][?query]");
    }
    if (!PLAIN_PATH.matcher(uri.getRawPath()).matches() || uri.getRawPath().contains("..")) {
      throw new Refusal(
          INVALID_ARGUMENT,
          "a push path may have letters, digits and /._~- but no two dots in a row");
    }
    return uri;
  }

  /**
   * Normalizes a URL for comparison. The result ends with a slash, so that a prefix matches only
   * whole path segments.
   */
  private static String canonical(URI uri) {
    int defaultPort = uri.getScheme().equals("https") ? 443 : 80;
    int port = uri.getPort() < 0 ? defaultPort : uri.getPort();
    String path = uri.getRawPath().endsWith("/") ? uri.getRawPath() : uri.getRawPath() + "/";
    return uri.getScheme() + "://" + uri.getHost().toLowerCase(Locale.ROOT) + ":" + port + path;
  }
}
