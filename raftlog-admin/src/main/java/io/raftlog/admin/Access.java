package io.raftlog.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.NodeId;
import java.security.MessageDigest;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Decides what the token of a request permits. Thread-safe. */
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

  private final Supplier<String> token;
  private final @Nullable Supplier<String> readOnlyToken;
  private final boolean isEndpointReadOnly;

  Access(
      Supplier<String> token,
      @Nullable Supplier<String> readOnlyToken,
      boolean isEndpointReadOnly) {
    if (readOnlyToken != null && token.get().equals(readOnlyToken.get())) {
      throw new IllegalArgumentException("the read-only token must differ from the admin token");
    }
    this.token = token;
    this.readOnlyToken = readOnlyToken;
    this.isEndpointReadOnly = isEndpointReadOnly;
  }

  /** Identifies the token of a request. Blocks if a token's file is due to be read again. */
  Principal principalOf(@Nullable String authorizationHeader) {
    Matcher bearer = BEARER.matcher(Objects.requireNonNullElse(authorizationHeader, ""));
    if (!bearer.matches()) {
      return Principal.UNKNOWN;
    }
    // Check the read-only token first, so that it gains no permission if a replaced file makes both
    // tokens equal.
    if (readOnlyToken != null && matches(bearer.group(1), readOnlyToken.get())) {
      return Principal.READ_ONLY;
    }
    return matches(bearer.group(1), token.get()) ? Principal.ADMIN : Principal.UNKNOWN;
  }

  boolean mayChange(Principal principal) {
    return principal == Principal.ADMIN && !isEndpointReadOnly;
  }

  private static boolean matches(String presented, String secret) {
    // The presented token is the first argument, because the time that isEqual takes depends only
    // on that argument's length. The timing therefore reveals nothing about the real token.
    return MessageDigest.isEqual(presented.getBytes(UTF_8), secret.getBytes(UTF_8));
  }

  /** Explains why an authenticated request cannot change anything. */
  String whyReadOnly(NodeId node) {
    return isEndpointReadOnly
        ? "the admin endpoint of node %s is read-only".formatted(node)
        : "this token is read-only; use the admin token to make changes";
  }
}
