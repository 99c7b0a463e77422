package io.raftlog.examples.ledger;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/**
 * The part of the scenario that forgets one account holder. Checks that the holder's key leaves
 * every member's files, and that another holder's name stays readable.
 */
record Forgetting(List<TellerProcess> tellers, Path directory) {
  private static final String FORGOTTEN_NAME = "Lovelace";
  private static final String RETAINED_NAME = "Kahn";

  /** Names the holders of two accounts, forgets the first holder, and returns the violations. */
  List<String> run(String forgotten, String retained) throws IOException, InterruptedException {
    TellerProcess first = tellers.get(0);
    first.request("set-name name-1 %s %s".formatted(forgotten, FORGOTTEN_NAME));
    first.request("set-name name-2 %s %s".formatted(retained, RETAINED_NAME));
    byte[] key = HexFormat.of().parseHex(first.request("reveal-key " + forgotten));
    List<String> violations = new ArrayList<>();
    for (TellerProcess teller : tellers) {
      checkName(teller, forgotten, FORGOTTEN_NAME, violations);
      while (!isStored(key, teller)) {
        Thread.sleep(50); // A follower may still be writing. The scenario has a time limit.
      }
    }
    System.out.println("found the key of %s in the files of every member".formatted(forgotten));

    String offset = first.request("forget " + forgotten);
    for (TellerProcess teller : tellers) {
      teller.request("erase " + offset);
      boolean isStored = isStored(key, teller);
      if (isStored) {
        violations.add("%s confirmed the erasure, but still stores the key".formatted(teller.id));
      }
      System.out.println(
          "forgot %s on %s: the key is %s of its files"
              .formatted(forgotten, teller.id, isStored ? "still in one" : "in none"));
      checkName(teller, forgotten, PrivacyDesk.UNKNOWN, violations);
      checkName(teller, retained, RETAINED_NAME, violations);
    }
    return violations;
  }

  private static void checkName(
      TellerProcess teller, String account, String expected, List<String> violations)
      throws IOException, InterruptedException {
    String name = teller.request("name " + account);
    if (!name.equals(expected)) {
      violations.add(
          "%s, account %s: the holder must be %s, but was %s"
              .formatted(teller.id, account, expected, name));
    }
  }

  /** Searches for each half of the key, because a block boundary in a file can split the key. */
  private boolean isStored(byte[] key, TellerProcess teller) throws IOException {
    int half = key.length / 2;
    String start = new String(key, 0, half, ISO_8859_1);
    String end = new String(key, half, half, ISO_8859_1);
    try (Stream<Path> paths = Files.walk(directory.resolve(teller.id))) {
      for (Path file : paths.filter(Files::isRegularFile).toList()) {
        // Skip empty files, which include the lock files that Windows would not let us read.
        String content = Files.size(file) == 0 ? "" : Files.readString(file, ISO_8859_1);
        if (content.contains(start) || content.contains(end)) {
          return true;
        }
      }
      return false;
    } catch (NoSuchFileException deletedMeanwhile) {
      return isStored(key, teller);
    } catch (UncheckedIOException e) {
      if (e.getCause() instanceof NoSuchFileException) {
        return isStored(key, teller);
      }
      throw e;
    }
  }
}
