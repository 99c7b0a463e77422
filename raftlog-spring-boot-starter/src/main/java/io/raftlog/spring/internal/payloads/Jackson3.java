package io.raftlog.spring.internal.payloads;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import io.raftlog.spring.internal.payloads.FieldChanges.Differences;
import io.raftlog.spring.internal.payloads.JacksonFailure.Kind;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.deser.BeanDeserializerBuilder;
import tools.jackson.databind.deser.DeserializationProblemHandler;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.exc.InvalidTypeIdException;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsonFormatVisitors.JsonFormatVisitorWrapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.node.BigIntegerNode;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.util.ClassUtil;
import tools.jackson.databind.util.NameTransformer;
import tools.jackson.databind.util.TokenBuffer;

/** The adapter for Jackson 3. Loaded only if that version is present. */
@SuppressWarnings("serial") // Nothing here is serialized.
record Jackson3(JsonMapper mapper) implements Mapper {
  static JacksonConverter converter(ListableBeanFactory beans) {
    JsonMapper mapper =
        beans
            .getBeanProvider(JsonMapper.class)
            .getIfAvailable(() -> JsonMapper.builder().findAndAddModules().build());
    JacksonConverter.requireCopyable(mapper.getClass());
    return new JacksonConverter(new Jackson3(mapper), true, Strictness.of(beans, "spring.jackson"));
  }

  static @Nullable JsonMapper findBean(ListableBeanFactory beans) {
    return beans.getBeanProvider(JsonMapper.class).getIfAvailable();
  }

  static JacksonFailure failureOf(Exception failure) {
    if (!(failure instanceof JacksonException mapping)) {
      return JacksonFailure.NONE;
    }
    String path =
        mapping.getPath().stream()
            .map(each -> JacksonFailure.step(each.from(), each.getPropertyName(), each.getIndex()))
            .collect(Collectors.joining());
    if (failure instanceof InvalidDefinitionException e) {
      return new JacksonFailure(Kind.OTHER, raw(e.getType()), path, e.getOriginalMessage());
    }
    if (failure instanceof InvalidTypeIdException e) {
      Kind kind = e.getTypeId() == null ? Kind.MISSING_TYPE_ID : Kind.UNKNOWN_TYPE_ID;
      return new JacksonFailure(kind, raw(e.getBaseType()), path, null);
    }
    return failure instanceof MismatchedInputException e
        ? new JacksonFailure(Kind.MISMATCHED_INPUT, e.getTargetType(), path, null)
        : new JacksonFailure(Kind.OTHER, null, path, null);
  }

  private static @Nullable Class<?> raw(@Nullable JavaType type) {
    return type == null ? null : type.getRawClass();
  }

  @Override
  public byte[] write(@Nullable Object value, @Nullable Type declared) {
    return declared == null
        ? mapper.writeValueAsBytes(value)
        : mapper.writerFor(mapper.constructType(declared)).writeValueAsBytes(value);
  }

  @Override
  public @Nullable Object read(byte[] payload, Type type) {
    return mapper.readValue(payload, mapper.constructType(type));
  }

  @Override
  public List<Property> written(Class<?> type) {
    // Only a visitor is given a context, with which it can find a serializer.
    var visitor = new JsonFormatVisitorWrapper.Base();
    mapper.acceptJsonFormatVisitor(type, visitor);
    var serializer = visitor.getContext().findValueSerializer(type);
    return propertiesOf(serializer.properties(), mapper.serializationConfig(), type);
  }

  private static List<Property> propertiesOf(
      Iterator<? extends BeanProperty> properties, MapperConfig<?> config, Class<?> owner) {
    List<Property> found = new ArrayList<>();
    while (properties.hasNext()) {
      BeanProperty each = properties.next();
      found.add(
          new Property(
              each.getName(),
              each.findAliases(config).stream().map(PropertyName::getSimpleName).toList(),
              each.getType().getRawClass(),
              each.getMember() == null ? null : each.getMember().getMember(),
              config instanceof SerializationConfig
                  ? each.getAnnotation(JsonSerialize.class) != null
                  : each.getAnnotation(JsonDeserialize.class) != null
                      || each.getType().hasHandlers(),
              each.findPropertyInclusion(config, owner),
              each::getAnnotation));
    }
    return found;
  }

