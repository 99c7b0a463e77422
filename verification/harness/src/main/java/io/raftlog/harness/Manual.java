package io.raftlog.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Reads the code blocks of the manual in a folder, so that a test runs what users copy. */
public record Manual(Path folder) {
  /** Returns the only fenced code block of a page that contains a text. */
  public String block(String page, String text) throws IOException {
    List<String> blocks =
        Pattern.compile("(?ms)^```\\w*\\n(.*?)^```$")
            .matcher(Files.readString(folder.resolve(page)))
            .results()
            .map(block -> block.group(1))
            .filter(block -> block.contains(text))
            .toList();
    TrialException.unless(
        blocks.size() == 1, page + " has " + blocks.size() + " code blocks that contain: " + text);
    return blocks.get(0);
  }
}
