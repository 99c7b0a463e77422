package io.raftlog.internal.shared;

import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * Reads tokens and certificates from files, in the same way as all of raftlog's modules. A file
 * must be UTF-8, and may have byte order marks, any line endings, and white space around its lines.
 * Thread-safe.
 */
public final class CredentialFiles {
  /**
   * The maximum size of a token file: 32 KiB, which is more than the longest token that a member
   * accepts.
   */
  private static final int MAX_TOKEN_FILE_BYTES = 32 << 10;

  private CredentialFiles() {}

  /**
   * Reads a token. An exception never contains the token.
   *
   * @param file a file that contains only the token
   * @return the token, without surrounding white space
   * @throws IOException if the file cannot be read
   * @throws IllegalArgumentException if the file is empty, is not UTF-8, or exceeds 32 KiB
   */
  public static String readToken(Path file) throws IOException {
    String token = TextInput.read(file, MAX_TOKEN_FILE_BYTES).strip();
    if (token.isEmpty()) {
      throw new IllegalArgumentException("the token file %s is empty".formatted(file));
    }
    return token;
  }

  /**
   * Reads the certificates in a PEM file. Other text, such as comments or a key, is ignored.
   *
   * @param file a file with a certificate chain, or with CA certificates
   * @return at least one certificate, in the order of the file
   * @throws IOException if the file cannot be read
   * @throws IllegalArgumentException if the file is not UTF-8, has no certificate, has an
   *     incomplete or corrupt certificate, or exceeds 4 MiB
   */
  public static List<X509Certificate> readCertificates(Path file) throws IOException {
    return PemText.read(file).certificates();
  }
}
