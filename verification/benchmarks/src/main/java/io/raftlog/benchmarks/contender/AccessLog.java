package io.raftlog.benchmarks.contender;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Supplies compressible payloads from a web server's access log, which is either read from a file
 * or generated.
 */
public final class AccessLog {
  private static final int LINES = 10_000;
  private static final int LINES_OF_A_RECORD = 5;
  private static final int PAGES = 1_000;
  private static final int BROWSERS = 100;
  private static final int MAX_REQUESTS_OF_A_VISIT = 12;
  private static final List<String> WORDS =
      List.of("blog", "images", "projects", "files", "articles", "tags", "talks", "style", "tools");

  private AccessLog() {}

  /**
   * Returns payloads of five lines each. If {@code file} is null, the lines are generated from a
   * fixed seed.
   */
  public static Payloads payloads(@Nullable Path file) throws IOException {
    return Payloads.ofLines(
        file == null ? madeUp() : Files.readAllLines(file, StandardCharsets.ISO_8859_1),
        LINES_OF_A_RECORD);
  }

  private static List<String> madeUp() {
    Random random = new Random(42);
    List<String> pages = Stream.generate(() -> page(random)).limit(PAGES).toList();
    List<String> browsers = Stream.generate(() -> browser(random)).limit(BROWSERS).toList();
    List<String> lines = new ArrayList<>();
    while (lines.size() < LINES) {
      String address =
          "10." + random.nextInt(256) + "." + random.nextInt(256) + "." + random.nextInt(256);
      String browser = popular(browsers, random);
      String referrer = popular(pages, random);
      for (int i = random.nextInt(MAX_REQUESTS_OF_A_VISIT); i >= 0; i--) {
        String page = popular(pages, random);
        lines.add(
            String.format(
                Locale.ROOT,
                "%s - - [17/May/2015:%02d:05:%02d +0000] \"GET %s HTTP/1.1\" 200 %d \"http://example.com%s\" \"%s\"",
                address,
                lines.size() / 120 % 24,
                random.nextInt(60),
                page,
                page.hashCode() & 0xffff,
                referrer,
                browser));
      }
    }
    return lines;
  }

  private static String page(Random random) {
    return String.format(
        Locale.ROOT,
        "/%s/%s/%s-%x.html",
        popular(WORDS, random),
        popular(WORDS, random),
        popular(WORDS, random),
        random.nextInt(4096));
  }

  private static String browser(Random random) {
    return String.format(
        Locale.ROOT,
        "Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/%d.0.%d.%d",
        random.nextInt(40),
        random.nextInt(2_000),
        random.nextInt(200));
  }

  /** Picks the first values far more often than the last. */
  private static String popular(List<String> values, Random random) {
    return values.get((int) (values.size() * Math.pow(random.nextDouble(), 4)));
  }
}
