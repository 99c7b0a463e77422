package io.raftlog.documents;

import static io.raftlog.documents.DocumentLinksTest.PROJECT;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.NodeStartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the reference explains every public exception and start reason. */
class ExceptionsPageTest {
  private static final Path PAGE = PROJECT.resolve("docs/reference/exceptions.md");
  private static final Pattern PUBLIC_EXCEPTION =
      Pattern.compile("public (?:[a-z-]+ )*class (\\w+)\\s+extends \\w*Exception\\b");

  @Test
  void shouldNameEveryPublicException() throws IOException {
    List<String> names = new ArrayList<>();
    for (Path source :
        DocumentLinksTest.files(
            PROJECT,
            Set.of(
                "target", ".git", "node_modules", "test", "internal", "examples", "verification"),
            Pattern.compile("\\w+\\.java"))) {
      // The subpackages of the storage and the transport are not exported.
      if (!Stream.of("rocksdb", "netty").anyMatch(source.getParent().getParent()::endsWith)) {
        PUBLIC_EXCEPTION
            .matcher(Files.readString(source))
            .results()
            .forEach(found -> names.add("`" + found.group(1) + "`"));
      }
    }

    assertThat(names).contains("`NodeStartException`", "`StorageException`");
    assertThat(Files.readString(PAGE)).contains(names);
  }

  @Test
  void shouldNameEveryStartReason() throws IOException {
    assertThat(Files.readString(PAGE))
        .contains(
            Stream.of(NodeStartException.Reason.values())
                .map(reason -> "`" + reason + "`")
                .toList());
  }
}
