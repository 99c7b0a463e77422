package io.raftlog.spring.internal.payloads;

import static com.fasterxml.jackson.databind.DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES;
import static org.junit.jupiter.api.Named.named;
import static tools.jackson.databind.DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftlog.spring.Contexts;
import io.raftlog.spring.PayloadConverter;
import java.util.List;
import org.junit.jupiter.api.Named;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import tools.jackson.databind.json.JsonMapper;

/** Creates the starter's converter for a mapper of either Jackson version. */
final class Converters {
  /** The name of {@link #all}, for {@code MethodSource}. */
  static final String ALL = "io.raftlog.spring.internal.payloads.Converters#all";

  private Converters() {}

  /** Each version with its own defaults, and without the checks that Spring Boot 3 leaves out. */
  static List<Named<PayloadConverter>> all() {
    return List.of(
        named("Jackson 2", of(new ObjectMapper())),
        named("lenient Jackson 2", of(new ObjectMapper().disable(FAIL_ON_UNKNOWN_PROPERTIES))),
        named("Jackson 3", of(new JsonMapper())),
        named(
            "lenient Jackson 3",
            of(JsonMapper.builder().disable(FAIL_ON_NULL_FOR_PRIMITIVES).build())));
  }

  static PayloadConverter of(Object mapper, String... variables) {
    var beans = new DefaultListableBeanFactory();
    beans.registerSingleton("mapper", mapper);
    beans.registerSingleton("environment", Contexts.environment(variables));
    return JsonConverters.find(beans);
  }
}
