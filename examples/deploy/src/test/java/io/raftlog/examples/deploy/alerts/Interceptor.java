package io.raftlog.examples.deploy.alerts;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.concurrent.Callable;

/** Replaces some methods of an object, to inject a fault. */
interface Interceptor {
  /** Returns the result of a method. {@code real} calls the wrapped object. */
  Object intercept(String method, Callable<Object> real) throws Exception;

  static <T> T wrap(Class<T> type, T target, Interceptor interceptor) {
    return type.cast(
        Proxy.newProxyInstance(
            Interceptor.class.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              try {
                return interceptor.intercept(
                    method.getName(), () -> method.invoke(target, arguments));
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            }));
  }
}
