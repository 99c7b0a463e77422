package io.raftlog.threads;

import java.lang.reflect.Field;
import java.security.Provider;
import java.security.SecureRandomSpi;
import java.security.Security;
import java.util.AbstractSet;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Resets the JDK's global state before each schedule, so that a seed gives the same schedule in
 * every JVM. The seed then also determines a node's election timeouts and ids. This class uses
 * private fields of JDK 25.
 */
final class SeededJdk {
  /** Above the ids of the JVM's own threads. */
  private static final long FIRST_THREAD_ID = 1_000_000;

  private static SplittableRandom secureBytes = new SplittableRandom(0);

  private SeededJdk() {}

  /** Replaces the state that differs between JVMs. Call this once, before the first schedule. */
  static void install() throws ReflectiveOperationException {
    Security.insertProviderAt(new SeededProvider(), 1);
    // These two fields randomize the iteration order of Set.of and Map.of.
    overwrite("java.util.ImmutableCollections", "SALT32L", "putLong", long.class, 1L);
    overwrite("java.util.ImmutableCollections", "REVERSE", "putBoolean", boolean.class, false);
    // Thread pools add themselves to this set, for thread dumps. Adding to the JDK's concurrent set
    // would take a number of steps that depends on the pools of earlier schedules.
    overwrite(
        "jdk.internal.vm.ThreadContainers",
        "CONTAINER_REGISTRY",
        "putReference",
        Object.class,
        new DiscardingSet());
  }

  /** Prepares the JDK for a schedule. No thread of an earlier schedule may be running. */
  static void reset(long seed) throws ReflectiveOperationException {
    secureBytes = new SplittableRandom(seed);
    ((AtomicLong) read("java.util.SplittableRandom", "defaultGen")).set(secureBytes.nextLong());
    ((AtomicLong) read("java.util.concurrent.ThreadLocalRandom", "seeder"))
        .set(secureBytes.nextLong());
    // ThreadLocalRandom also mixes the id of its thread into every number.
    Object nextThreadId = read("java.lang.Thread$ThreadIdentifiers", "NEXT_TID_OFFSET");
    unsafe("putLong", List.of(long.class, long.class), nextThreadId, FIRST_THREAD_ID);
  }

  private static Object read(String type, String staticField) throws ReflectiveOperationException {
    Field field = Class.forName(type).getDeclaredField(staticField);
    field.setAccessible(true);
    return field.get(null);
  }

  /** Sets a static final field with the method {@code put} of {@code Unsafe}. */
  private static void overwrite(
      String type, String name, String put, Class<?> valueType, Object value)
      throws ReflectiveOperationException {
    Field field = Class.forName(type).getDeclaredField(name);
    Object base = unsafe("staticFieldBase", List.of(Field.class), field);
    Object offset = unsafe("staticFieldOffset", List.of(Field.class), field);
    unsafe(put, List.of(Object.class, long.class, valueType), base, offset, value);
  }

  private static Object unsafe(String method, List<Class<?>> parameters, Object... arguments)
      throws ReflectiveOperationException {
    Object unsafe = read("jdk.internal.misc.Unsafe", "theUnsafe");
    return unsafe
        .getClass()
        .getMethod(method, parameters.toArray(Class<?>[]::new))
        .invoke(unsafe, arguments);
  }

  private static final class DiscardingSet extends AbstractSet<Object> {
    @Override
    public boolean add(Object element) {
      return true;
    }

    @Override
    public Iterator<Object> iterator() {
      return Collections.emptyIterator();
    }

    @Override
    public int size() {
      return 0;
    }
  }

  @SuppressWarnings("serial") // Never serialized.
  private static final class SeededProvider extends Provider {
    SeededProvider() {
      super("seeded", "1", "Reproducible random bytes for tests");
      putService(
          new Service(this, "SecureRandom", "seeded", SeededBytes.class.getName(), null, null) {
            @Override
            public Object newInstance(@Nullable Object parameter) {
              return new SeededBytes();
            }
          });
    }
  }

  @SuppressWarnings("serial") // Never serialized.
  private static final class SeededBytes extends SecureRandomSpi {
    @Override
    protected void engineSetSeed(byte[] seed) {}

    @Override
    protected void engineNextBytes(byte[] bytes) {
      secureBytes.nextBytes(bytes);
    }

    @Override
    protected byte[] engineGenerateSeed(int length) {
      byte[] bytes = new byte[length];
      engineNextBytes(bytes);
      return bytes;
    }
  }
}
