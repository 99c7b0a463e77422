package io.raftlog.spring.internal.payloads;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBuilder;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.impl.SetterlessProperty;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.exc.InvalidDefinitionException;
import com.fasterxml.jackson.databind.exc.InvalidTypeIdException;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.BigIntegerNode;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.util.ClassUtil;
import com.fasterxml.jackson.databind.util.NameTransformer;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import io.raftlog.spring.internal.payloads.FieldChanges.Differences;
import io.raftlog.spring.internal.payloads.JacksonFailure.Kind;
import java.io.IOException;
import java.lang.reflect.Member;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;

/** The adapter for Jackson 2. Loaded only if that version is present. */
@SuppressWarnings("serial") // Nothing here is serialized.
record Jackson2(ObjectMapper mapper) implements Mapper {
  static JacksonConverter converter(ListableBeanFactory beans) {
    ObjectMapper bean = findBean(beans);
    ObjectMapper mapper = bean == null ? new ObjectMapper().findAndRegisterModules() : bean;
    JacksonConverter.requireCopyable(mapper.getClass());
    if (!writesJson(mapper)) {
      // Switching to JSON would make the stored records unreadable.
      LoggerFactory.getLogger(JsonConverters.class)
          .warn(
              "payloads are stored as {} instead of JSON, because the application's only or primary ObjectMapper is a {}; define a PayloadConverter bean to choose the format, and keep it able to read the stored records",
              mapper.getFactory().getFormatName(),
              mapper.getClass().getName());
    }
    Strictness strictness = Strictness.of(beans, "spring.jackson", "spring.jackson2");
    return new JacksonConverter(new Jackson2(mapper), writesJson(mapper), strictness);
  }

  /** Returns the only or primary mapper, or else the only mapper that writes JSON. */
  static @Nullable ObjectMapper findBean(ListableBeanFactory beans) {
    ObjectProvider<ObjectMapper> mappers = beans.getBeanProvider(ObjectMapper.class);
    if (mappers.getIfUnique() != null) {
      return mappers.getObject();
    }
    List<ObjectMapper> json = mappers.stream().filter(Jackson2::writesJson).toList();
    return json.size() == 1 ? json.get(0) : mappers.getIfAvailable();
  }

  private static boolean writesJson(ObjectMapper mapper) {
    // An application's own subclass of JsonFactory has no format name.
    String format = mapper.getFactory().getFormatName();
    return format == null || format.equals("JSON");
  }

  static JacksonFailure failureOf(Exception failure) {
    if (!(failure instanceof JsonMappingException mapping)) {
      return JacksonFailure.NONE;
    }
    String path =
        mapping.getPath().stream()
            .map(each -> JacksonFailure.step(each.getFrom(), each.getFieldName(), each.getIndex()))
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
  public byte[] write(@Nullable Object value, @Nullable Type declared) throws IOException {
    return declared == null
        ? mapper.writeValueAsBytes(value)
        : mapper.writerFor(mapper.constructType(declared)).writeValueAsBytes(value);
  }

  @Override
  public @Nullable Object read(byte[] payload, Type type) throws IOException {
    return mapper.readValue(payload, mapper.constructType(type));
  }

  @Override
  public List<Property> written(Class<?> type) throws IOException {
    var serializer = mapper.getSerializerProviderInstance().findValueSerializer(type);
    return propertiesOf(serializer.properties(), mapper.getSerializationConfig(), type);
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
    ObjectMapper copy =
        copy(new SimpleModule("ComputedLists").setDeserializerModifier(new ComputedLists()))
            .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
            .disable(SerializationFeature.WRITE_DATES_WITH_CONTEXT_TIME_ZONE)
            .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID);
    SerializationConfig config = mapper.getSerializationConfig();
    boolean usesZone = config.isEnabled(SerializationFeature.WRITE_DATES_WITH_CONTEXT_TIME_ZONE);
    var zone = usesZone && config.hasExplicitTimeZone() ? config.getTimeZone() : null;
    for (Class<?> time : TIMES) {
      var override = copy.configOverride(time);
      override.setFormat(Mapper.timeFormat(time, override.getFormat(), zone));
    }
    return new Jackson2(copy);
  }

  @Override
  public Mapper seeingAllFields() {
    return new Jackson2(copy().setVisibility(PropertyAccessor.FIELD, Visibility.ANY));
  }

