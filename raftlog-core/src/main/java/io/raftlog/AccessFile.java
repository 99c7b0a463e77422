package io.raftlog;

import io.raftlog.internal.shared.RateLimit;
import io.raftlog.internal.shared.TextInput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@link ClientAccess#ofFile}: reads the file, and reloads it when it changes.
 * Thread-safe.
 */
final class AccessFile implements ClientAccess {
  private static final Logger LOG = LoggerFactory.getLogger(AccessFile.class);

  private static final int MAX_FILE_BYTES = 64 << 20;

  private final Path file;
  private final Map<String, String> environment;
  private final RateLimit checks = new RateLimit(TimeUnit.SECONDS.toNanos(1));
  private final RateLimit warnings = RateLimit.forWarnings();
  private volatile Map<String, ClientRights> byDigest;
  private volatile List<ClientRights> principals;

  AccessFile(Path file, Map<String, String> environment) {
    this.file = file;
    this.environment = environment;
    AccessRules rules = read();
    this.byDigest = rules.byDigest();
    this.principals = rules.principals();
    logWarnings(rules);
  }

  @Override
  public Optional<ClientRights> authenticate(String token) {
    if (checks.isDue(System.nanoTime())) {
      reload();
    }
    return Optional.ofNullable(byDigest.get(Tokens.digest(token)));
  }

  @Override
  public List<ClientRights> principals() {
    return principals;
  }

  private void reload() {
    try {
      AccessRules rules = read();
      principals = rules.principals();
      Map<String, ClientRights> found = rules.byDigest();
      if (!found.equals(byDigest)) {
        byDigest = found;
        LOG.info("access={} reloaded the access rules: tokens={}", file, found.size());
        logWarnings(rules);
      }
    } catch (IllegalArgumentException e) {
      if (warnings.isDue(System.nanoTime())) {
        LOG.error(
            "cannot reload the access rules, so the previous rules stay in force: {}",
            e.getMessage());
      }
    }
  }

  private void logWarnings(AccessRules rules) {
    rules.warnings().forEach(warning -> LOG.warn("{}", warning));
  }

  private AccessRules read() {
    try {
      return new AccessRules(file.toString(), TextInput.read(file, MAX_FILE_BYTES), environment);
    } catch (IOException e) {
      throw new IllegalArgumentException("cannot read the access rules: " + e, e);
    }
  }
}
