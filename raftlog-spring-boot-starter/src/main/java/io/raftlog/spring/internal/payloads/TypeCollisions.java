package io.raftlog.spring.internal.payloads;

import io.raftlog.Message;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/**
 * Warns once for each case in which the type header cannot distinguish an application's classes on
 * one log. A collision is not an error, because the classes may be two views of one event.
 * Thread-safe.
 */
public final class TypeCollisions {
  private enum Role {
    PARAMETER,
    READ,
    WRITTEN
  }

  private record Use(String log, Type type, Role role) {}

  private record Name(String log, String typeName) {}

  private static final Logger LOG = LoggerFactory.getLogger(TypeCollisions.class);

  private static final String INHERITED_NAME_REMEDY =
      "give each subclass its own @RaftLogType, with the inherited name as an alias until the stored records are consumed; if a listener takes the supertype, first list the subclasses in its @JsonSubTypes or aliases";

  /** Bounds the memory if an application keeps creating logs. Further uses are not checked. */
  private static final int MAX_USES = 10_000;

  private final Set<Use> checked = ConcurrentHashMap.newKeySet();
  private final ReentrantLock lock = new ReentrantLock();
  private final Map<Name, List<ResolvableType>> typesByName = new HashMap<>();

  /** The first class that was appended under each inherited name. */
  private final Map<Name, Class<?>> writtenByInheritedName = new ConcurrentHashMap<>();

  /** Checks the types of a listener or decider. */
  public void checkReader(String log, PayloadReader reader) {
    AcceptedTypes accepted = reader.accepted();
    if (tryMarkChecked(new Use(log, accepted.type(), Role.PARAMETER))) {
      checkOptional(log, ResolvableType.forType(accepted.type()));
      checkInheritedNames(log, accepted);
      accepted.types().forEach(type -> checkSimpleName(new Use(log, type, Role.READ)));
    }
  }

  /** Checks the class of an appended value. */
  public void checkValue(String log, Object value) {
    if (value instanceof Message) {
      return;
    }
    Class<?> type = ClassUtils.getUserClass(TypeNames.classOf(value));
    Use use = new Use(log, type, Role.WRITTEN);
    if (tryMarkChecked(use)) {
      checkWrittenName(log, type);
      checkSimpleName(use);
    }
  }

  private boolean tryMarkChecked(Use use) {
    return !checked.contains(use) && checked.size() < MAX_USES && checked.add(use);
  }

  private static void checkOptional(String log, ResolvableType parameter) {
    Class<?> content = parameter.getGeneric().toClass();
    if (parameter.toClass() == Optional.class
        && !TypeNames.of(content).isEmpty()
        && !AcceptedTypes.isAbstract(content)) {
      LOG.warn(
          "log={} the parameter {} ignores the type header, so records of every type are read as {}; declare the parameter without Optional",
          log,
          parameter,
          content.getSimpleName());
    }
  }

  /** Warns without waiting for a second class, because another application may write that class. */
  private static void checkInheritedNames(String log, AcceptedTypes accepted) {
    for (Class<?> target : accepted.targetClasses()) {
      Class<?> source = TypeNames.sourceOf(target);
      if (!accepted.raw().isAssignableFrom(source)) {
        LOG.warn(
            "log={} {} inherits the type name \"{}\" from {}, so the records of every class with that name are read as {}; "
                + INHERITED_NAME_REMEDY,
            log,
            target.getName(),
            TypeNames.of(target).get(0),
            source.getName(),
            target.getSimpleName());
      }
    }
  }

  private void checkWrittenName(String log, Class<?> type) {
    if (TypeNames.sourceOf(type) == type
        || type.isAnonymousClass()
        || AcceptedTypes.hasTypeIdInPayload(type)) {
      return;
    }
    String name = TypeNames.of(type).get(0);
    Class<?> other = writtenByInheritedName.putIfAbsent(new Name(log, name), type);
    if (other != null) {
      LOG.warn(
          "log={} {} and {} are both written with the inherited type name \"{}\", so a listener for one class also receives the other; "
              + INHERITED_NAME_REMEDY,
          log,
          other.getName(),
          type.getName(),
          name);
    }
  }

  private void checkSimpleName(Use use) {
    ResolvableType type = ResolvableType.forType(use.type());
    Class<?> raw = type.toClass();
    // A class that is written under another name still reads records with its simple name.
    if (!TypeNames.of(raw).isEmpty()
        && !TypeNames.explicit(raw).contains(raw.getSimpleName())
        && (use.role() == Role.READ || writesSimpleName(type))) {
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
              name.typeName());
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
