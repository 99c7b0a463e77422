package io.raftlog.internal.format.entry;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import net.jpountz.lz4.LZ4Factory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;

/** Tests both codecs in a class loader of their own, as in a Spring Boot jar. */
@Tag("jdk")
@Tag("slow")
@EnabledOnOs(value = OS.LINUX, disabledReason = "lz4-java has no library for some other systems")
class Lz4Test {
  private final SplittableRandom random = new SplittableRandom(2);

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldUseTheNativeLibraryIfItLoads(boolean hasLibrary) throws Exception {
    try (LoadedLz4 lz4 = new LoadedLz4(hasLibrary)) {
      assertThat(lz4.isNative()).isEqualTo(hasLibrary);
    }
  }

  @Test
  void shouldReadTheBlocksOfTheOtherCodec() throws Exception {
    try (LoadedLz4 nativeCodec = new LoadedLz4(true);
        LoadedLz4 javaCodec = new LoadedLz4(false)) {
      for (int i = 0; i < 600; i++) {
        byte[] plain = someBytes(i < 300 ? i + 1 : random.nextInt(1, 1 << random.nextInt(8, 20)));

        assertReads(javaCodec, nativeCodec.compress(plain), plain);
        assertReads(nativeCodec, javaCodec.compress(plain), plain);
      }
    }
  }

  private static void assertReads(LoadedLz4 lz4, byte[] block, byte[] plain) throws Exception {
    byte[] decompressed = new byte[plain.length];
    assertThat(lz4.tryDecompress(block, decompressed)).isTrue();
    assertThat(Arrays.mismatch(decompressed, plain)).isEqualTo(-1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldRejectATruncatedBlockOrAWrongOutputLength(boolean hasLibrary) throws Exception {
    try (LoadedLz4 lz4 = new LoadedLz4(hasLibrary)) {
      byte[] plain = someBytes(2_000);
      byte[] block = lz4.compress(plain);

      for (int end = 0; end < block.length; end++) {
        assertThat(lz4.tryDecompress(Arrays.copyOf(block, end), new byte[plain.length])).isFalse();
      }
      assertThat(lz4.tryDecompress(block, new byte[plain.length - 1])).isFalse();
      assertThat(lz4.tryDecompress(block, new byte[plain.length + 1])).isFalse();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldRejectALengthThatAnIntCannotHold(boolean hasLibrary) throws Exception {
    byte[] block = new byte[9 << 20];
    Arrays.fill(block, (byte) 255);

    try (LoadedLz4 lz4 = new LoadedLz4(hasLibrary)) {
      assertThat(lz4.tryDecompress(block, new byte[100])).isFalse();
    }
  }

  /** Generates data that compresses to matches and literals of varied lengths and distances. */
  private byte[] someBytes(int length) {
    byte[] bytes = new byte[length];
    int longest = random.nextInt(2, 20);
    for (int at = 0; at < length; ) {
      int back = random.nextInt(Math.min(at, 1 << random.nextInt(18)) + 1);
      int end = Math.min(length, at + 1 + random.nextInt(1 << random.nextInt(longest)));
      for (; at < end; at++) {
        bytes[at] = back % 5 == 0 ? (byte) random.nextInt() : bytes[at - back];
      }
    }
    return bytes;
  }

  /** A separate copy of {@link Lz4} and lz4-java, with or without the native library's file. */
  private static final class LoadedLz4 implements AutoCloseable {
    private final URLClassLoader loader;
    private final Class<?> lz4;

    LoadedLz4(boolean hasLibrary) throws ClassNotFoundException {
      URL[] jars =
          Stream.of(Lz4.class, LZ4Factory.class, Logger.class)
              .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
              .toArray(URL[]::new);
      loader =
          new URLClassLoader(jars, ClassLoader.getPlatformClassLoader()) {
            @Override
            public @Nullable URL findResource(String name) {
              return hasLibrary || !name.contains("liblz4") ? super.findResource(name) : null;
            }
          };
      lz4 = loader.loadClass(Lz4.class.getName());
    }

    boolean isNative() throws ReflectiveOperationException {
      return (boolean) lz4.getMethod("isNative").invoke(null);
    }

    byte[] compress(byte[] plain) throws ReflectiveOperationException {
      return (byte[])
          lz4.getMethod("tryCompress", ByteBuffer.class, int.class, int.class, int.class)
              .invoke(null, ByteBuffer.wrap(plain), plain.length, 0, Integer.MAX_VALUE);
    }

    boolean tryDecompress(byte[] block, byte[] plain) throws ReflectiveOperationException {
      return (boolean)
          lz4.getMethod("tryDecompress", byte[].class, byte[].class).invoke(null, block, plain);
    }

    @Override
    public void close() throws IOException {
      loader.close();
    }
  }
}
