package io.raftlog.spring.internal.payloads;

import io.raftlog.Message;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/**
 * Warns once for each pair of types that an application uses on one log under the same default
 * name. A collision is not an error, because the types may be two views of one event. Thread-safe.
 */
public final class TypeCollisions {
  private record Use(String log, Type type, boolean isRead) {}

  private record Name(String log, String simpleName) {}

  private static final Logger LOG = LoggerFactory.getLogger(TypeCollisions.class);

  /** Bounds the memory if an application keeps creating logs. Further uses are not checked. */
  private static final int MAX_USES = 10_000;

  private final Set<Use> checked = ConcurrentHashMap.newKeySet();
  private final ReentrantLock lock = new ReentrantLock();
  private final Map<Name, List<ResolvableType>> typesByName = new HashMap<>();

  /** Checks the types of a listener or decider. */
  public void checkReader(String log, PayloadReader reader) {
    reader.acceptedTypes().forEach(type -> check(new Use(log, type, true)));
  }

  /** Checks the class of an appended value. */
  public void checkValue(String log, Object value) {
    if (!(value instanceof Message)) {
      check(new Use(log, ClassUtils.getUserClass(TypeNames.classOf(value)), false));
    }
  }

  private void check(Use use) {
    if (checked.contains(use) || checked.size() >= MAX_USES || !checked.add(use)) {
      return;
    }
    ResolvableType type = ResolvableType.forType(use.type());
    Class<?> raw = type.toClass();
    // A class that is written under another name still reads records with its simple name.
    if (!TypeNames.of(raw).isEmpty()
        && !TypeNames.explicit(raw).contains(raw.getSimpleName())
        && (use.isRead() || writesSimpleName(type))) {
      claim(new Name(use.log(), raw.getSimpleName()), type);
    }
  }

  private void claim(Name name, ResolvableType type) {
    lock.lock();
    try {
      List<ResolvableType> others = typesByName.computeIfAbsent(name, key -> new ArrayList<>());
      if (others.stream().anyMatch(other -> other.toString().equals(type.toString()))) {
        return;
      }
      for (ResolvableType other : others) {
        if (collide(other, type)) {
          LOG.warn(
              "log={} {} and {} both have the type name \"{}\", so the records of each are also read as the other; give each event its own class and name both with @RaftLogType, or give both the same explicit name if they are views of one event",
              name.log(),
              other,
              type,
              name.simpleName());
        }
      }
      others.add(type);
    } finally {
      lock.unlock();
    }
  }

  private static boolean collide(ResolvableType first, ResolvableType second) {
    // An appended value has no type arguments, so it matches every use of its class.
    boolean differ =
        first.toClass() != second.toClass()
            || (!first.hasUnresolvableGenerics() && !second.hasUnresolvableGenerics());
    return differ && (writesSimpleName(first) || writesSimpleName(second));
  }

  private static boolean writesSimpleName(ResolvableType type) {
    return TypeNames.of(type.toClass()).get(0).equals(type.toClass().getSimpleName());
  }
}
