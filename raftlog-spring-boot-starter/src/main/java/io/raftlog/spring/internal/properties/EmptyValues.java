package io.raftlog.spring.internal.properties;

import java.util.List;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * Decides whether an empty value, as from the placeholder <code>${NAME:}</code>, leaves a property
 * unset. Any other empty value reaches the binder unchanged.
 */
final class EmptyValues {
  /** Properties whose readers interpret an empty value themselves. */
  private static final List<ConfigurationPropertyName> ACCEPTED =
      names(
          "id",
          "data",
          "members",
          "logs",
          "servers",
          "client.id",
          "client.token",
          "client.token-file",
          "serve.address",
          "serve.rules-file",
          "serve.token",
          "serve.token-file");

  /** Properties that restrict access, and that are off by default. */
  private static final List<ConfigurationPropertyName> RESTRICTIONS =
      names("admin.read-only", "serve.scoped-request-ids");

  private EmptyValues() {}

  private static List<ConfigurationPropertyName> names(String... names) {
    return Stream.of(names).map(name -> ConfigurationPropertyName.of("raftlog." + name)).toList();
  }

  /**
   * Whether a known property is unset if it is empty. A value that is missing from a deployment
   * template must not turn TLS off, or cancel a configured restriction or retention. Tokens need no
   * such rule, because no endpoint starts without authentication.
   *
   * @param overridesValue whether a source with a lower precedence gives the property a value
   */
  static boolean meansUnset(ConfigurationPropertyName name, boolean overridesValue) {
    if (name.toString().endsWith("bundle")
        || ACCEPTED.stream().anyMatch(each -> each.equals(name) || each.isAncestorOf(name))) {
      return false;
    }
    return !overridesValue
        || !(RESTRICTIONS.contains(name)
            || name.toString().matches(".*\\.(retention|backup\\.keep).*"));
  }
}
