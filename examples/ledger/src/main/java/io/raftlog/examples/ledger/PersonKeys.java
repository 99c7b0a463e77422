package io.raftlog.examples.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.RaftLogNode;
import io.raftlog.Replicated;
import io.raftlog.table.Table;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts each person's fields with a separate key, so that erasing the key makes the fields
 * unreadable (crypto-shredding). Persons are identified by opaque ids, which are never erased.
 * Thread-safe; every call blocks.
 *
 * @param table holds only these keys, in a log of its own
 */
record PersonKeys(Table table) {
  private static final int KEY_BYTES = 32;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BITS = 128;
  private static final SecureRandom RANDOM = new SecureRandom();

  /** Creates a person's key, unless the person already has a key or was forgotten. */
  void create(String person) {
    table.putIf(person, 0, random(KEY_BYTES)).join();
  }

  /**
   * Returns a random nonce followed by the ciphertext, so the result differs on every call.
   *
   * @throws IllegalStateException if the person was forgotten, or the key is missing
   */
  byte[] encrypt(String person, String field) {
    byte[] key =
        key(person).orElseThrow(() -> new IllegalStateException(person + " was forgotten"));
    byte[] nonce = random(NONCE_BYTES);
    try {
      byte[] encrypted = cipher(Cipher.ENCRYPT_MODE, key, nonce).doFinal(field.getBytes(UTF_8));
      return ByteBuffer.allocate(NONCE_BYTES + encrypted.length).put(nonce).put(encrypted).array();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot encrypt a field of " + person, e);
    }
  }

  /**
   * Decrypts a result of {@link #encrypt}, or returns empty if the person was forgotten.
   *
   * @throws IllegalStateException if the key is missing, or does not match the field
   */
  Optional<String> decrypt(String person, byte[] stored) {
    Optional<byte[]> key = key(person);
    if (key.isEmpty()) {
      return Optional.empty();
    }
    try {
      Cipher cipher = cipher(Cipher.DECRYPT_MODE, key.get(), stored);
      byte[] field = cipher.doFinal(stored, NONCE_BYTES, stored.length - NONCE_BYTES);
      return Optional.of(new String(field, UTF_8));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the key of " + person + " does not match the field", e);
    }
  }

  /**
   * Returns a person's key, or empty if the person was forgotten. A missing key is an error, so
   * that a lost key is not mistaken for an erased key.
   */
  Optional<byte[]> key(String person) {
    Table.Entry entry = table.get(person).join();
    if (!entry.isPresent()) {
      throw new IllegalStateException("the key of " + person + " is missing");
    }
    return Optional.of(entry.value()).filter(key -> key.length > 0);
  }

  /** Replaces the key with an empty value, so that a late request cannot create a new key. */
  void forget(String person) {
    table.put(person, new byte[0]).join();
  }

  /**
   * Trims the keys of all forgotten persons from the table's log. Returns the offset to pass to
   * {@link RaftLogNode#eraseTrimmed} on each member.
   */
  long purge(RaftLogNode member) {
    Replicated<?> stateMachine = member.findReplicated(table.logId()).orElseThrow();
    long offset = stateMachine.snapshot().join();
    // That offset may lie inside a batch, and only whole batches can be erased. A second snapshot
    // allows a trim beyond the batch.
    member.log(table.logId()).trimBefore(stateMachine.snapshot().join()).join();
    return offset;
  }

  /** Creates a cipher whose nonce is the start of {@code nonce}. */
  private static Cipher cipher(int mode, byte[] key, byte[] nonce) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(TAG_BITS, nonce, 0, NONCE_BYTES));
    return cipher;
  }

  private static byte[] random(int length) {
    byte[] bytes = new byte[length];
    RANDOM.nextBytes(bytes);
    return bytes;
  }
}
