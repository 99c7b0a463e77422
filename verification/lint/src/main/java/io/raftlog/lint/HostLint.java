package io.raftlog.lint;

import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Applies {@link HostRules} to the main sources of all published modules. It first checks that the
 * rules find exactly the marked lines of {@link Violations}.
 */
public final class HostLint {
  /** Finds the keyword in formatted source code, because ArchUnit does not see monitor blocks. */
  private static final Pattern SYNCHRONIZED =
      Pattern.compile("^(?!\\s*\\*)[^\"/]*\\bsynchronized\\b");

  private record Finding(Path source, int line, String advice) {}

  private HostLint() {}

  /** Expects the repository's root, and the directory with the classes of all modules. */
  public static void main(String[] args) throws IOException {
    Path root = Path.of(args[0]);
    Path classes = Path.of(args[1]);
    checkRules(root.resolve("verification/lint/src/main/java"), classes);
    Map<String, Path> published = new HashMap<>();
    try (DirectoryStream<Path> modules = Files.newDirectoryStream(root, "raftlog*")) {
      for (Path module : modules) {
        Path sources = module.resolve("src/main/java");
        if (Files.isDirectory(sources)) {
          published.putAll(sourcesByClass(sources));
        }
      }
    }
    List<Finding> findings = check(published, classes);
    findings.sort(Comparator.comparing(Finding::source).thenComparingInt(Finding::line));
    findings.forEach(each -> System.err.printf("%s:%s: %s%n", each.source, each.line, each.advice));
    System.exit(findings.isEmpty() ? 0 : 1);
  }

  private static void checkRules(Path sources, Path classes) throws IOException {
    List<Finding> findings = check(sourcesByClass(sources), classes);
    List<Integer> found = findings.stream().map(Finding::line).sorted().toList();
    List<Integer> marked =
        linesWith(
            Pattern.compile("// forbidden$"), sources.resolve("io/raftlog/lint/Violations.java"));
    if (!found.equals(marked)) {
      throw new IllegalStateException(
          "the rules must find lines %s of Violations, but found %s".formatted(marked, found));
    }
    for (HostRules.Rule rule : HostRules.ALL) {
      if (findings.stream().noneMatch(finding -> finding.advice.equals(rule.advice()))) {
        throw new IllegalStateException("add an example to Violations for: " + rule.advice());
      }
    }
  }

  private static Map<String, Path> sourcesByClass(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files
          .filter(file -> file.toString().endsWith(".java"))
          .collect(Collectors.toMap(file -> topLevelClass(directory, file), file -> file));
    }
  }

  /** Returns the name of the top-level class to which a source file or a class file belongs. */
  private static String topLevelClass(Path directory, Path file) {
    return directory
        .relativize(file)
        .toString()
        .replaceFirst("[$.].*", "")
        .replace(File.separatorChar, '.');
  }

  private static List<Finding> check(Map<String, Path> sources, Path classes) throws IOException {
    List<Finding> findings = new ArrayList<>();
    for (Path source : sources.values()) {
      linesWith(SYNCHRONIZED, source)
          .forEach(line -> findings.add(new Finding(source, line, HostRules.NO_MONITORS)));
    }
    for (JavaClass type : importClasses(sources.keySet(), classes)) {
      String topLevel = type.getName().replaceFirst("[$].*", "");
      Path source = Objects.requireNonNull(sources.get(topLevel));
      for (JavaAccess<?> access : type.getAccessesFromSelf()) {
        for (HostRules.Rule rule : HostRules.ALL) {
          if (access.getTarget() instanceof CodeUnitAccessTarget target
              && rule.forbids().test(target)
              && !rule.exemptClasses().contains(topLevel)) {
            findings.add(new Finding(source, access.getLineNumber(), rule.advice()));
          }
        }
      }
    }
    return findings;
  }

  private static Iterable<JavaClass> importClasses(Set<String> names, Path classes) {
    var imported =
        new ClassFileImporter()
            .withImportOption(file -> names.contains(topLevelClass(classes, Path.of(file.asURI()))))
            .importPath(classes);
    for (String name : names) {
      if (!name.endsWith("-info") && !imported.contain(name)) {
        throw new IllegalStateException("%s was not compiled into %s".formatted(name, classes));
      }
    }
    return imported;
  }

  private static List<Integer> linesWith(Pattern pattern, Path source) throws IOException {
    List<String> lines = Files.readAllLines(source);
    return IntStream.rangeClosed(1, lines.size())
        .filter(line -> pattern.matcher(lines.get(line - 1)).find())
        .boxed()
        .toList();
  }
}