  @Override
  public Mapper checking(ReadChecks checks) {
    var modifier =
        new BeanSerializerModifier() {
          @Override
          public JsonSerializer<?> modifySerializer(
              SerializationConfig config, BeanDescription bean, JsonSerializer<?> serializer) {
            checks.classCheck.run(bean.getBeanClass());
            return serializer;
          }
        };
    var module = new SimpleModule("Checks").setSerializerModifier(modifier);
    module.setDeserializerModifier(new Reads(checks));
    var copy = copy(module).disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT);
    boolean isStrict = checks.strictness.rejectsExtraFields();
    copy.configure(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES, isStrict);
    return new Jackson2(copy);
  }

  /** {@link ObjectMapper#copy} fails for a subclass that does not override it. */
  private ObjectMapper copy(SimpleModule... modules) {
    return new ObjectMapper(mapper) {}.registerModules(modules);
  }

  /** Wraps Jackson's own deserializers, so that the checks follow names and subtypes. */
  private static final class Reads extends BeanDeserializerModifier {
    private final ReadChecks checks;

    Reads(ReadChecks checks) {
      this.checks = checks;
    }

    @Override
    public BeanDeserializerBuilder updateBuilder(
        DeserializationConfig config, BeanDescription bean, BeanDeserializerBuilder builder) {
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
                bean.getIgnoredPropertyNames(),
                config.getDefaultPropertyIgnorals(bean.getBeanClass(), bean.getClassInfo()),
                config.introspectClassAnnotations(type).getClassInfo()::getAnnotation));
      }
      return builder;
    }

    @Override
    public JsonDeserializer<?> modifyDeserializer(
        DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> standard) {
      FieldChanges changes =
          standard instanceof BeanDeserializerBase ? checks.fieldsOf(bean.getBeanClass()) : null;
      boolean isScalar = checks.checksScalar(standard, standard.handledType());
      return changes != null || isScalar ? new Checked(standard, changes) : standard;
    }

    /** Checks an object if it has {@code changes}, or else a scalar. */
    private final class Checked extends DelegatingDeserializer {
      private final @Nullable FieldChanges changes;
      private final NumberCheck numbers = checks.numbersOf(getDelegatee(), handledType());

      Checked(JsonDeserializer<?> delegate, @Nullable FieldChanges changes) {
        super(delegate);
        this.changes = changes;
      }

      @Override
      protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> delegate) {
        return new Checked(delegate, changes);
      }

      @Override
      public Object getAbsentValue(DeserializationContext context) throws JsonMappingException {
        boolean isZero = checks.isZeroIfAbsent(handledType());
        return isZero ? ClassUtil.defaultValue(handledType()) : super.getAbsentValue(context);
      }

      /** The enclosing object checks these fields, because only it sees the unknown fields. */
      @Override
      @SuppressWarnings("unchecked") // Every deserializer returns an Object.
      public JsonDeserializer<Object> unwrappingDeserializer(NameTransformer names) {
        return changes == null
            ? this
            : (JsonDeserializer<Object>) getDelegatee().unwrappingDeserializer(names);
      }

      @Override
      public JsonDeserializer<?> createContextual(
          DeserializationContext context, @Nullable BeanProperty owner)
          throws JsonMappingException {
        var checked = super.createContextual(context, owner);
        if (changes == null || !(checked.getDelegatee() instanceof BeanDeserializerBase bean)) {
          return checked;
        }
        Mapper.Annotated annotated = owner == null ? null : owner::getAnnotation;
        return new Checked(bean, changes.in(annotated, bean.isCaseInsensitive()));
      }

      @Override
      public Object deserialize(JsonParser parser, DeserializationContext context)
          throws IOException {
        JsonToken token = parser.currentToken();
        // The parser is already at a field if Jackson has consumed a polymorphic type id.
        if (changes != null && (token == JsonToken.START_OBJECT || token == JsonToken.FIELD_NAME)) {
          return readObject(parser, context, changes);
        }
        boolean isDecimal = token == JsonToken.VALUE_NUMBER_FLOAT;
        int safeLength = isDecimal ? numbers.safeDecimalLength : numbers.safeWholeLength;
        boolean mayChange = token.isNumeric() && parser.getTextLength() > safeLength;
        var whole = mayChange ? numbers.apply(parser.getText(), isDecimal) : null;
        return whole == null
            ? super.deserialize(parser, context)
            : context.readTreeAsValue(BigIntegerNode.valueOf(whole), handledType());
      }

      private Object readObject(
          JsonParser parser, DeserializationContext context, FieldChanges changes)
          throws IOException {
        TokenBuffer object = context.bufferForInputBuffering(parser).deserialize(parser, context);
        Map<String, String> fields = new LinkedHashMap<>();
        JsonParser names = object.asParserOnFirstToken();
        for (; names.nextValue() != JsonToken.END_OBJECT; names.skipChildren()) {
          fields.put(names.currentName(), names.getText());
        }
        var event = Differences.of(context.getAttribute(Differences.class));
        context.setAttribute(Differences.class, event); // A context lasts for one event.
        changes.check(fields, null, event);
        Object value = super.deserialize(object.asParserOnFirstToken(), context);
        changes.check(fields, value, event);
        return value;
      }
    }
  }

  /**
   * Keeps Jackson 2 from adding the stored elements to a list or map that a getter computes, which
   * fails or duplicates them. A getter is computed if every field of its class is read by itself,
   * as in a record.
   */
  private static final class ComputedLists extends BeanDeserializerModifier {
    @Override
    public BeanDeserializerBuilder updateBuilder(
        DeserializationConfig config, BeanDescription bean, BeanDeserializerBuilder builder) {
      Set<Member> unread = new HashSet<>();
      bean.getClassInfo().fields().forEach(field -> unread.add(field.getMember()));
      bean.findProperties().stream()
          .filter(each -> each.hasField() && each.couldSerialize())
          .forEach(each -> unread.remove(each.getField().getMember()));
      for (BeanPropertyDefinition each : bean.findProperties()) {
        if ((unread.isEmpty() || bean.getBeanClass().isRecord())
            && builder.findProperty(each.getFullName()) instanceof SetterlessProperty) {
          builder.removeProperty(each.getFullName());
          builder.addIgnorable(each.getName());
        }
      }
      return builder;
    }
  }
}
