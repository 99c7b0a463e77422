package io.raftlog.spring.internal.listeners;

import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.annotation.AnnotatedMethod;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;

/**
 * Warns of annotations that work on a Spring Kafka listener, but have no effect here. Compares
 * class names, because the starter does not depend on the annotations' libraries.
 */
public final class IgnoredAnnotations {
  private static final Logger LOG = LoggerFactory.getLogger(IgnoredAnnotations.class);

  private static final String MESSAGING = "org.springframework.messaging.handler.annotation.";
  private static final String VALID = "jakarta.validation.Valid";
  private static final String VALIDATED = "org.springframework.validation.annotation.Validated";
  private static final Map<String, String> REMEDIES =
      Map.of(
          VALID,
          "@Valid (put @Validated on the class, and add spring-boot-starter-validation)",
          VALIDATED,
          "@Validated on a parameter (put it on the class, and @Valid on the parameter)",
          MESSAGING + "Header",
          "@Header (use @RaftLogHeader or @RaftLogKey)",
          MESSAGING + "Headers",
          "@Headers (read the headers from a LogRecord parameter)",
          MESSAGING + "SendTo",
          "@SendTo (append the result with RaftLogTemplate)");

  private IgnoredAnnotations() {}

  /** Logs one warning that names all ignored annotations of a listener, if it has any. */
  public static void maybeWarn(ListenerMethod listener) {
    Class<?> type = AopProxyUtils.ultimateTargetClass(listener.bean());
    Method method = AopUtils.getMostSpecificMethod(listener.method(), type);
    Set<String> found = new HashSet<>();
    onParameters(method).forEach(annotation -> found.add(annotation.annotationType().getName()));
    if (isPresent(MESSAGING + "SendTo", method) || isPresent(MESSAGING + "SendTo", type)) {
      found.add(MESSAGING + "SendTo");
    }
    if (isPresent(VALIDATED, type)) {
      // Spring's method validation checks the parameters.
      found.remove(VALID);
    }
    List<String> ignored =
        REMEDIES.entrySet().stream()
            .filter(remedy -> found.contains(remedy.getKey()))
            .map(Map.Entry::getValue)
            .sorted()
            .toList();
    if (!ignored.isEmpty()) {
      LOG.warn(
          "log={} listener={} has annotations that raftlog ignores: {}",
          listener.log(),
          listener.name(),
          String.join(", ", ignored));
    }
  }

  /** Includes inherited annotations, and annotations on the element type of a batch. */
  private static Stream<Annotation> onParameters(Method method) {
    return Stream.concat(
        Stream.of(new AnnotatedMethod(method).getMethodParameters())
            .flatMap(parameter -> Stream.of(parameter.getParameterAnnotations())),
        Stream.of(method.getAnnotatedParameterTypes())
            .filter(AnnotatedParameterizedType.class::isInstance)
            .map(AnnotatedParameterizedType.class::cast)
            .flatMap(list -> Stream.of(list.getAnnotatedActualTypeArguments()))
            .flatMap(element -> Stream.of(element.getAnnotations())));
  }

  private static boolean isPresent(String annotation, AnnotatedElement element) {
    return MergedAnnotations.from(element, SearchStrategy.TYPE_HIERARCHY).isPresent(annotation);
  }
}
