package io.raftlog.spring.internal.properties;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;

/**
 * Rejects the keys of a map that Spring's binder confuses. Outside brackets, the binder ignores
 * case, hyphens and underscores, so it would give the log {@code shop-11-2} the options of {@code
 * shop-1-12}. It can also take {@code a-b} and {@code [a-b]} for different names, and then binds
 * only one of them.
 */
final class SimilarKeys {
  private SimilarKeys() {}

  /** Checks the keys of a map that is bound from all the given sources together. */
  static void check(ConfigurationPropertyName map, List<ConfigurationPropertySource> sources) {
    // Use a list, because a set of names would merge them as the binder does.
    List<ConfigurationPropertyName> seen = new ArrayList<>();
    for (ConfigurationPropertyName entry : entries(map, sources).toList()) {
      for (ConfigurationPropertyName other : seen) {
        checkPair(map, other, entry);
      }
      if (!seen.contains(entry)) {
        seen.add(entry);
      }
    }
  }

  private static Stream<ConfigurationPropertyName> entries(
      ConfigurationPropertyName map, List<ConfigurationPropertySource> sources) {
    return sources.stream()
        .filter(IterableConfigurationPropertySource.class::isInstance)
        .map(IterableConfigurationPropertySource.class::cast)
        .flatMap(IterableConfigurationPropertySource::stream)
        .filter(map::isAncestorOf)
        // A member's id may contain dots, while a log's id is followed by the name of an option.
        .map(
            name ->
                map.equals(PropertySources.MEMBERS)
                    ? name
                    : name.chop(map.getNumberOfElements() + 1));
  }

  private static void checkPair(
      ConfigurationPropertyName map,
      ConfigurationPropertyName first,
      ConfigurationPropertyName second) {
    String firstKey = keyOf(map, first);
    String secondKey = keyOf(map, second);
    boolean isSameKey = firstKey.equals(secondKey);
    if (first.equals(second) && !isSameKey) {
      throw new IllegalArgumentException(
          "Spring cannot tell \"%2$s\" from \"%3$s\" in %1$s; put each name in brackets, as in %1$s[%2$s] and %1$s[%3$s], or as the key \"[%2$s]\" in YAML"
              .formatted(map, firstKey, secondKey));
    }
    if (!first.equals(second) && isSameKey) {
      throw new IllegalArgumentException(
          "%1$s has \"%2$s\" both with and without brackets, and Spring would ignore one form; always write %1$s[%2$s], or the key \"[%2$s]\" in YAML"
              .formatted(map, firstKey));
    }
  }

  private static String keyOf(ConfigurationPropertyName map, ConfigurationPropertyName entry) {
    return VariableNames.join(entry, map.getNumberOfElements(), ".");
  }
}
