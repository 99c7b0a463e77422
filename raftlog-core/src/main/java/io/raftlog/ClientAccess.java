package io.raftlog;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** Decides who a client is, and what it may do; see {@link RaftLogNode#serveClients}. */
@FunctionalInterface
public interface ClientAccess {
  /**
   * Looks up a token. Called for each new connection, and again every 10 seconds; a connection
   * whose rights have changed is closed. Up to four threads call at once, and may block. If it
   * throws, a new client tries another member, and a connected one keeps its rights.
   *
   * @param token as the client has sent it
   * @return the rights of its principal; empty to refuse the client
   */
  Optional<ClientRights> authenticate(String token);

  /**
   * Admits the holders of one token.
   *
   * @param token at least 16 characters; white space around it is ignored
   * @param rights what they may do
   * @return the access
   * @throws IllegalArgumentException when the token is too short
   */
  static ClientAccess ofToken(String token, ClientRights rights) {
    Map<String, ClientRights> byDigest = Map.of(Tokens.digestOfNew(token), rights);
    return given -> Optional.ofNullable(byDigest.get(Tokens.digest(given)));
  }

  /**
   * Reads principals from a file in UTF-8, now and whenever it changes. A change with a mistake is
   * logged, and the rules before it stay.
   *
   * <pre>{@code
   * # A principal may have several tokens.
   * principal billing
   *   token 9f2c41d07be84a6e
   *   allow read orders
   *   allow append,subscribe orders billing-*
   *   max-subscriptions 100
   * principal shop
   *   token 51aa07c3d9e2486b
   *   allow all *
   * }</pre>
   *
   * @param file see {@link ClientRights} for the actions, the patterns and {@code max-producers}
   * @return the access
   * @throws IllegalArgumentException when the file cannot be read, or has a mistake
   */
  static ClientAccess ofFile(Path file) {
    return new AccessFile(file, System.getenv());
  }
}
