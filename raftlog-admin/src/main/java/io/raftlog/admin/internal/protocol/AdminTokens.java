package io.raftlog.admin.internal.protocol;

import io.raftlog.internal.shared.CredentialFiles;
import io.raftlog.internal.shared.TextInput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Checks the form of an admin token. The exceptions never show the token. */
public final class AdminTokens {
  private static final Pattern TOKEN = Pattern.compile("[!-~]{16,256}");

  private AdminTokens() {}

  /** Returns the token without surrounding white space or a byte order mark. */
  public static String check(String token) {
    return check("admin token", token);
  }

  /** Like {@link #check(String)}, with the name that the exception uses for the token. */
  public static String check(String name, String token) {
    String stripped = TextInput.stripToken(token);
    if (!TOKEN.matcher(stripped).matches()) {
      throw new IllegalArgumentException(
          "the %s must have 16 to 256 ASCII characters without spaces;".formatted(name)
              + " make one with `openssl rand -hex 32`");
    }
    return stripped;
  }

  public static String read(Path file) throws IOException {
    return check(CredentialFiles.readToken(file));
  }
}
