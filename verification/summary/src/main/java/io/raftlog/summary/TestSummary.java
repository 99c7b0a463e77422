package io.raftlog.summary;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/**
 * Prints the result of a build's tests, from the reports of Surefire and Failsafe. A test is flaky
 * if it failed and then passed on its rerun. That is a warning, but in CI more than two flaky tests
 * are a failure. The launcher runs this file from source.
 */
public final class TestSummary {
  private static final int MAX_DEPTH = 6;
  private static final int MAX_FLAKY_TESTS = 2;
  private static final int SLOWEST_CLASSES = 20;
  private static final String SKIPPED_FILE = "target/skipped-tests.txt";

  private TestSummary() {}

  /**
   * Prints the summary. The arguments are the project's directory, the build's start time, and
   * optionally {@code --ci}, which limits the flaky tests and lists the slowest test classes.
   */
  public static void main(String[] args) throws Exception {
    Path project = Path.of(args[0]);
    DocumentBuilder parser = DocumentBuilderFactory.newInstance().newDocumentBuilder();
    Set<String> skippedLines = new TreeSet<>();
    Set<String> flakyLines = new TreeSet<>();
    Set<String> flakyTests = new TreeSet<>();
    Map<String, Double> seconds = new HashMap<>();
    int passed = 0;
    int failed = 0;
    int skipped = 0;
    for (Path report : reports(project, Instant.parse(args[1]))) {
      Element suite = parser.parse(report.toFile()).getDocumentElement();
      seconds.merge(
          suite.getAttribute("name"),
          Double.valueOf("0" + suite.getAttribute("time").replace(",", "")),
          Double::sum);
      for (Element test : find(suite, "testcase")) {
        String name = test.getAttribute("classname") + "#" + test.getAttribute("name");
        List<Element> skips = find(test, "skipped");
        if (!skips.isEmpty()) {
          skipped++;
          skippedLines.add(name + " (" + reason(skips.get(0)) + ")");
        } else if (find(test, "failure", "error").isEmpty()) {
          passed++;
        } else {
          failed++;
        }
        for (Element flake : find(test, "flakyFailure", "flakyError")) {
          flakyTests.add(name);
          flakyLines.add(
              "FLAKY: " + name + " (" + reason(flake) + "), see " + project.relativize(report));
        }
      }
    }
    boolean isCi = List.of(args).contains("--ci");
    if (isCi) {
      printSlowest(seconds);
    }
    reportSkipped(project, skippedLines);
    flakyLines.forEach(System.out::println);
    if (!flakyTests.isEmpty()) {
      System.out.println("WARNING: tests that passed only on their rerun: " + flakyTests.size());
    }
    System.out.println(passed + " passed, " + failed + " failed, " + skipped + " skipped");
    if (isCi && flakyTests.size() > MAX_FLAKY_TESTS) {
      System.err.printf(
          "%d tests passed only on their rerun, but at most %d may; fix the tests marked FLAKY%n",
          flakyTests.size(), MAX_FLAKY_TESTS);
      System.exit(1);
    }
  }

  private static void reportSkipped(Path project, Set<String> lines) throws IOException {
    Files.createDirectories(project.resolve("target"));
    Files.write(project.resolve(SKIPPED_FILE), lines);
    if (!lines.isEmpty()) {
      System.out.println(
          "Skipped tests do not apply to this run; the reasons are in " + SKIPPED_FILE);
    }
  }

  private static void printSlowest(Map<String, Double> seconds) {
    System.out.println("Slowest test classes:");
    seconds.entrySet().stream()
        .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
        .limit(SLOWEST_CLASSES)
        .forEach(each -> System.out.printf("%6.0f s  %s%n", each.getValue(), each.getKey()));
  }

  /** Finds the test reports written since the given time, which excludes previous runs. */
  private static List<Path> reports(Path project, Instant since) throws IOException {
    try (Stream<Path> found =
        Files.find(
            project,
            MAX_DEPTH,
            (path, file) ->
                String.valueOf(path.getFileName()).matches("TEST-.*\\.xml")
                    && !file.lastModifiedTime().toInstant().isBefore(since))) {
      return found.toList();
    }
  }

  private static List<Element> find(Element parent, String... tags) {
    return Stream.of(tags)
        .map(parent::getElementsByTagName)
        .flatMap(TestSummary::elements)
        .toList();
  }

  private static Stream<Element> elements(NodeList nodes) {
    return IntStream.range(0, nodes.getLength()).mapToObj(i -> (Element) nodes.item(i));
  }

  private static String reason(Element outcome) {
    String text = outcome.getAttribute("message") + "\n" + outcome.getTextContent();
    return text.strip().lines().findFirst().orElse("no reason given");
  }
}
