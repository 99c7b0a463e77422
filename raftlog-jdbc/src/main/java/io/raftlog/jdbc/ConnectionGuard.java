package io.raftlog.jdbc;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Wraps the connection that a handler receives, so that the handler cannot accidentally end the
 * transaction, either with a method such as {@code commit()} or with an SQL statement.
 */
final class ConnectionGuard {
  private static final Pattern ENDS_TRANSACTION =
      Pattern.compile("(?i)\\s*(commit|rollback|end|abort)(\\s+(work|transaction))?\\s*(;|$)");

  private final BooleanSupplier isValid;
  private final Runnable beforeStatement;
  private final Connection physical;
  private final Connection guarded;
  private volatile @Nullable SQLException fatalFailure;

  ConnectionGuard(Connection connection, BooleanSupplier isValid, Runnable beforeStatement) {
    this.beforeStatement = beforeStatement;
    this.isValid = isValid;
    this.physical = connection;
    this.guarded = wrap(Connection.class, connection);
  }

  Connection connection() {
    return guarded;
  }

  /**
   * Returns the failure that closed the connection, or null. The failure is recorded here because
   * the handler may have caught and ignored it.
   */
  @Nullable SQLException fatalFailure() {
    return fatalFailure;
  }

  private <T> T wrap(Class<T> type, Object target) {
    return type.cast(
        Proxy.newProxyInstance(
            ConnectionGuard.class.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> invoke(proxy, target, method, arguments)));
  }

  @SuppressWarnings("ReferenceEquality") // a proxy equals only itself
  private @Nullable Object invoke(
      Object proxy, Object target, Method method, Object @Nullable [] arguments) throws Throwable {
    String name = method.getName();
    Object first = arguments == null ? null : arguments[0];
    if (name.equals("equals")) {
      return proxy == first;
    }
    if (name.equals("unwrap") && first instanceof Class<?> wanted && wanted.isInstance(proxy)) {
      return proxy;
    }
    boolean runsSql =
        name.startsWith("execute") || name.startsWith("prepare") || name.equals("addBatch");
    if (runsSql && !isValid.getAsBoolean()) {
      throw new SQLException(
          "the handler's transaction has ended; use its connection only until the handler returns",
          "25000");
    }
    if ((target instanceof Connection && endsTransaction(name, first))
        || (runsSql && first instanceof String sql && ENDS_TRANSACTION.matcher(sql).lookingAt())) {
      throw new SQLException(
          "a handler must not end its transaction with %s; return to commit, or throw to roll back"
              .formatted(name),
          "2D000");
    }
    if (name.startsWith("execute")) {
      beforeStatement.run();
    }
    try {
      return guard(method.getReturnType(), method.invoke(target, arguments));
    } catch (InvocationTargetException e) {
      if (fatalFailure == null && e.getCause() instanceof SQLException sql && physical.isClosed()) {
        fatalFailure = sql;
      }
      throw e.getTargetException();
    }
  }

  private @Nullable Object guard(Class<?> type, @Nullable Object result) {
    if (type == Connection.class) {
      return guarded;
    }
    boolean leadsToConnection =
        Statement.class.isAssignableFrom(type)
            || type == ResultSet.class
            || type == DatabaseMetaData.class;
    return result != null && leadsToConnection ? wrap(type, result) : result;
  }

  private static boolean endsTransaction(String method, @Nullable Object argument) {
    return switch (method) {
      case "commit", "close", "abort", "setTransactionIsolation" -> true;
      case "rollback" -> argument == null;
      case "setAutoCommit" -> Objects.equals(argument, true);
      default -> false;
    };
  }
}
