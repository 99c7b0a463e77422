package io.raftlog;

import io.raftlog.internal.shared.ReloadedFile;
import io.raftlog.internal.shared.TextInput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@link ClientAccess#ofFile}: reads the file, and reloads it when it changes.
 * Thread-safe.
 */
final class AccessFile implements ClientAccess {
  private static final Logger LOG = LoggerFactory.getLogger(AccessFile.class);
  private static final int MAX_FILE_BYTES = 64 << 20;

  private record Rules(
      Map<String, ClientRights> byDigest, List<ClientRights> principals, List<String> warnings) {}

  private final ReloadedFile<Rules> rules;

  AccessFile(Path file, Map<String, String> environment) {
    this.rules =
        new ReloadedFile<>(
            "access rules",
            file,
            path -> read(path, environment),
            loaded -> loaded.warnings().forEach(warning -> LOG.warn("{}", warning)));
  }

  private static Rules read(Path file, Map<String, String> environment) {
    try {
      AccessRules parsed =
          new AccessRules(file.toString(), TextInput.read(file, MAX_FILE_BYTES), environment);
      return new Rules(parsed.byDigest(), parsed.principals(), parsed.warnings());
    } catch (IOException e) {
      throw new IllegalArgumentException("cannot read the access rules: " + e, e);
    }
  }

  @Override
  public Optional<ClientRights> authenticate(String token) {
    return Optional.ofNullable(rules.get().byDigest().get(Tokens.digest(token)));
  }

  @Override
  public List<ClientRights> principals() {
    return rules.lastLoaded().principals();
  }
}
