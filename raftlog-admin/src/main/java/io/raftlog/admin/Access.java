package io.raftlog.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.NodeId;
import java.security.MessageDigest;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Decides what the token of a request permits. Immutable. */
final class Access {
  /** The token that a request has presented. */
  enum Principal {
    UNKNOWN("unknown"),
    READ_ONLY("read-only-token"),
    ADMIN("admin-token");

    final String auditName;

    Principal(String auditName) {
      this.auditName = auditName;
    }
  }

  /** The authentication scheme is case-insensitive; see RFC 9110, section 11.1. */
  private static final Pattern BEARER = Pattern.compile("(?i)bearer +(\\S+)");

  private final String token;
  private final @Nullable String readOnlyToken;
  private final boolean isEndpointReadOnly;

  Access(String token, @Nullable String readOnlyToken, boolean isEndpointReadOnly) {
    if (token.equals(readOnlyToken)) {
      throw new IllegalArgumentException("the read-only token must differ from the admin token");
    }
    this.token = token;
    this.readOnlyToken = readOnlyToken;
    this.isEndpointReadOnly = isEndpointReadOnly;
  }

  Principal principalOf(@Nullable String authorizationHeader) {
    Matcher bearer = BEARER.matcher(Objects.requireNonNullElse(authorizationHeader, ""));
    if (!bearer.matches()) {
      return Principal.UNKNOWN;
    }
    if (matches(bearer.group(1), token)) {
      return Principal.ADMIN;
    }
    return matches(bearer.group(1), readOnlyToken) ? Principal.READ_ONLY : Principal.UNKNOWN;
  }

  boolean mayChange(Principal principal) {
    return principal == Principal.ADMIN && !isEndpointReadOnly;
  }

  private static boolean matches(String presented, @Nullable String secret) {
    // The presented token is the first argument, because the time that isEqual takes depends only
    // on that argument's length. The timing therefore reveals nothing about the real token.
    return secret != null
        && MessageDigest.isEqual(presented.getBytes(UTF_8), secret.getBytes(UTF_8));
  }

  /** Explains why an authenticated request cannot change anything. */
  String whyReadOnly(NodeId node) {
    return isEndpointReadOnly
        ? "the admin endpoint of node %s is read-only".formatted(node)
        : "this token is read-only; use the admin token to make changes";
  }
}
