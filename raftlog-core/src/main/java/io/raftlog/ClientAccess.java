package io.raftlog;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Authenticates clients by their tokens and supplies their permissions. Pass it to {@link
 * RaftLogNode#serveClients}. Use {@link #ofToken} or {@link #ofFile}, or implement it to consult
 * your own identity service.
 */
@FunctionalInterface
public interface ClientAccess {
  /**
   * Looks up a token. The member calls this method for each new connection and again every 10
   * seconds, and closes a connection whose permissions have changed. Up to four threads call it
   * concurrently, and it may block. Connections that are waiting with the same token share one
   * call. If it throws, a new client tries another member, and a connected client keeps its
   * permissions.
   *
   * @param token the token that the client sent
   * @return the permissions of the token's principal; empty to reject the client
   */
  Optional<ClientRights> authenticate(String token);

  /**
   * Lists the permissions of all principals. The member uses the list to decide which principal a
   * producer id belongs to when patterns overlap, and assigns the id to the most specific pattern.
   * A principal with a broad pattern such as {@code *} therefore cannot evict the ids of a
   * principal with a longer matching prefix. {@link #ofFile} lists the principals of its file.
   * Override this method if the patterns of your own principals overlap. It is called often, on a
   * network thread, and must not block or throw.
   *
   * @return the principals; empty by default
   */
  default List<ClientRights> principals() {
    return List.of();
  }

  /**
   * Accepts a single token, which all clients share.
   *
   * @param token at least 16 characters; white space around it is ignored
   * @param rights the permissions of clients with this token
   * @return an access control for that token
   * @throws IllegalArgumentException if the token is too short, or is an unresolved placeholder
   *     such as <code>${TOKEN}</code>
   */
  static ClientAccess ofToken(String token, ClientRights rights) {
    Map<String, ClientRights> byDigest = Map.of(Tokens.digestOfNew(token), rights);
    return given -> Optional.ofNullable(byDigest.get(Tokens.digest(given)));
  }

  /**
   * Reads an access control list (ACL) from a text file, and reloads it whenever the file changes.
   * If a changed file is invalid, an error is logged and the previous rules remain in effect.
   *
   * <pre>{@code
   * # A principal may have several tokens.
   * principal billing
   *   token ${BILLING_TOKEN}
   *   allow read orders
   *   allow append,subscribe orders billing-*
   *   max-subscriptions 100
   * principal shop
   *   token ${SHOP_TOKEN}
   *   allow read,submit *
   *   allow append,subscribe * shop-*
   * }</pre>
   *
   * <ul>
   *   <li>The file must be UTF-8, and may have any line endings. A {@code #} at the start of a line
   *       or after a space begins a comment.
   *   <li><code>${NAME}</code> is replaced with that environment variable. The file is rejected if
   *       the variable is unset or empty.
   *   <li>The file is rejected if a token is another placeholder, such as {@code $NAME} or <code>
   *       ${NAME:default}</code>, so that the placeholder's text cannot be used as a token.
   *   <li>Commas separate several actions, logs or names. A rule for {@code billing,mails} also
   *       matches a group with that literal name. Spaces do not separate names, and cause a
   *       warning.
   *   <li>Quotes are removed from a value. Quote a name that contains a comma or a space. A token
   *       or name is also accepted with its quotes.
   * </ul>
   *
   * @param file the rules file; {@link ClientRights} describes its actions, patterns and quotas
   * @return an access control that follows the file
   * @throws IllegalArgumentException if the file cannot be read, is invalid, or has an unresolved
   *     placeholder
   */
  static ClientAccess ofFile(Path file) {
    return new AccessFile(file, System.getenv());
  }
}
