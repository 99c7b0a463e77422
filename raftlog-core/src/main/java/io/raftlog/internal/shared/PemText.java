package io.raftlog.internal.shared;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The contents of a PEM file, without the lines that are commented out with {@code #}. */
public record PemText(Path file, String text) {
  /**
   * The maximum size of a PEM file: 4 MiB, which is many times the size of a Linux distribution's
   * public CA certificates.
   */
  private static final int MAX_FILE_BYTES = 4 << 20;

  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(?:([A-Za-z0-9+/=\\s]*)-----END \\1-----)?");

  /** A block with this label contains several certificates. */
  private static final String BUNDLE_LABEL = "PKCS7";

  private static final Set<String> CERTIFICATE_LABELS =
      Set.of("CERTIFICATE", "X509 CERTIFICATE", "TRUSTED CERTIFICATE", BUNDLE_LABEL);

  /** The text between a BEGIN line and its END line. */
  public record Block(String label, String base64) {
    public byte[] decode() {
      return Base64.getMimeDecoder().decode(base64);
    }
  }

  public static PemText read(Path file) throws IOException {
    String text;
    try {
      text = TextInput.read(file, MAX_FILE_BYTES);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          e.getMessage()
              + ". If the file is binary, convert it to PEM, for example with `openssl x509 -inform der`",
          e);
    }
    return new PemText(
        file,
        text.lines()
            .filter(line -> !line.stripLeading().startsWith("#"))
            .collect(Collectors.joining("\n")));
  }

  /** Returns the blocks that have one of the labels, in the order of the file. */
  public List<Block> blocks(Set<String> labels) {
    List<Block> blocks = new ArrayList<>();
    for (Matcher block = BLOCK.matcher(text); block.find(); ) {
      String label = block.group(1);
      if (labels.contains(label)) {
        if (block.group(2) == null) {
          throw new IllegalArgumentException(
              "%s is incomplete: a %s block has no END line".formatted(file, label));
        }
        blocks.add(new Block(label, block.group(2)));
      }
    }
    return blocks;
  }

  public boolean hasCertificate() {
    return !blocks(CERTIFICATE_LABELS).isEmpty();
  }

  /** Returns the file's certificates, and throws if there is none. */
  public List<X509Certificate> certificates() {
    List<X509Certificate> certificates = new ArrayList<>();
    for (Block block : blocks(CERTIFICATE_LABELS)) {
      try {
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        var der = new ByteArrayInputStream(block.decode());
        if (block.label().equals(BUNDLE_LABEL)) {
          factory.generateCertificates(der).forEach(c -> certificates.add((X509Certificate) c));
        } else {
          certificates.add((X509Certificate) factory.generateCertificate(der));
        }
      } catch (CertificateException | IllegalArgumentException e) {
        throw new IllegalArgumentException(
            "%s has a damaged certificate: %s".formatted(file, e), e);
      }
    }
    if (certificates.isEmpty()) {
      throw new IllegalArgumentException(
          "%s has no line -----BEGIN CERTIFICATE-----; check that it is the right file"
              .formatted(file));
    }
    return List.copyOf(certificates);
  }

  /** Returns only the file's path, because the text may be a private key. */
  @Override
  public String toString() {
    return file.toString();
  }
}
