package io.raftlog.spring.internal.payloads;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.CreatorProperty;
import com.fasterxml.jackson.databind.deser.DeserializationProblemHandler;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.util.ClassUtil;
import io.raftlog.spring.internal.payloads.Differences.Difference;
import io.raftlog.spring.internal.payloads.Differences.Kind;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The Jackson 2 counterpart of {@link ComparingJackson3}. */
final class ComparingJackson2 extends BeanDeserializerModifier {
  private static final long serialVersionUID = 1;

  private ComparingJackson2() {}

  static ObjectMapper copyOf(ObjectMapper mapper) {
    SimpleModule module = new SimpleModule(ComparingJackson2.class.getName());
    module.setDeserializerModifier(new ComparingJackson2());
    return new TolerantJackson2.MapperCopy(mapper)
        .registerModule(module)
        .addHandler(new UnknownFields());
  }

  @Override
  public JsonDeserializer<?> modifyDeserializer(
      DeserializationConfig config, BeanDescription description, JsonDeserializer<?> deserializer) {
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
        JsonDeserializer<?> deserializer,
        Object beanOrClass,
        String name)
        throws IOException {
      Differences differences = differencesIn(context);
      if (differences == null) {
        return false;
      }
      differences.addUnknown(beanOrClass, name);
      parser.skipChildren();
      return true;
    }
  }

  @SuppressWarnings("serial") // Never serialized.
  private static final class Primitive extends DelegatingDeserializer {
    /** Null until Jackson assigns this deserializer to a constructor's parameter. */
    private final @Nullable Difference ifAbsent;

    Primitive(JsonDeserializer<?> delegate, @Nullable Difference ifAbsent) {
      super(delegate);
      this.ifAbsent = ifAbsent;
    }

    @Override
    protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> delegate) {
      return new Primitive(delegate, ifAbsent);
    }

    @Override
    public JsonDeserializer<?> createContextual(
        DeserializationContext context, @Nullable BeanProperty owner) throws JsonMappingException {
      JsonDeserializer<?> delegate = super.createContextual(context, owner).getDelegatee();
      if (!(owner instanceof CreatorProperty parameter)
          || parameter.isIgnorable()
          || parameter.getMember() == null) {
        return delegate;
      }
      Class<?> type = parameter.getMember().getDeclaringClass();
      String name = parameter.getName();
      boolean isWritten =
          context.getConfig().introspect(context.constructType(type)).findProperties().stream()
              .anyMatch(property -> property.getName().equals(name) && property.couldSerialize());
      return new Primitive(
          delegate, new Difference(isWritten ? Kind.ABSENT : Kind.NEVER_WRITTEN, type, name));
    }

    @Override
    public Object getAbsentValue(DeserializationContext context) throws JsonMappingException {
      Differences differences = differencesIn(context);
      if (ifAbsent == null || differences == null) {
        return getDelegatee().getAbsentValue(context);
      }
      differences.add(ifAbsent);
      return ClassUtil.defaultValue(handledType());
    }
  }
}
