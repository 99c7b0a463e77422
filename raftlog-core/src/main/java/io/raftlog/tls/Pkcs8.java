package io.raftlog.tls;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.security.PublicKey;
import java.util.Arrays;

/** Wraps a PKCS #1 (RSA) or SEC 1 (EC) private key in PKCS #8, the format that the JDK reads. */
final class Pkcs8 {
  private static final int INTEGER = 0x02;
  private static final int OCTET_STRING = 0x04;
  private static final int SEQUENCE = 0x30;

  /**
   * The high bit of a DER length byte. If it is set, the other seven bits give the number of
   * following bytes that hold the length.
   */
  private static final int LONG_FORM = 0x80;

  private Pkcs8() {}

  /** Returns the DER sequence of version 0, the public key's algorithm, and the private key. */
  static byte[] wrap(byte[] privateKey, PublicKey publicKey) {
    ByteArrayOutputStream fields = new ByteArrayOutputStream();
    fields.writeBytes(element(INTEGER, new byte[] {0}));
    // Copy the algorithm identifier, including any curve name, from the public key. It is the first
    // element of the public key's DER sequence.
    fields.writeBytes(element(SEQUENCE, firstContent(firstContent(publicKey.getEncoded()))));
    fields.writeBytes(element(OCTET_STRING, privateKey));
    return element(SEQUENCE, fields.toByteArray());
  }

  /** Returns the content of the first element in well-formed DER. */
  private static byte[] firstContent(byte[] der) {
    int length = Byte.toUnsignedInt(der[1]);
    int start = 2;
    if (length >= LONG_FORM) {
      int lengthBytes = length - LONG_FORM;
      length = new BigInteger(1, der, start, lengthBytes).intValueExact();
      start += lengthBytes;
    }
    return Arrays.copyOfRange(der, start, start + length);
  }

  private static byte[] element(int tag, byte[] content) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    int lengthBytes = 1;
    if (content.length >= LONG_FORM) {
      lengthBytes = Integer.BYTES - Integer.numberOfLeadingZeros(content.length) / Byte.SIZE;
      out.write(LONG_FORM | lengthBytes);
    }
    for (int i = lengthBytes - 1; i >= 0; i--) {
      out.write(content.length >>> (i * Byte.SIZE));
    }
    out.writeBytes(content);
    return out.toByteArray();
  }
}
