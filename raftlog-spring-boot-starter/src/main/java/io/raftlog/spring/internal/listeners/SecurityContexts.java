package io.raftlog.spring.internal.listeners;

import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Clears a thread's Spring Security context. Uses reflection, because that library is optional. */
final class SecurityContexts {
  private static final String PACKAGE = "org.springframework.security.core.context.";
  private static final String HOLDER = PACKAGE + "SecurityContextHolder";

  /** The strategy of {@code MODE_GLOBAL}, whose single context belongs to the whole application. */
  private static final String GLOBAL_STRATEGY = PACKAGE + "GlobalSecurityContextHolderStrategy";

  private SecurityContexts() {}

  /** Returns an action that clears the calling thread's context, if Spring Security is present. */
  static Runnable clearAction(@Nullable ClassLoader classLoader) {
    if (!ClassUtils.isPresent(HOLDER, classLoader)) {
      return () -> {};
    }
    Class<?> holder = ClassUtils.resolveClassName(HOLDER, classLoader);
    Method getStrategy = ClassUtils.getMethod(holder, "getContextHolderStrategy");
    Method clearContext = ClassUtils.getMethod(holder, "clearContext");
    return () -> {
      // The application can replace the strategy at any time.
      Object strategy = ReflectionUtils.invokeMethod(getStrategy, null);
      if (strategy != null && !strategy.getClass().getName().equals(GLOBAL_STRATEGY)) {
        ReflectionUtils.invokeMethod(clearContext, null);
      }
    };
  }
}
