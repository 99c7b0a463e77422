package io.raftlog;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What the clients of one principal may do. Everything else is refused. Immutable.
 *
 * <pre>{@code
 * ClientRights.of("billing")
 *     .allow(Action.READ, "orders")
 *     .allow(Action.SUBSCRIBE, "orders", "billing-*");
 * }</pre>
 *
 * <p>A pattern is an exact name, or a prefix followed by {@code *}. Principals whose patterns match
 * the same producer or subscription share it, and so do the members.
 */
public final class ClientRights {
  /** A quarter of the producers that a log remembers by default. */
  public static final int DEFAULT_MAX_PRODUCERS = 2_500;

  /** Half of the durable subscriptions that a log may have. */
  public static final int DEFAULT_MAX_SUBSCRIPTIONS = 500;

  /** What a rule allows. Any rule for a log also allows to see its status. */
  public enum Action {
    /** Reading all records, and listing the durable subscriptions. */
    READ,
    /** Appending under a producer's name, and committing results under a subscription's. */
    APPEND,
    /** Claiming, consuming, moving and removing a durable subscription. Needs {@link #READ} too. */
    SUBSCRIBE,
    /** Submitting commands. On a state machine's log, {@link #APPEND} needs this too. */
    SUBMIT,
    /** Asking a named query. */
    ASK,
    /** Deleting records with {@link RaftLog#trimBefore}. */
    TRIM;

    boolean hasNames() {
      return this == APPEND || this == SUBSCRIBE || this == ASK;
    }
  }

  private record Rule(Action action, String logs, String names) {}

  private final String principal;
  private final List<Rule> rules;
  private final int maxProducers;
  private final int maxSubscriptions;
  private final boolean hasScopedRequestIds;

  private ClientRights(
      String principal,
      List<Rule> rules,
      int maxProducers,
      int maxSubscriptions,
      boolean hasScopedRequestIds) {
    if (maxProducers < 0 || maxSubscriptions < 0) {
      throw new IllegalArgumentException(
          "a quota must not be negative, but maxProducers was %s and maxSubscriptions was %s"
              .formatted(maxProducers, maxSubscriptions));
    }
    this.principal = principal;
    this.rules = rules;
    this.maxProducers = maxProducers;
    this.maxSubscriptions = maxSubscriptions;
    this.hasScopedRequestIds = hasScopedRequestIds;
  }

  /**
   * Creates a principal that may do nothing.
   *
   * @param principal its name in messages; limits count for all clients with this name
   * @return its rights
   */
  public static ClientRights of(String principal) {
    if (principal.isBlank()) {
      throw new IllegalArgumentException("the name of a principal must not be blank");
    }
    return new ClientRights(
        principal, List.of(), DEFAULT_MAX_PRODUCERS, DEFAULT_MAX_SUBSCRIPTIONS, false);
  }

  /**
   * Allows every action under every name, for instances that are trusted like the members.
   *
   * @param logs the pattern of the logs
   * @return the wider rights
   */
  public ClientRights allowAll(String logs) {
    ClientRights wider = this;
    for (Action action : Action.values()) {
      wider = wider.allow(action, logs, "*");
    }
    return wider;
  }

  /**
   * Allows an action that has no names.
   *
   * @param action {@code READ}, {@code SUBMIT} or {@code TRIM}
   * @param logs the pattern of the logs
   * @return the wider rights
   * @throws IllegalArgumentException for another action, or a malformed pattern
   */
  public ClientRights allow(Action action, String logs) {
    if (action.hasNames()) {
      throw new IllegalArgumentException(
          "%s needs a pattern of names after the log, such as %s-* or *"
              .formatted(action, principal));
    }
    return allow(action, logs, "*");
  }

  /**
   * Allows an action under some names.
   *
   * @param action the action
   * @param logs the pattern of the logs
   * @param names the pattern of the producers, subscriptions or queries; {@code *} for an action
   *     without names
   * @return the wider rights
   * @throws IllegalArgumentException when a pattern is malformed
   */
  public ClientRights allow(Action action, String logs, String names) {
    if (!logs.matches("[A-Za-z0-9._-]+\\*?|\\*") || !isNamePattern(names)) {
      throw new IllegalArgumentException(
          "a pattern is one name, or a prefix followed by *, but the log pattern was \"%s\" and the name pattern was \"%s\""
              .formatted(logs, names));
    }
    if (!action.hasNames() && !names.equals("*")) {
      throw new IllegalArgumentException(
          "%s applies to a whole log and takes no names; remove the name pattern"
              .formatted(action));
    }
    List<Rule> more = new ArrayList<>(rules);
    more.add(new Rule(action, logs, names));
    return new ClientRights(
        principal, List.copyOf(more), maxProducers, maxSubscriptions, hasScopedRequestIds);
  }

