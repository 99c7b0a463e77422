package io.raftlog;

import io.raftlog.internal.shared.TextInput;
import io.raftlog.internal.support.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * Validates and hashes the tokens of clients. Tokens are looked up by their digests, so the
 * duration of a lookup reveals nothing about them.
 */
final class Tokens {
  static final int MIN_CHARS = 16;

  /**
   * Matches the unresolved placeholders that shells, Kubernetes, Spring and template engines leave
   * behind.
   */
  private static final Pattern PLACEHOLDER =
      Pattern.compile(
          String.join(
              "|",
              ".*\\$\\{[\\w.-]+([:?].*)?}.*",
              ".*\\$\\([A-Z_0-9]{4,}\\).*",
              "[$#]\\{.*}|\\$\\(.*\\)|\\{\\{.*}}",
              "\\$\\{?([A-Z_][A-Z_0-9]*|[a-z_]+|(?i:env):\\w+)",
              "%\\w+%|<[\\w .-]+>|\\{[A-Za-z_.]+}|@[\\w.]+@|__[A-Z_]+__"));

  private Tokens() {}

  /** Validates a newly configured token, and returns its digest. */
  static String digestOfNew(String token) {
    String stripped = TextInput.stripToken(token);
    checkNoPlaceholder(stripped);
    if (stripped.length() < MIN_CHARS) {
      throw new IllegalArgumentException(
          "a token needs at least 16 characters; generate one with `openssl rand -hex 16`");
    }
    return digest(stripped);
  }

  static void checkNoPlaceholder(String token) {
    if (PLACEHOLDER.matcher(token).matches()) {
      throw new IllegalArgumentException(
          "the token is an unresolved placeholder; set its variable, or replace it with the secret. A rules file resolves only the form ${NAME}");
    }
  }

  static String digest(String token) {
    return HexFormat.of()
        .formatHex(Sha256.newDigest().digest(token.getBytes(StandardCharsets.UTF_8)));
  }
}
