package io.raftlog.samples;

import com.sun.source.util.JavacTask;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import jdk.jshell.JShell;
import jdk.jshell.SourceCodeAnalysis.CompletionInfo;

/**
 * Turns the samples of a page into source files. As in JShell, a sample mixes imports, declarations
 * and statements, and uses what the previous samples declare. Each sample therefore becomes a
 * subclass of the previous sample, and its statements become initializer blocks.
 */
final class SampleClasses implements AutoCloseable {
  private static final Pattern IMPORT = Pattern.compile("(?m)^import .*\\n");

  /** Only finds the end of each statement or declaration, and runs nothing. */
  private final JShell shell = JShell.builder().executionEngine("local").build();

  /** Returns a source file for each sample of the page, named after the page. */
  List<JavaFileObject> of(String page, List<String> samples) throws IOException {
    List<JavaFileObject> files = new ArrayList<>();
    StringBuilder imports = new StringBuilder();
    String superclass = "Object";
    for (String sample : samples) {
      IMPORT.matcher(sample).results().forEach(line -> imports.append(line.group()));
      String name = page.replaceAll("\\W", "_") + files.size();
      String members = asMembers(IMPORT.matcher(sample).replaceAll(""));
      files.add(
          source(
              page,
              name,
              "%sclass %s extends %s {\n%2$s() throws Throwable {}\n%4$s}"
                  .formatted(imports, name, superclass, members)));
      superclass = name;
    }
    return files;
  }

  /** Puts each run of statements into one block, which is the scope of its {@code var}s. */
  private String asMembers(String sample) throws IOException {
    StringBuilder members = new StringBuilder();
    boolean isInBlock = false;
    for (String rest = sample; !rest.isBlank(); ) {
      CompletionInfo next = shell.sourceCodeAnalysis().analyzeCompletion(rest);
      String code = next.completeness().isComplete() ? next.source() : rest;
      if (isInBlock == isMember(code)) {
        members.append(isInBlock ? "\n}\n" : "\n{\n");
        isInBlock = !isInBlock;
      }
      members.append(code);
      rest = next.completeness().isComplete() ? next.remaining() : "";
    }
    return members + (isInBlock ? "\n}\n" : "\n");
  }

  private static boolean isMember(String code) throws IOException {
    var errors = new DiagnosticCollector<JavaFileObject>();
    var files = List.of(source("", "Member", "class Member {" + code + "\n}"));
    var task = ToolProvider.getSystemJavaCompiler().getTask(null, null, errors, null, null, files);
    ((JavacTask) task).parse();
    return errors.getDiagnostics().isEmpty();
  }

  private static JavaFileObject source(String page, String className, String code) {
    URI uri = URI.create("string:///" + className + ".java");
    return new SimpleJavaFileObject(uri, JavaFileObject.Kind.SOURCE) {
      @Override
      public CharSequence getCharContent(boolean ignoreEncodingErrors) {
        return code;
      }

      @Override
      public String getName() {
        return page;
      }
    };
  }

  @Override
  public void close() {
    shell.close();
  }
}
