package io.raftlog.samples;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.ParameterizedTypeTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import javax.lang.model.type.DeclaredType;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaFileObject;
import javax.tools.ToolProvider;

/**
 * An error in a sample.
 *
 * @param name what an upgrade step must name: {@code Type.member} for a method or a field, {@code
 *     Type} for a type, a constructor or a supertype, and otherwise the first line of the rejected
 *     code
 */
record CompileError(String page, String name, String message) {
  private static final Pattern UPGRADE_SECTION =
      Pattern.compile("(?ms)^## Upgrading from .*?(?=^## |\\z)");
  private static final Pattern CODE = Pattern.compile("`@?([^`]+)`");

  /** These options report all errors, and blame a wrong argument on the called method. */
  private static final List<String> OPTIONS =
      List.of("-proc:none", "-Xmaxerrs", "10000", "-XDshould-stop.ifError=FLOW", "-Xdiags:verbose");

  /** Compiles the files against this test's class path, and returns their errors. */
  static List<CompileError> in(List<JavaFileObject> files) throws IOException {
    var diagnostics = new DiagnosticCollector<JavaFileObject>();
    var task =
        (JavacTask)
            ToolProvider.getSystemJavaCompiler()
                .getTask(null, null, diagnostics, OPTIONS, null, files);
    Map<URI, CompilationUnitTree> units = new HashMap<>();
    task.parse().forEach(unit -> units.put(unit.getSourceFile().toUri(), unit));
    task.analyze();
    Trees trees = Trees.instance(task);
    return diagnostics.getDiagnostics().stream()
        .filter(diagnostic -> diagnostic.getKind() == Diagnostic.Kind.ERROR)
        .map(
            error ->
                new CompileError(
                    error.getSource().getName(),
                    nameOf(trees, rejectedCode(trees, units.get(error.getSource().toUri()), error)),
                    error.getMessage(Locale.ROOT)))
        .toList();
  }

  /**
   * Whether the changelog's upgrade section has the name in code font. The name may be qualified
   * further, and may have an {@code @} or a parameter list.
   */
  boolean hasStepIn(String changelog) {
    Pattern mention = Pattern.compile("(\\w+\\.)*" + Pattern.quote(name) + "(\\(.*\\))?");
    return UPGRADE_SECTION
        .matcher(changelog)
        .results()
        .limit(1)
        .flatMap(section -> CODE.matcher(section.group()).results())
        .anyMatch(code -> mention.matcher(code.group(1)).matches());
  }

  /** Finds the innermost tree that contains the error's whole range. */
  private static TreePath rejectedCode(Trees trees, CompilationUnitTree unit, Diagnostic<?> error) {
    SourcePositions positions = trees.getSourcePositions();
    List<TreePath> enclosing = new ArrayList<>(List.of(new TreePath(unit)));
    new TreePathScanner<Void, Void>() {
      @Override
      public Void scan(Tree tree, Void unused) {
        if (tree != null
            && positions.getStartPosition(unit, tree) <= error.getStartPosition()
            && positions.getEndPosition(unit, tree) >= error.getEndPosition()) {
          enclosing.add(new TreePath(getCurrentPath(), tree));
        }
        return super.scan(tree, null);
      }
    }.scan(unit, null);
    return enclosing.get(enclosing.size() - 1);
  }

  private static String nameOf(Trees trees, TreePath path) {
    Tree tree = path.getLeaf();
    Tree part = null;
    if (tree instanceof MemberSelectTree select) {
      return owner(trees, path, select.getExpression()) + select.getIdentifier();
    } else if (tree instanceof MemberReferenceTree reference) {
      return owner(trees, path, reference.getQualifierExpression()) + reference.getName();
    } else if (tree instanceof MethodInvocationTree call) {
      part = call.getMethodSelect();
    } else if (tree instanceof NewClassTree creation) {
      part = creation.getIdentifier();
    } else if (tree instanceof ParameterizedTypeTree type) {
      part = type.getType();
    } else if (tree instanceof ClassTree type) {
      part =
          type.getImplementsClause().isEmpty()
              ? type.getExtendsClause()
              : type.getImplementsClause().get(0);
    }
    return part == null
        ? tree.toString().strip().lines().findFirst().orElse("")
        : nameOf(trees, new TreePath(path, part));
  }

  /** Returns the simple name of the qualifier's type and a dot, or nothing for a package. */
  private static String owner(Trees trees, TreePath parent, ExpressionTree qualifier) {
    return trees.getTypeMirror(new TreePath(parent, qualifier)) instanceof DeclaredType type
        ? type.asElement().getSimpleName() + "."
        : "";
  }

  @Override
  public String toString() {
    return "%nname `%s` in a step, for this error in %s: %s".formatted(name, page, message);
  }
}