  @Override
  public Mapper forStorage() {
    JsonMapper.Builder copy =
        mapper
            .rebuild()
            .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
            .disable(DateTimeFeature.WRITE_DATES_WITH_CONTEXT_TIME_ZONE)
            .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
            .enable(MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS)
            .addModule(
                new SimpleModule("Fields").setDeserializerModifier(new InitialValues(mapper)))
            .addHandler(new EnumNames());
    SerializationConfig config = mapper.serializationConfig();
    boolean usesZone = config.isEnabled(DateTimeFeature.WRITE_DATES_WITH_CONTEXT_TIME_ZONE);
    var zone = usesZone && config.hasExplicitTimeZone() ? config.getTimeZone() : null;
    for (Class<?> time : TIMES) {
      copy.withConfigOverride(
          time, each -> each.setFormat(Mapper.timeFormat(time, each.getFormat(), zone)));
    }
    return new Jackson3(copy.build());
  }

  @Override
  public Mapper seeingAllFields() {
    var copy = mapper.rebuild();
    copy.changeDefaultVisibility(all -> all.withFieldVisibility(Visibility.ANY));
    return new Jackson3(copy.build());
  }

  @Override
  public Mapper checking(ReadChecks checks) {
    var modifier =
        new ValueSerializerModifier() {
          @Override
          public ValueSerializer<?> modifySerializer(
              SerializationConfig config,
              BeanDescription.Supplier bean,
              ValueSerializer<?> serializer) {
            checks.classCheck.run(bean.getBeanClass());
            return serializer;
          }
        };
    var module = new SimpleModule("Checks").setSerializerModifier(modifier);
    module.setDeserializerModifier(new Reads(checks));
    var copy =
        mapper.rebuild().addModule(module).disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT);
    boolean isStrict = checks.strictness.rejectsExtraFields();
    copy.configure(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES, isStrict);
    return new Jackson3(copy.build());
  }

  /** Jackson 3 stores a constant's {@code toString}, but Jackson 2 has stored its name. */
  private static final class EnumNames extends DeserializationProblemHandler {
    @Override
    public Object handleWeirdStringValue(
        DeserializationContext context, Class<?> type, String text, String problem) {
      return Stream.<Object>of(type.isEnum() ? type.getEnumConstants() : new Object[0])
          .filter(constant -> ((Enum<?>) constant).name().equals(text))
          .findAny()
          .orElse(NOT_HANDLED);
    }

    @Override
    public Object handleWeirdKey(
        DeserializationContext context, Class<?> type, String text, String problem) {
      return handleWeirdStringValue(context, type, text, problem);
    }
  }

  /** Wraps Jackson's own deserializers, so that the checks follow names and subtypes. */
  private static final class Reads extends ValueDeserializerModifier {
    private final ReadChecks checks;

    Reads(ReadChecks checks) {
      this.checks = checks;
    }

    @Override
    public BeanDeserializerBuilder updateBuilder(
        DeserializationConfig config,
        BeanDescription.Supplier bean,
        BeanDeserializerBuilder builder) {
      var build = builder.getBuildMethod();
      JavaType type = build == null ? bean.getType() : build.getType();
      if (!builder.getValueInstantiator().canCreateUsingDelegate()) {
        checks.add(
            bean.getBeanClass(),
            new ReadClass(
                type.getRawClass(),
                propertiesOf(builder.getProperties(), config, type.getRawClass()),
                build != null,
                builder.getAnySetter() != null,
                bean.get().getIgnoredPropertyNames(),
                config.getDefaultPropertyIgnorals(bean.getBeanClass(), bean.getClassInfo()),
                config.classIntrospectorInstance().introspectClassAnnotations(type)
                    ::getAnnotation));
      }
      return builder;
    }

    @Override
    public ValueDeserializer<?> modifyDeserializer(
        DeserializationConfig config,
        BeanDescription.Supplier bean,
        ValueDeserializer<?> standard) {
      FieldChanges changes =
          standard instanceof BeanDeserializerBase ? checks.fieldsOf(bean.getBeanClass()) : null;
      boolean isScalar = checks.checksScalar(standard, standard.handledType());
      return changes != null || isScalar ? new Checked(standard, changes) : standard;
    }

    /** Checks an object if it has {@code changes}, or else a scalar. */
    private final class Checked extends DelegatingDeserializer {
      private final @Nullable FieldChanges changes;
      private final NumberCheck numbers = checks.numbersOf(getDelegatee(), handledType());

      Checked(ValueDeserializer<?> delegate, @Nullable FieldChanges changes) {
        super(delegate);
        this.changes = changes;
      }

      @Override
      protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> delegate) {
        return new Checked(delegate, changes);
      }

      @Override
      public Object getAbsentValue(DeserializationContext context) {
        boolean isZero = checks.isZeroIfAbsent(handledType());
        return isZero ? ClassUtil.defaultValue(handledType()) : super.getAbsentValue(context);
      }

      /** The enclosing object checks these fields, because only it sees the unknown fields. */
      @Override
      @SuppressWarnings("unchecked") // Every deserializer returns an Object.
      public ValueDeserializer<Object> unwrappingDeserializer(
          DeserializationContext context, NameTransformer names) {
        return changes == null
            ? this
            : (ValueDeserializer<Object>) getDelegatee().unwrappingDeserializer(context, names);
      }

      @Override
      public ValueDeserializer<?> createContextual(
          DeserializationContext context, @Nullable BeanProperty owner) {
        var checked = super.createContextual(context, owner);
        if (changes == null || !(checked.getDelegatee() instanceof BeanDeserializerBase bean)) {
          return checked;
        }
        Mapper.Annotated annotated = owner == null ? null : owner::getAnnotation;
        return new Checked(bean, changes.in(annotated, bean.isCaseInsensitive()));
      }

      @Override
      public Object deserialize(JsonParser parser, DeserializationContext context) {
        JsonToken token = parser.currentToken();
        // The parser is already at a field if Jackson has consumed a polymorphic type id.
        if (changes != null
            && (token == JsonToken.START_OBJECT || token == JsonToken.PROPERTY_NAME)) {
          return readObject(parser, context, changes);
        }
        boolean isDecimal = token == JsonToken.VALUE_NUMBER_FLOAT;
        int safeLength = isDecimal ? numbers.safeDecimalLength : numbers.safeWholeLength;
        boolean mayChange = token.isNumeric() && parser.getStringLength() > safeLength;
        var whole = mayChange ? numbers.apply(parser.getString(), isDecimal) : null;
        return whole == null
            ? super.deserialize(parser, context)
            : context.readTreeAsValue(BigIntegerNode.valueOf(whole), handledType());
      }

      private Object readObject(
          JsonParser parser, DeserializationContext context, FieldChanges changes) {
        TokenBuffer object = context.bufferForInputBuffering(parser).deserialize(parser, context);
        Map<String, String> fields = new LinkedHashMap<>();
        JsonParser names = object.asParserOnFirstToken(context);
        for (; names.nextValue() != JsonToken.END_OBJECT; names.skipChildren()) {
          fields.put(names.currentName(), names.getString());
        }
        var event = Differences.of(context.getAttribute(Differences.class));
        context.setAttribute(Differences.class, event); // A context lasts for one event.
        changes.check(fields, null, event);
        Object value = super.deserialize(object.asParserOnFirstToken(context), context);
        changes.check(fields, value, event);
        return value;
      }
    }
  }
}
