package io.raftlog.starters;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.Assert;

/**
 * Starts the {@link Shop} without raftlog, with raftlog disabled, and with raftlog. All other beans
 * must be defined by the same classes, and the auto-configurations must keep their order. The last
 * start also runs the shop's checks.
 */
public final class BeanComparison {
  private static final String STARTER = "io.raftlog.spring.";

  private BeanComparison() {}

  public static void main(String[] arguments) throws Exception {
    String configurations =
        ImportCandidates.load(AutoConfiguration.class, Shop.class.getClassLoader())
            .getCandidates()
            .stream()
            .filter(name -> name.startsWith(STARTER))
            .collect(Collectors.joining(","));
    List<String> expected;
    try (var without =
        SpringApplication.run(Shop.class, "--spring.autoconfigure.exclude=" + configurations)) {
      expected = otherBeans(without);
    }
    try (var disabled = SpringApplication.run(Shop.class, "--raftlog.enabled=false")) {
      compare(expected, otherBeans(disabled));
    }
    try (var enabled = SpringApplication.run(Shop.class)) {
      compare(expected, otherBeans(enabled));
      Shop.checkAndClose(enabled);
    }
  }

  /** Describes the beans that are not raftlog's, in the order of their definitions. */
  private static List<String> otherBeans(ConfigurableApplicationContext context) {
    List<String> beans = new ArrayList<>();
    for (String name : context.getBeanDefinitionNames()) {
      BeanDefinition definition = context.getBeanFactory().getBeanDefinition(name);
      String origin =
          definition.getFactoryBeanName() == null
              ? definition.getBeanClassName()
              : definition.getFactoryBeanName();
      String bean = name + " from " + origin;
      // The starter replaces one bean on purpose, so that the probes include the node.
      if (!bean.contains(STARTER) && !name.equals("applicationAvailability")) {
        beans.add(bean);
      }
    }
    return beans;
  }

  private static void compare(List<String> expected, List<String> actual) {
    List<String> removed = expected.stream().filter(bean -> !actual.contains(bean)).toList();
    List<String> added = actual.stream().filter(bean -> !expected.contains(bean)).toList();
    Assert.state(
        removed.isEmpty() && added.isEmpty(),
        "raftlog removed the beans %s, and added %s".formatted(removed, added));
    Assert.state(
        autoConfigurations(expected).equals(autoConfigurations(actual)),
        "raftlog changed the order %s to %s"
            .formatted(autoConfigurations(expected), autoConfigurations(actual)));
  }

  private static List<String> autoConfigurations(List<String> beans) {
    return beans.stream()
        .map(bean -> bean.substring(0, bean.indexOf(' ')))
        .filter(name -> name.endsWith("AutoConfiguration"))
        .toList();
  }
}
