package io.raftlog.admin.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class RouteTest {
  @Test
  void shouldHaveExactlyTheDocumentedRoutes() throws IOException {
    String page = Files.readString(Path.of("..", "docs", "reference", "http.md"));

    assertThat(
            Pattern.compile("(GET|POST) /v1/[a-z/-]+")
                .matcher(page)
                .results()
                .map(MatchResult::group)
                .distinct())
        .containsExactlyInAnyOrderElementsOf(Route.all().stream().map(Route::toString).toList());
  }
}
