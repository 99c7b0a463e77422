package io.raftlog.internal.shared;

import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A call that the {@link AuditLog} records. Operators parse the fields, which are listed in
 * docs/operate/security.md#the-audit-log, so their names must not change.
 *
 * @param offset the target of a seek or skip
 * @param before the bound of a call that affects all earlier records, as a trim does
 * @param query the parameters that an admin request has used, URL-encoded
 */
public record AuditEvent(
    Caller caller,
    String action,
    @Nullable String log,
    @Nullable String group,
    @Nullable Long offset,
    @Nullable Long before,
    @Nullable String query) {
  private static final Pattern PLAIN = Pattern.compile("[\\w.:/@\\[\\]-]+");

  /** How a call has ended. */
  public enum Outcome {
    /** The call continues, and a later line reports its end. */
    STARTED,
    DONE,
    FAILED,
    /** The change may have taken effect, or may still take effect. */
    UNKNOWN,
    DENIED
  }

  /**
   * Who has made a call.
   *
   * @param via {@code client} or {@code admin}
   * @param client the id that a client has chosen for itself; null for an admin request
   */
  public record Caller(String via, String principal, String address, @Nullable String client) {}

  /** Creates an event without details. */
  public AuditEvent(Caller caller, String action, @Nullable String log) {
    this(caller, action, log, null, null, null, null);
  }

  public AuditEvent withGroup(String name) {
    return new AuditEvent(caller, action, log, name, offset, before, query);
  }

  public AuditEvent withOffset(long target) {
    return new AuditEvent(caller, action, log, group, target, before, query);
  }

  public AuditEvent withBefore(@Nullable Long bound) {
    return new AuditEvent(caller, action, log, group, offset, bound, query);
  }

  public AuditEvent withQuery(@Nullable String parameters) {
    return new AuditEvent(caller, action, log, group, offset, before, parameters);
  }

  /** Whether this call has affected more records than another call of its series. */
  boolean reachesBeyond(AuditEvent other) {
    return before != null && other.before != null && before > other.before;
  }

  /**
   * Returns the line's fields. Text that the caller has chosen follows the fields that it cannot.
   */
  String fields(Outcome outcome, long count, @Nullable String reason) {
    return field("via", caller.via())
        + field("principal", caller.principal())
        + field("address", caller.address().replaceFirst("^/", ""))
        + field("action", action)
        + field("outcome", outcome.name().toLowerCase(Locale.ROOT))
        + field("count", count > 1 ? count : null)
        + field("client", caller.client())
        + field("log", log)
        + field("group", group)
        + field("offset", offset)
        + field("before", before)
        + field("query", query)
        + field("reason", reason);
  }

  /** Writes any but a plain value as a JSON string, so that it can end neither field nor line. */
  private static String field(String name, @Nullable Object value) {
    if (value == null) {
      return "";
    }
    String text = value.toString();
    if (!PLAIN.matcher(text).matches()) {
      text = '"' + Printable.of(text.replace("\\", "\\\\").replace("\"", "\\\"")) + '"';
    }
    return " " + name + "=" + text;
  }
}
