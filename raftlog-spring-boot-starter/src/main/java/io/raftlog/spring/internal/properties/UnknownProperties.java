package io.raftlog.spring.internal.properties;

import io.raftlog.spring.RaftLogProperties;
import io.raftlog.spring.internal.StartFailure;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.core.convert.ConversionException;

/**
 * Reports unknown properties by name and origin. Spring Boot's own reports include the value, which
 * may be a token under a misspelled name.
 */
public final class UnknownProperties {
  private UnknownProperties() {}

  /**
   * Runs a step that binds a list. A failure that an unknown property causes is replaced and not
   * wrapped, because Spring's exceptions hold the value.
   */
  public static <T> T withoutValues(Supplier<T> binding) {
    return withoutValues(List.of(), binding);
  }

  /** Like {@link #withoutValues(Supplier)}, for a step that binds records from these sources. */
  static <T> T withoutValues(Iterable<ConfigurationPropertySource> sources, Supplier<T> binding) {
    try {
      return binding.get();
    } catch (BindException e) {
      if (e.getCause() instanceof UnboundConfigurationPropertiesException unbound) {
        throw new StartFailure(
            unbound.getUnboundProperties().stream()
                .map(property -> "unknown property " + describe(property))
                .collect(Collectors.joining(System.lineSeparator())),
            "Correct the name of each unknown property, or remove the property.",
            null);
      }
      if (e.getCause() instanceof ConversionException
          && isGroup(e.getTarget().getType().toClass())) {
        throw new StartFailure(
            "%s is a group of properties, and cannot have a value of its own"
                .formatted(describe(e.getName(), sources)),
            "Set a property within the group. In YAML, put a space after each colon.",
            null);
      }
      throw e;
    }
  }

  /** Whether a type has only nested properties. A retention may also be a keyword. */
  private static boolean isGroup(Class<?> type) {
    return type == Map.class || (type.isRecord() && type != RaftLogProperties.Log.Retention.class);
  }

  private static String describe(
      ConfigurationPropertyName name, Iterable<ConfigurationPropertySource> sources) {
    for (ConfigurationPropertySource source : sources) {
      ConfigurationProperty property = source.getConfigurationProperty(name);
      if (property != null) {
        return describe(property);
      }
    }
    return name.toString();
  }

  private static String describe(ConfigurationProperty property) {
    return property.getName()
        + (property.getOrigin() == null ? "" : " (origin: %s)".formatted(property.getOrigin()));
  }
}
