package io.raftlog;

import io.raftlog.internal.support.RateLimit;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@link ClientAccess#ofFile}. Any thread. Tokens are looked up by their digests, so the
 * time of a lookup tells nothing about them.
 */
final class AccessFile implements ClientAccess {
  private static final Logger LOG = LoggerFactory.getLogger(AccessFile.class);
  private static final int MIN_TOKEN_CHARS = 16;

  private final Path file;
  private final RateLimit checks = new RateLimit(TimeUnit.SECONDS.toNanos(1));
  private final RateLimit warnings = RateLimit.forWarnings();
  private volatile Map<String, ClientRights> byDigest;

  AccessFile(Path file) {
    this.file = file;
    this.byDigest = read(file);
  }

  @Override
  public Optional<ClientRights> authenticate(String token) {
    if (checks.isDue(System.nanoTime())) {
      reload();
    }
    return Optional.ofNullable(byDigest.get(digest(token)));
  }

  private void reload() {
    try {
      Map<String, ClientRights> found = read(file);
      if (!found.equals(byDigest)) {
        byDigest = found;
        LOG.info("access={} has changed: tokens={}", file, found.size());
      }
    } catch (IllegalArgumentException e) {
      if (warnings.isDue(System.nanoTime())) {
        LOG.error("the rules of access stay as they were: {}", e.getMessage());
      }
    }
  }

  private static Map<String, ClientRights> read(Path file) {
    List<String> lines;
    try {
      lines = Files.readString(file).replaceFirst("^\uFEFF", "").lines().toList();
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException(file + " is not in UTF-8; save it so", e);
    } catch (IOException e) {
      throw new IllegalArgumentException("cannot read the rules of access: " + e, e);
    }
    Principals principals = new Principals();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i).replace('\u00A0', ' ').replaceFirst("(^|\\s)#.*", "").strip();
      try {
        if (!line.isEmpty()) {
          principals.add(line.split("\\s+", 4));
        }
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException(file + ", line " + (i + 1) + ": " + e.getMessage(), e);
      }
    }
    if (principals.byName.isEmpty()) {
      throw new IllegalArgumentException(file + " names no principal");
    }
    Map<String, ClientRights> found = new HashMap<>();
    principals.nameByDigest.forEach(
        (digest, name) -> found.put(digest, principals.byName.get(name)));
    return found;
  }

  /** Collects the lines of a file. Its messages never quote a line, which may hold a token. */
  private static final class Principals {
    final Map<String, ClientRights> byName = new HashMap<>();
    final Map<String, String> nameByDigest = new HashMap<>();
    private String current = "";

    void add(String[] words) {
      String keyword = words[0].toLowerCase(Locale.ROOT);
      ClientRights rights = byName.get(current);
      if (keyword.equals("principal") && words.length == 2) {
        current = words[1];
        check(
            byName.put(current, ClientRights.of(current)) == null, "this principal is named twice");
      } else if (rights == null) {
        throw new IllegalArgumentException("expected \"principal NAME\"");
      } else if (keyword.equals("token") && words.length == 2) {
        check(
            nameByDigest.put(digestOfNew(words[1]), current) == null, "this token is given twice");
      } else if (keyword.equals("allow") && words.length > 2) {
        byName.put(current, allow(rights, words));
      } else if (keyword.equals("max-producers") && words.length == 2) {
        byName.put(current, rights.withMaxProducers(number(words[1])));
      } else if (keyword.equals("max-subscriptions") && words.length == 2) {
        byName.put(current, rights.withMaxSubscriptions(number(words[1])));
      } else {
        throw new IllegalArgumentException(
            "expected \"principal NAME\", \"token TOKEN\", \"allow ACTIONS LOGS [NAMES]\", \"max-producers N\" or \"max-subscriptions N\"");
      }
    }

    /** The names apply to those of the actions that have names. */
    private static ClientRights allow(ClientRights rights, String[] words) {
      if (words[1].equalsIgnoreCase("all")) {
        check(words.length == 3, "\"all\" takes only a pattern of logs");
        return rights.allowAll(words[2]);
      }
      List<ClientRights.Action> actions =
          Stream.of(words[1].split(",", -1)).map(Principals::action).toList();
      boolean hasNames = actions.stream().anyMatch(ClientRights.Action::hasNames);
      ClientRights wider = rights;
      for (ClientRights.Action action : actions) {
        wider =
            words.length == 3 || (hasNames && !action.hasNames())
                ? wider.allow(action, words[2])
                : wider.allow(action, words[2], words[3]);
      }
      return wider;
    }

    private static ClientRights.Action action(String word) {
      return Stream.of(ClientRights.Action.values())
          .filter(action -> action.name().equalsIgnoreCase(word))
          .findAny()
          .orElseThrow(
              () ->
                  new IllegalArgumentException(
                      "the actions are \"all\", or some of read,append,subscribe,submit,ask,trim without spaces"));
    }

    private static int number(String word) {
      check(word.matches("[0-9]{1,9}"), "expected a number of plain digits");
      return Integer.parseInt(word);
    }
  }

  private static void check(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }

  /** Checks a token that is to admit clients. */
  static String digestOfNew(String token) {
    check(
        token.strip().length() >= MIN_TOKEN_CHARS,
        "a token needs at least 16 characters; `openssl rand -hex 16` makes one");
    return digest(token.strip());
  }

  static String digest(String token) {
    try {
      return HexFormat.of()
          .formatHex(
              MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
