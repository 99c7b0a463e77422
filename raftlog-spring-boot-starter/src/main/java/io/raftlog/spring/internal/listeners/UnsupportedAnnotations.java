package io.raftlog.spring.internal.listeners;

import io.raftlog.spring.RaftLogHeader;
import io.raftlog.spring.RaftLogKey;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.MethodParameter;
import org.springframework.core.annotation.AnnotatedMethod;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.Assert;

/**
 * Rejects annotations that work on a Spring Kafka listener, but would have no effect or a wrong one
 * here. Compares class names, because the starter does not depend on the annotations' libraries.
 */
public final class UnsupportedAnnotations {
  private static final String MESSAGING = "org.springframework.messaging.handler.annotation.";
  private static final String VALID = "jakarta.validation.Valid";
  private static final String VALIDATED = "org.springframework.validation.annotation.Validated";
  private static final Map<String, String> REMEDIES =
      Map.of(
          VALID,
          "@Valid (put @Validated on the class, add spring-boot-starter-validation, and do not make the method final)",
          VALIDATED,
          "@Validated on a parameter (put it on the class, and @Valid on the parameter)",
          MESSAGING + "Header",
          "@Header (use @RaftLogHeader or @RaftLogKey)",
          MESSAGING + "Headers",
          "@Headers (read the headers from a LogRecord parameter)",
          MESSAGING + "SendTo",
          "@SendTo (append the result with RaftLogTemplate)");

  private UnsupportedAnnotations() {}

  /** Throws {@link IllegalArgumentException} if a listener has an unsupported annotation. */
  public static void check(ListenerMethod listener) {
    Class<?> type = AopProxyUtils.ultimateTargetClass(listener.bean());
    Method method = AopUtils.getMostSpecificMethod(listener.method(), type);
    Assert.isTrue(
        !listener.annotation().transactional() || !(isRetried(method) || isRetried(type)),
        "it is transactional, so the attempts of its @Retryable or @Retry would share one transaction, and commit the changes of failed attempts too; remove that annotation, because the listener itself retries in a new transaction");
    List<String> ignored = ignoredOn(method, listener.bean());
    Assert.isTrue(
        ignored.isEmpty(), "these annotations would have no effect: " + String.join(", ", ignored));
  }

  /** Compares simple names, which covers Spring Retry, Spring Framework 7 and Resilience4j. */
  private static boolean isRetried(AnnotatedElement element) {
    return MergedAnnotations.from(element, SearchStrategy.TYPE_HIERARCHY).stream()
        .map(found -> found.getType().getSimpleName())
        .anyMatch(name -> name.equals("Retryable") || name.equals("Retry"));
  }

  /** Returns each annotation that would be ignored, with its remedy. */
  private static List<String> ignoredOn(Method method, Object bean) {
    Set<String> found = new HashSet<>();
    onParameters(method).forEach(annotation -> found.add(annotation.annotationType().getName()));
    // On the class, @SendTo can belong to Kafka's listeners.
    if (isPresent(MESSAGING + "SendTo", method)) {
      found.add(MESSAGING + "SendTo");
    }
    if (isValidated(method, bean)) {
      found.remove(VALID);
    }
    return REMEDIES.entrySet().stream()
        .filter(remedy -> found.contains(remedy.getKey()))
        .map(Map.Entry::getValue)
        .sorted()
        .toList();
  }

  /**
   * Whether a proxy around the bean validates the method's arguments. {@code @Validated} on the
   * class is not enough, because Spring Boot ignores it if no validator is on the class path.
   */
  private static boolean isValidated(Method method, Object bean) {
    if (!AopUtils.isAopProxy(bean)
        || (AopUtils.isCglibProxy(bean) && Modifier.isFinal(method.getModifiers()))) {
      return false;
    }
    if (bean instanceof Advised proxy
        && Stream.of(proxy.getAdvisors()).anyMatch(UnsupportedAnnotations::validates)) {
      return true;
    }
    Object target = AopProxyUtils.getSingletonTarget(bean);
    // A scoped or opaque proxy does not reveal its target, so rely on the class's annotation.
    return target == null
        ? isPresent(VALIDATED, AopProxyUtils.ultimateTargetClass(bean))
        : isValidated(method, target);
  }

  private static boolean validates(Advisor advisor) {
    return Stream.<Class<?>>iterate(
            advisor.getAdvice().getClass(), Objects::nonNull, Class::getSuperclass)
        .anyMatch(type -> type.getSimpleName().equals("MethodValidationInterceptor"));
  }

  /** Includes inherited annotations, and annotations on the element type of a batch. */
  private static Stream<Annotation> onParameters(Method method) {
    return Stream.concat(
        Stream.of(new AnnotatedMethod(method).getMethodParameters())
            .flatMap(UnsupportedAnnotations::on),
        Stream.of(method.getAnnotatedParameterTypes())
            .filter(AnnotatedParameterizedType.class::isInstance)
            .map(AnnotatedParameterizedType.class::cast)
            .flatMap(list -> Stream.of(list.getAnnotatedActualTypeArguments()))
            .flatMap(element -> Stream.of(element.getAnnotations())));
  }

  /** Omits a {@code @Header} beside its replacement, as on a method that also listens to Kafka. */
  private static Stream<Annotation> on(MethodParameter parameter) {
    boolean isBound =
        parameter.hasParameterAnnotation(RaftLogHeader.class)
            || parameter.hasParameterAnnotation(RaftLogKey.class);
    return Stream.of(parameter.getParameterAnnotations())
        .filter(each -> !(isBound && each.annotationType().getName().equals(MESSAGING + "Header")));
  }

  private static boolean isPresent(String annotation, AnnotatedElement element) {
    return MergedAnnotations.from(element, SearchStrategy.TYPE_HIERARCHY).isPresent(annotation);
  }
}
