package io.raftlog.spring;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftlog.RaftLogs;
import io.raftlog.spring.actuate.RaftLogActuatorAutoConfiguration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Starts application contexts with the starter. The form of each setting selects its property
 * source: {@code NAME=value} is an environment variable, {@code -Dname=value} a system property,
 * {@code --name=value} a command-line argument, and {@code name=value} a line of the configuration
 * file. The last three forms omit the prefix "raftlog.".
 */
public final class Contexts {
  private Contexts() {}

  public static AnnotationConfigApplicationContext start(String... settings) {
    return start(context -> {}, settings);
  }

  public static AnnotationConfigApplicationContext start(
      Consumer<AnnotationConfigApplicationContext> beans, String... settings) {
    AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    context.setEnvironment(environment(settings));
    beans.accept(context);
    context.register(RaftLogAutoConfiguration.class);
    context.refresh();
    return context;
  }

  /** Starts a context with metrics on a node or client of a test cluster. */
  public static AnnotationConfigApplicationContext on(
      RaftLogs logs, Object bean, String... settings) {
    return start(
        context -> {
          context.getBeanFactory().registerSingleton("node", logs);
          context.getBeanFactory().registerSingleton("bean", bean);
          context.registerBean(SimpleMeterRegistry.class);
          context.register(RaftLogAutoConfiguration.class, RaftLogActuatorAutoConfiguration.class);
        },
        settings);
  }

  /** Returns the sum of the values of all meters with the given name. */
  public static double count(AnnotationConfigApplicationContext context, String name) {
    return context.getBean(SimpleMeterRegistry.class).get(name).meters().stream()
        .mapToDouble(meter -> meter.measure().iterator().next().getValue())
        .sum();
  }

  public static StandardEnvironment environment(String... settings) {
    Map<String, Object> arguments = new LinkedHashMap<>();
    Map<String, Object> system = new LinkedHashMap<>();
    Map<String, Object> variables = new LinkedHashMap<>();
    Map<String, Object> file = new LinkedHashMap<>();
    for (String setting : settings) {
      String[] parts = setting.split("=", 2);
      if (setting.startsWith("-")) {
        (setting.startsWith("--") ? arguments : system)
            .put("raftlog." + parts[0].substring(2), parts[1]);
      } else if (Character.isUpperCase(setting.charAt(0))) {
        variables.put(parts[0], parts[1]);
      } else {
        file.put("raftlog." + parts[0], parts[1]);
      }
    }
    StandardEnvironment environment = new StandardEnvironment();
    MutablePropertySources sources = environment.getPropertySources();
    sources.addFirst(new MapPropertySource("arguments", arguments));
    sources.addLast(new MapPropertySource("systemProperties", system));
    sources.addLast(new SystemEnvironmentPropertySource("systemEnvironment", variables));
    sources.addLast(new MapPropertySource("file", file));
    return environment;
  }
}
