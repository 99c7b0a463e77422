package io.raftlog.trials.jdbc;

import io.raftlog.harness.NodeMain;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import javax.sql.DataSource;

/**
 * Wraps a data source, and suspends one thread between two JDBC calls, so that a test can kill or
 * pause the process at exactly that step. Thread-safe.
 */
final class Breakpoint {
  /**
   * The prefix of a breakpoint that is a regular expression. Such a breakpoint matches only steps
   * at which this test has not yet suspended a thread.
   */
  static final String UNTRIED = "untried ";

  private static final String INVOICE = "INSERT INTO invoices";

  private final String name;
  private final Path triedSteps;

  /**
   * Executes the test's commands, so it must pass the check of the tables at a consumer's start.
   */
  private final Thread commandThread = Thread.currentThread();

  private final ThreadLocal<String> lastCall = ThreadLocal.withInitial(() -> "the start");
  private Predicate<String> condition = step -> false;
  private CompletableFuture<Void> released = new CompletableFuture<>();

  Breakpoint(String name, Path directory) {
    this.name = name;
    this.triedSteps = triedSteps(directory, name);
  }

  /** Returns the file that lists the steps at which a process was suspended. */
  static Path triedSteps(Path directory, String name) {
    return directory.resolve(name + "-steps.txt");
  }

  /** Suspends the next thread that reaches a step with this prefix, or an {@link #UNTRIED} step. */
  synchronized void set(String prefix) throws IOException {
    List<String> tried = Files.exists(triedSteps) ? Files.readAllLines(triedSteps) : List.of();
    if (prefix.startsWith(UNTRIED)) {
      condition =
          Pattern.compile(prefix.substring(UNTRIED.length()))
              .asPredicate()
              .and(step -> !tried.contains(step));
    } else {
      condition = step -> step.startsWith(prefix);
    }
    released = new CompletableFuture<>();
  }

  /** Suspends no further thread, but leaves a suspended thread where it is. */
  synchronized void clear() {
    condition = step -> false;
  }

  synchronized void release() {
    clear();
    released.complete(null);
    NodeMain.tell(name, 0);
  }

  private void reach(String step) throws IOException {
    CompletableFuture<Void> suspension;
    synchronized (this) {
      if (isExecutingCommand() || !condition.test(step)) {
        return;
      }
      clear();
      Files.write(triedSteps, List.of(step), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
      System.err.println(name + " is suspended " + step);
      NodeMain.tell(name, 1);
      suspension = released;
    }
    suspension.join(); // Ignores interrupts, as a paused process does.
  }

  /** raftlog borrows the command thread's connections on a thread of its own. */
  private boolean isExecutingCommand() {
    Thread current = Thread.currentThread();
    return current.equals(commandThread) || current.getName().startsWith("raftlog-jdbc-borrow");
  }

  DataSource wrap(DataSource target) {
    return proxy(
        DataSource.class,
        (self, method, arguments) -> {
          if (!method.getName().equals("getConnection")) {
            return invoke(target, method, arguments);
          }
          reach("before connecting, after " + lastCall.get());
          return wrap(target.getConnection());
        });
  }

  private Connection wrap(Connection target) {
    return proxy(
        Connection.class,
        (self, method, arguments) -> {
          Object result = invoke(target, method, arguments);
          if (method.getName().equals("commit")) {
            lastCall.set("committing " + lastCall.get());
            reach("after " + lastCall.get());
          }
          if (result instanceof PreparedStatement statement) {
            return wrap(PreparedStatement.class, statement, (String) arguments[0]);
          }
          return result instanceof Statement statement
              ? wrap(Statement.class, statement, "")
              : result;
        });
  }

  private <T extends Statement> T wrap(Class<T> type, T target, String prepared) {
    return proxy(
        type,
        (self, method, arguments) -> {
          if (!method.getName().startsWith("execute")) {
            return invoke(target, method, arguments);
          }
          String sql =
              (arguments == null ? prepared : (String) arguments[0]).replaceAll("\\s+", " ");
          reach("before executing " + sql);
          Object result = invoke(target, method, arguments);
          // The offset is updated in transactions both with and without invoices. Name the two
          // cases differently, so that each counts as its own step.
          boolean followsHandler = lastCall.get().startsWith(INVOICE) && !sql.startsWith(INVOICE);
          lastCall.set(followsHandler ? sql + " with invoices" : sql);
          reach("after executing " + lastCall.get());
          return result;
        });
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(
        Proxy.newProxyInstance(Breakpoint.class.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private static Object invoke(Object target, Method method, Object[] arguments) throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }
}
