package io.raftlog.spring.internal.payloads;

import io.raftlog.spring.internal.payloads.Differences.Difference;
import io.raftlog.spring.internal.payloads.Differences.Kind;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.CreatorProperty;
import tools.jackson.databind.deser.DeserializationProblemHandler;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.util.ClassUtil;

/** Makes a copy of a Jackson 3 mapper report to the {@link Differences} in a read's attributes. */
final class ComparingJackson3 extends ValueDeserializerModifier {
  private static final long serialVersionUID = 1;

  private ComparingJackson3() {}

  static JsonMapper copyOf(JsonMapper mapper) {
    SimpleModule module = new SimpleModule(ComparingJackson3.class.getName());
    module.setDeserializerModifier(new ComparingJackson3());
    return mapper.rebuild().addModule(module).addHandler(new UnknownFields()).build();
  }

  @Override
  public ValueDeserializer<?> modifyDeserializer(
      DeserializationConfig config,
      BeanDescription.Supplier description,
      ValueDeserializer<?> deserializer) {
    return description.getBeanClass().isPrimitive()
        ? new Primitive(deserializer, null)
        : deserializer;
  }

  /** Returns null in a separate read that a custom deserializer has started. */
  private static @Nullable Differences differencesIn(DeserializationContext context) {
    return (Differences) context.getAttribute(Differences.class);
  }

  private static final class UnknownFields extends DeserializationProblemHandler {
    @Override
    public boolean handleUnknownProperty(
        DeserializationContext context,
        JsonParser parser,
        ValueDeserializer<?> deserializer,
        Object beanOrClass,
        String name) {
      Differences differences = differencesIn(context);
      if (differences == null) {
        return false;
      }
      differences.addUnknown(beanOrClass, name);
      parser.skipChildren();
      return true;
    }
  }

  private static final class Primitive extends DelegatingDeserializer {
    /** Null until Jackson assigns this deserializer to a constructor's parameter. */
    private final @Nullable Difference ifAbsent;

    Primitive(ValueDeserializer<?> delegate, @Nullable Difference ifAbsent) {
      super(delegate);
      this.ifAbsent = ifAbsent;
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> delegate) {
      return new Primitive(delegate, ifAbsent);
    }

    @Override
    public ValueDeserializer<?> createContextual(
        DeserializationContext context, @Nullable BeanProperty owner) {
      ValueDeserializer<?> delegate = super.createContextual(context, owner).getDelegatee();
      if (!(owner instanceof CreatorProperty parameter)
          || parameter.isIgnorable()
          || parameter.getMember() == null) {
        return delegate;
      }
      Class<?> type = parameter.getMember().getDeclaringClass();
      String name = parameter.getName();
      boolean isWritten =
          context.introspectBeanDescription(context.constructType(type)).findProperties().stream()
              .anyMatch(property -> property.getName().equals(name) && property.couldSerialize());
      return new Primitive(
          delegate, new Difference(isWritten ? Kind.ABSENT : Kind.NEVER_WRITTEN, type, name));
    }

    @Override
    public Object getAbsentValue(DeserializationContext context) {
      Differences differences = differencesIn(context);
      if (ifAbsent == null || differences == null) {
        return getDelegatee().getAbsentValue(context);
      }
      differences.add(ifAbsent);
      return ClassUtil.defaultValue(handledType());
    }
  }
}
