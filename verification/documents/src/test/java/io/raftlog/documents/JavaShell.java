package io.raftlog.documents;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import jdk.jshell.JShell;
import jdk.jshell.Snippet;
import jdk.jshell.SnippetEvent;
import jdk.jshell.SourceCodeAnalysis.CompletionInfo;
import jdk.jshell.VarSnippet;
import jdk.jshell.execution.DirectExecutionControl;
import jdk.jshell.spi.ExecutionControl;
import jdk.jshell.spi.ExecutionControlProvider;
import jdk.jshell.spi.ExecutionEnv;

/** A JShell in this JVM that runs code as if it were pasted into the {@code jshell} tool. */
final class JavaShell implements AutoCloseable {
  /** The packages that the {@code jshell} tool imports by default. */
  private static final List<String> DEFAULT_IMPORTS =
      List.of(
          "java.io.*",
          "java.math.*",
          "java.net.*",
          "java.nio.file.*",
          "java.util.*",
          "java.util.concurrent.*",
          "java.util.function.*",
          "java.util.prefs.*",
          "java.util.regex.*",
          "java.util.stream.*");

  private final JShell shell =
      JShell.builder().executionEngine(new OnCallingThread(), Map.of()).build();

  /**
   * Runs snippets on the calling thread. JShell's built-in local engine would hang, because it
   * waits for all threads that a snippet starts, and a node's threads keep running.
   */
  private static final class OnCallingThread implements ExecutionControlProvider {
    @Override
    public String name() {
      return "calling-thread";
    }

    @Override
    public ExecutionControl generate(ExecutionEnv env, Map<String, String> parameters) {
      return new DirectExecutionControl();
    }
  }

  JavaShell() {
    DEFAULT_IMPORTS.forEach(name -> paste("import " + name + ";"));
  }

  /**
   * Runs the statements and declarations of a text, one after another.
   *
   * @throws AssertionError if a statement does not compile, throws, or is not complete
   */
  void paste(String code) {
    String rest = code;
    while (!rest.isBlank()) {
      CompletionInfo next = shell.sourceCodeAnalysis().analyzeCompletion(rest);
      if (!next.completeness().isComplete()) {
        throw new AssertionError("not complete: " + rest);
      }
      run(next.source());
      rest = next.remaining();
    }
  }

  private void run(String source) {
    for (SnippetEvent event : shell.eval(source)) {
      if (event.exception() != null) {
        throw new AssertionError("failed: " + source, event.exception());
      }
      if (event.status() == Snippet.Status.REJECTED) {
        List<String> errors =
            shell.diagnostics(event.snippet()).map(e -> e.getMessage(Locale.ROOT)).toList();
        throw new AssertionError("does not compile: " + source + errors);
      }
    }
  }

  /**
   * The names of the variables that hold a failed future, including JShell's implicit variables.
   */
  List<String> failedFutures() {
    return shell
        .variables()
        .filter(variable -> variable.typeName().startsWith("CompletableFuture"))
        .map(VarSnippet::name)
        .filter(name -> valueOf(name + ".isCompletedExceptionally()").equals("true"))
        .toList();
  }

  private String valueOf(String expression) {
    return shell.eval(expression).get(0).value();
  }

  @Override
  public void close() {
    shell.close();
  }
}
