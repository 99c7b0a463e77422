package io.raftlog.spring.internal.payloads;

import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.core.env.StandardEnvironment;

/** The checks that the application has explicitly enabled in Spring's Jackson properties. */
record Strictness(boolean rejectsExtraFields, boolean rejectsAbsentPrimitives) {
  static final Strictness ALL = new Strictness(true, true);

  static Strictness of(BeanFactory beans, String... prefixes) {
    Binder binder =
        Binder.get(beans.getBeanProvider(Environment.class).getIfUnique(StandardEnvironment::new));
    return new Strictness(
        isEnabled(binder, "fail-on-unknown-properties", prefixes),
        isEnabled(binder, "fail-on-null-for-primitives", prefixes));
  }

  private static boolean isEnabled(Binder binder, String feature, String... prefixes) {
    return Stream.of(prefixes)
        .anyMatch(
            prefix ->
                binder.bind(prefix + ".deserialization." + feature, Boolean.class).orElse(false));
  }
}
