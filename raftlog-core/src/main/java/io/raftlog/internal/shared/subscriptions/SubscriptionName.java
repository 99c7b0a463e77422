package io.raftlog.internal.shared.subscriptions;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Matcher;
import org.jspecify.annotations.Nullable;

/**
 * The parsed name of a durable subscription. No other class tests such a name. Each accessor of a
 * part requires a kind whose names have that part. Immutable.
 */
public final class SubscriptionName {
  private static final SubscriptionName GROUP = new SubscriptionName(SubscriptionKind.GROUP, null);
  private static final SubscriptionName UNKNOWN =
      new SubscriptionName(SubscriptionKind.UNKNOWN, null);

  private static final List<SubscriptionKind> VISIBLE = reservedKinds(false);
  private static final List<SubscriptionKind> INTERNAL = reservedKinds(true);

  private final SubscriptionKind kind;

  /** Is only read after its match. */
  private final @Nullable Matcher parts;

  private SubscriptionName(SubscriptionKind kind, @Nullable Matcher parts) {
    this.kind = kind;
    this.parts = parts;
  }

  private static List<SubscriptionKind> reservedKinds(boolean isInternal) {
    return Arrays.stream(SubscriptionKind.values())
        .filter(kind -> kind.isInternal() == isInternal && !kind.prefix().isEmpty())
        .toList();
  }

  /**
   * {@return the parsed form of a name that the API shows}
   *
   * @param name the name of a subscription or consumer group
   */
  public static SubscriptionName parse(String name) {
    return parse(name, VISIBLE, GROUP);
  }

  private static SubscriptionName parse(
      String name, List<SubscriptionKind> kinds, SubscriptionName otherwise) {
    for (SubscriptionKind kind : kinds) {
      if (name.startsWith(kind.prefix())) {
        Matcher parts = kind.rest.matcher(name.substring(kind.prefix().length()));
        if (parts.matches()) {
          return new SubscriptionName(kind, parts);
        }
      }
    }
    return otherwise;
  }

  /**
   * {@return the parsed form of an internal name}
   *
   * @param name the name, without the byte that marks it as internal
   */
  public static SubscriptionName parseInternal(String name) {
    return parse(name, INTERNAL, UNKNOWN);
  }

  /** {@return what the subscription is for} */
  public SubscriptionKind kind() {
    return kind;
  }

  /** {@return the log from which the dead letters come} */
  public String sourceLog() {
    return part("log");
  }

  /** {@return the group in which the dead letters have failed} */
  public String sourceGroup() {
    return part("group");
  }

  /** {@return the offset of the one dead letter that is reserved or replayed} */
  public long offset() {
    return Long.parseLong(part("offset"));
  }

  /** {@return the id of the earlier formation whose end is stored} */
  public UUID formation() {
    return UUID.fromString(part("formation"));
  }

  /** {@return the text that identifies the group of a mark} */
  public String groupKey() {
    return part("key");
  }

  /** {@return the slice count that the group of an earlier slice had} */
  public int sliceCount() {
    return Integer.parseInt(part("count"));
  }

  /** {@return the index of an earlier slice} */
  public int sliceIndex() {
    return Integer.parseInt(part("index"));
  }

  private String part(String name) {
    return Objects.requireNonNull(parts).group(name);
  }
}
