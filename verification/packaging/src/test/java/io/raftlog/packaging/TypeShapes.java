package io.raftlog.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.lang.model.element.Modifier;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * Describes what record patterns and exhaustive switches depend on: the components of public
 * records, the constants of public enums, and the subtypes of public sealed types. Sources are only
 * parsed, so their dependencies are not needed.
 */
final class TypeShapes {
  private final CompilationUnitTree file;

  private TypeShapes(CompilationUnitTree file) {
    this.file = file;
  }

  /** Returns one line for each public record, enum and sealed type, sorted by the type's name. */
  static Set<String> of(List<Path> sources) throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    Set<String> shapes = new TreeSet<>();
    try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, UTF_8)) {
      JavacTask task =
          (JavacTask)
              compiler.getTask(
                  null,
                  files,
                  null,
                  List.of("-proc:none"),
                  null,
                  files.getJavaFileObjectsFromPaths(sources));
      for (CompilationUnitTree file : task.parse()) {
        only(ClassTree.class, file.getTypeDecls())
            .filter(TypeShapes::isVisible)
            .forEach(
                type ->
                    new TypeShapes(file).describe(file.getPackageName().toString(), type, shapes));
      }
    }
    return shapes;
  }

  private void describe(String owner, ClassTree type, Set<String> shapes) {
    String name = owner + "." + type.getSimpleName();
    if (type.getKind() == Tree.Kind.RECORD) {
      shapes.add(name + " record " + components(type));
    } else if (type.getKind() == Tree.Kind.ENUM) {
      shapes.add(name + " enum " + constants(type));
    } else if (type.getModifiers().getFlags().contains(Modifier.SEALED)) {
      shapes.add(name + " sealed " + subtypes(type).sorted().toList());
    }
    boolean membersArePublic =
        type.getKind() == Tree.Kind.INTERFACE || type.getKind() == Tree.Kind.ANNOTATION_TYPE;
    only(ClassTree.class, type.getMembers())
        .filter(nested -> membersArePublic || isVisible(nested))
        .forEach(nested -> describe(name, nested, shapes));
  }

  private static boolean isVisible(ClassTree type) {
    Set<Modifier> modifiers = type.getModifiers().getFlags();
    return modifiers.contains(Modifier.PUBLIC) || modifiers.contains(Modifier.PROTECTED);
  }

  private static List<String> components(ClassTree type) {
    return only(VariableTree.class, type.getMembers())
        .filter(field -> !field.getModifiers().getFlags().contains(Modifier.STATIC))
        .map(field -> simpleName(field.getType()) + " " + field.getName())
        .toList();
  }

  /**
   * Returns the names of an enum's constants. In javac's syntax tree, a constant is a field whose
   * initializer calls the enum's constructor.
   */
  private static List<String> constants(ClassTree type) {
    return only(VariableTree.class, type.getMembers())
        .filter(
            field ->
                field.getInitializer() instanceof NewClassTree created
                    && refersTo(created.getIdentifier(), type))
        .map(field -> field.getName().toString())
        .toList();
  }

  /** Without a permits clause, the permitted subtypes are those in the same file. */
  private Stream<String> subtypes(ClassTree type) {
    if (!type.getPermitsClause().isEmpty()) {
      return type.getPermitsClause().stream().map(TypeShapes::simpleName);
    }
    return withNested(file.getTypeDecls())
        .filter(other -> supertypes(other).anyMatch(parent -> refersTo(parent, type)))
        .map(other -> other.getSimpleName().toString());
  }

  private static Stream<Tree> supertypes(ClassTree type) {
    return Stream.concat(
        Stream.ofNullable(type.getExtendsClause()), type.getImplementsClause().stream());
  }

  private static Stream<ClassTree> withNested(List<? extends Tree> trees) {
    return only(ClassTree.class, trees)
        .flatMap(type -> Stream.concat(Stream.of(type), withNested(type.getMembers())));
  }

  private static boolean refersTo(Tree reference, ClassTree type) {
    return type.getSimpleName().contentEquals(simpleName(reference).replaceAll("<.*", ""));
  }

  /** Removes annotations and qualifiers, which can change without affecting callers. */
  private static String simpleName(Tree type) {
    return type.toString().replaceAll("@\\w+\\s*|\\w+\\.", "");
  }

  private static <T> Stream<T> only(Class<T> kind, List<? extends Tree> trees) {
    return trees.stream().filter(kind::isInstance).map(kind::cast);
  }
}