  /**
   * Sets the quota of producers. All that a log remembers and the principal may use count.
   *
   * @param quota for each log; {@link #DEFAULT_MAX_PRODUCERS} by default
   * @return the changed rights
   */
  public ClientRights withMaxProducers(int quota) {
    return new ClientRights(principal, rules, quota, maxSubscriptions, hasScopedRequestIds);
  }

  /**
   * Sets the quota of durable subscriptions. All that the principal may use count, each slice as
   * one.
   *
   * @param quota for each log; {@link #DEFAULT_MAX_SUBSCRIPTIONS} by default
   * @return the changed rights
   */
  public ClientRights withMaxSubscriptions(int quota) {
    return new ClientRights(principal, rules, maxProducers, quota, hasScopedRequestIds);
  }

  /**
   * Sets whether the principal's {@linkplain Commands#submit(String, byte[]) request ids} are
   * separate from those of other principals. If two principals with scoped ids both submit {@code
   * order-17}, both commands are applied. An id from a member, or from a principal without this
   * option, still matches every caller.
   *
   * <p>The first scoped id in a log needs all members to be at feature level 9, and the members
   * cannot be downgraded afterwards. The scope is the principal's name, so a retry is not
   * deduplicated across a renaming.
   *
   * @param scoped true to separate the ids; false by default
   * @return a copy with this setting
   * @throws IllegalArgumentException if the ids are scoped and the principal's name exceeds 255
   *     bytes of UTF-8
   */
  public ClientRights withScopedRequestIds(boolean scoped) {
    if (scoped
        && (principal.getBytes(StandardCharsets.UTF_8).length > 255
            || !StandardCharsets.UTF_8.newEncoder().canEncode(principal))) {
      throw new IllegalArgumentException(
          "scoped request ids need a principal name that is valid Unicode of at most 255 bytes of UTF-8, but it was \"%s\""
              .formatted(principal));
    }
    return new ClientRights(principal, rules, maxProducers, maxSubscriptions, scoped);
  }

  /**
   * Returns whether the principal's request ids are separate from those of other principals.
   *
   * @return true if the ids are {@linkplain #withScopedRequestIds scoped}
   */
  public boolean hasScopedRequestIds() {
    return hasScopedRequestIds;
  }

  /**
   * The principal.
   *
   * @return its name
   */
  public String principal() {
    return principal;
  }

  /**
   * The quota of producers.
   *
   * @return see {@link #withMaxProducers}
   */
  public int maxProducers() {
    return maxProducers;
  }

  /**
   * The quota of durable subscriptions.
   *
   * @return see {@link #withMaxSubscriptions}
   */
  public int maxSubscriptions() {
    return maxSubscriptions;
  }

  /**
   * Whether a rule allows an action under some name.
   *
   * @param action the action
   * @param logId the log
   * @return whether there is such a rule
   */
  public boolean allows(Action action, String logId) {
    return rules.stream().anyMatch(rule -> rule.action() == action && matches(rule.logs(), logId));
  }

  /**
   * Whether a rule allows an action under a name.
   *
   * @param action the action
   * @param logId the log
   * @param name the producer, subscription or query
   * @return whether there is such a rule
   */
  public boolean allows(Action action, String logId, String name) {
    for (Rule rule : rules) {
      if (rule.action() == action && matches(rule.logs(), logId) && matches(rule.names(), name)) {
        return true;
      }
    }
    return false;
  }

  static boolean isNamePattern(String text) {
    return text.matches("[^*]+\\*?|\\*");
  }

  private static boolean matches(String pattern, String name) {
    return pattern.endsWith("*")
        ? name.regionMatches(0, pattern, 0, pattern.length() - 1)
        : name.equals(pattern);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ClientRights that
        && principal.equals(that.principal)
        && rules.equals(that.rules)
        && maxProducers == that.maxProducers
        && maxSubscriptions == that.maxSubscriptions
        && hasScopedRequestIds == that.hasScopedRequestIds;
  }

  @Override
  public int hashCode() {
    return Objects.hash(principal, rules);
  }

  @Override
  public String toString() {
    return "ClientRights[" + principal + ", " + rules + "]";
  }
}
