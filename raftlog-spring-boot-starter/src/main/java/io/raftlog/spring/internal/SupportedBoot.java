package io.raftlog.spring.internal;

import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.io.ApplicationResourceLoader;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Fails the startup if Spring Boot is too old. It is a condition because conditions run before the
 * starter's beans are registered, which already fails on Spring Boot 3.0.
 */
public final class SupportedBoot implements Condition {
  /** Replaces {@link StartFailure}, which refers to a class that Spring Boot 3.0 lacks. */
  static final class TooOldException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    TooOldException() {
      super(
          "raftlog needs Spring Boot 3.4.1 or newer, and is tested with 3.5 and 4, but found "
              + SpringBootVersion.getVersion());
    }
  }

  @Override
  public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
    try {
      // This is the newest method that the starter needs.
      var unused = ApplicationResourceLoader.get(new DefaultResourceLoader(), true);
      return true;
    } catch (NoClassDefFoundError | NoSuchMethodError e) {
      throw new TooOldException();
    }
  }
}
