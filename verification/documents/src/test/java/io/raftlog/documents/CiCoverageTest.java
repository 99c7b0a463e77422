package io.raftlog.documents;

import static io.raftlog.documents.DocumentLinksTest.PROJECT;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Checks that {@code .ci/run full} runs the tests that the manual cites, and at their intended
 * size.
 */
class CiCoverageTest {
  private static final Pattern TEST_NAME =
      Pattern.compile("(?<=`)[A-Z][a-z]\\w*(Test|IT)(?=[`.#])");
  private static final Pattern EFFORT =
      Pattern.compile("Effort\\.choose\\(|getProperty\\(\"effort\"");
  private static final Pattern CONSTANT = Pattern.compile("static final \\w+ ([A-Z_]+) =");

  /** The tags that the stages with {@code -Deffort=ci} select. */
  private static final Pattern RAISED = Pattern.compile("@Tag\\(\"(long|scaled)\"\\)");

  /** An annotation that turns off a class in CI, which sets only the property {@code earlier}. */
  private static final Pattern TURNED_OFF =
      Pattern.compile(
          "(?m)^@(Disabled\\b|EnabledIf(SystemProperty|EnvironmentVariable)\\((?!\\s*named = \"earlier\"))");

  @Test
  void shouldRaiseTheEffortOfEveryTestThatDependsOnIt() throws IOException {
    List<Path> neverRaised = new ArrayList<>();
    for (Path test : tests()) {
      if (!isEffortRaised(Files.readString(test))) {
        neverRaised.add(test.getFileName());
      }
    }

    assertThat(neverRaised).as("tests that need the tag scaled or long").isEmpty();
  }

  @Test
  void shouldNoticeATagOnTheWrongMethod() {
    String source =
        "class T {\n\n  static final int SEEDS = Effort.choose(1, 2, 3);\n\n  %s void a() { run(SEEDS); }\n\n  %s void b() {}";

    assertThat(isEffortRaised(source.formatted("@Tag(\"scaled\")", ""))).isTrue();
    assertThat(isEffortRaised(source.formatted("", "@Tag(\"scaled\")"))).isFalse();
  }

  /**
   * The tag must be on the class, on the method that reads the effort, or on a method that uses its
   * constant.
   */
  private static boolean isEffortRaised(String source) {
    String[] headAndBody = source.split("(?m)^(\\w+ )*class ", 2);
    if (!EFFORT.matcher(source).find() || RAISED.matcher(headAndBody[0]).find()) {
      return true;
    }
    List<String> members = List.of(headAndBody[1].split("\n\n(?=  \\S)|(?<=;)\n(?=  \\w)", -1));
    List<String> tagged = members.stream().filter(RAISED.asPredicate()).toList();
    return members.stream()
        .filter(EFFORT.asPredicate())
        .allMatch(
            member -> {
              Matcher constant = CONSTANT.matcher(member);
              return constant.find()
                  ? tagged.stream().anyMatch(method -> method.contains(constant.group(1)))
                  : tagged.contains(member);
            });
  }

  @Test
  void shouldRunEveryTestThatTheManualCites() throws IOException {
    List<String> cited = new ArrayList<>();
    for (Path page : files(PROJECT.resolve("docs"), ".*\\.md")) {
      Files.readAllLines(page).stream()
          .filter(line -> !line.contains("CI does not run"))
          .flatMap(line -> TEST_NAME.matcher(line).results())
          .map(MatchResult::group)
          .forEach(cited::add);
    }
    List<String> run = testsThatCiRuns();

    assertThat(cited)
        .isNotEmpty()
        .filteredOn(name -> !run.contains(name))
        .as("cited tests that .ci/run full does not run")
        .isEmpty();
  }

  @Test
  void shouldRunEveryStageInTheFullRunAndDescribeIt() throws IOException {
    String script = Files.readString(PROJECT.resolve(".ci/run"));
    List<String> stages = groups("(?m)^stage_(\\w+)\\(\\)", script);
    List<String> bodies =
        groups(
            "(?ms)^(?:run_full|build_and_test|lint_and_simulate|check_scripts_and_install)\\(\\)(.*?)^}",
            script);
    String commands = String.join("", bodies).replaceAll("#.*", "");

    assertThat(stages)
        .isNotEmpty()
        .isSubsetOf(groups("(\\w+)", commands))
        .isSubsetOf(groups("`(\\w+)`", Files.readString(PROJECT.resolve("CONTRIBUTING.md"))));
  }

  private static List<String> groups(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
  }

  /**
   * CI runs every tag in the modules of the default build and in the benchmarks, and the tests that
   * its script names.
   */
  private static List<String> testsThatCiRuns() throws IOException {
    String pom = Files.readString(PROJECT.resolve("pom.xml"));
    String defaultBuild = pom.substring(0, pom.indexOf("</profile>"));
    String script = Files.readString(PROJECT.resolve(".ci/run"));
    List<String> names = new ArrayList<>();
    for (Path test : tests()) {
      String module =
          PROJECT.relativize(test).toString().replace('\\', '/').replaceFirst("/src/.*", "");
      String name = test.getFileName().toString().replace(".java", "");
      boolean isSelected =
          defaultBuild.contains("<module>" + module)
              || (module.equals("verification/benchmarks") && script.contains("-Pall,benchmarks"))
              || script.contains("=" + name);
      if (isSelected && !TURNED_OFF.matcher(Files.readString(test)).find()) {
        names.add(name);
      }
    }
    return names;
  }

  private static List<Path> tests() throws IOException {
    return files(PROJECT, "(?!CiCoverage)\\w+(Test|IT)\\.java");
  }

  private static List<Path> files(Path folder, String names) throws IOException {
    return DocumentLinksTest.files(
        folder, Set.of("target", ".git", "node_modules"), Pattern.compile(names));
  }
}
