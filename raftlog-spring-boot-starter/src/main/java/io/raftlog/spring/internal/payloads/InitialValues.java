package io.raftlog.spring.internal.payloads;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.deser.BeanDeserializerBuilder;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.bean.PropertyValueBuffer;
import tools.jackson.databind.deser.std.StdValueInstantiator;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.introspect.PotentialCreator;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.util.ClassUtil;

/**
 * Lets an absent field keep its initial value with Jackson 3, as it does with Jackson 2.
 * Thread-safe.
 *
 * <p>Jackson 3 prefers an unannotated constructor with arguments to the one without, and passes it
 * zero (or null) for an absent field. That constructor still runs, because it may validate or copy
 * its arguments. A field that it leaves at zero is then copied from an object that the other
 * constructor has created, unless the writer leaves out a zero, which the absence then stands for.
 */
@SuppressWarnings("serial") // Never serialized.
final class InitialValues extends ValueDeserializerModifier {
  /** Writes sample objects, to find out what the application's mapper leaves out. */
  private final JsonMapper sampler;

  private final Mapper application;

  InitialValues(JsonMapper application) {
    this.application = new Jackson3(application);
    SimpleModule module = new SimpleModule("Samples").setSerializerModifier(new Samples());
    sampler = application.rebuild().addModule(module).build();
  }

  /** Leaves a final field to the constructor if Jackson cannot create its value. */
  @Override
  public List<BeanPropertyDefinition> updateProperties(
      DeserializationConfig config,
      BeanDescription.Supplier bean,
      List<BeanPropertyDefinition> properties) {
    return properties.stream().filter(each -> !isDerived(each)).toList();
  }

  private boolean isDerived(BeanPropertyDefinition property) {
    return property.hasField()
        && property.getField().equals(property.getMutator())
        && !property.isExplicitlyIncluded()
        && Modifier.isFinal(property.getField().getModifiers())
        && application.probe(property.getRawPrimaryType()).defect() != null;
  }

  @Override
  public BeanDeserializerBuilder updateBuilder(
      DeserializationConfig config,
      BeanDescription.Supplier bean,
      BeanDeserializerBuilder builder) {
    ValueInstantiator standard = builder.getValueInstantiator();
    // Kotlin's module has its own instantiator, which applies the defaults of the parameters.
    if (standard.getClass() == StdValueInstantiator.class
        && standard.canCreateUsingDefault()
        && !bean.isRecordType()) {
      PotentialCreator preferred = bean.get().getPotentialCreators().propertiesBased;
      if (preferred != null && !preferred.isAnnotated() && !preferred.hasExplicitNames()) {
        builder.setValueInstantiator(
            new Filling(standard, SingletonSupplier.of(() -> findFields(standard, preferred))));
      }
    }
    return builder;
  }

  /** Returns the fields that keep their initial values, by the index of their parameter. */
  private Map<Integer, Field> findFields(ValueInstantiator standard, PotentialCreator preferred) {
    Map<Integer, Field> fields = new HashMap<>();
    for (int i = 0; i < preferred.paramCount(); i++) {
      String name = preferred.implicitNameSimple(i);
      Field field = name == null ? null : ReflectionUtils.findField(standard.getValueClass(), name);
      if (field != null
          && !Modifier.isStatic(field.getModifiers())
          && storesZero(standard, field)) {
        fields.put(i, field);
      }
    }
    return fields;
  }

  /** Whether a zero in place of the field's initial value changes the JSON, but removes no name. */
  private boolean storesZero(ValueInstantiator standard, Field field) {
    try {
      Object sample = standard.getDefaultCreator().call();
      JsonNode initial = sampler.valueToTree(sample);
      field.setAccessible(true);
      field.set(sample, zeroOf(field));
      JsonNode zero = sampler.valueToTree(sample);
      return !zero.equals(initial) && zero.propertyNames().containsAll(initial.propertyNames());
    } catch (Exception e) {
      // Without a sample, as when its constructor throws, the field is left to Jackson.
      return false;
    }
  }

  private static @Nullable Object zeroOf(Field field) {
    return field.getType().isPrimitive() ? ClassUtil.defaultValue(field.getType()) : null;
  }

  private static final class Filling extends ValueInstantiator.Delegating {
    private final Supplier<Map<Integer, Field>> fields;

    Filling(ValueInstantiator standard, Supplier<Map<Integer, Field>> fields) {
      super(standard);
      this.fields = fields;
    }

    @Override
    public Object createFromObjectWith(
        DeserializationContext context,
        SettableBeanProperty[] parameters,
        PropertyValueBuffer arguments) {
      Object value = super.createFromObjectWith(context, parameters, arguments);
      // Created for each event, because an initial value can be mutable.
      Object initial = null;
      for (SettableBeanProperty each : parameters) {
        Field field =
            arguments.hasParameter(each) ? null : fields.get().get(each.getCreatorIndex());
        if (field != null
            && Objects.equals(ReflectionUtils.getField(field, value), zeroOf(field))) {
          initial = initial == null ? createUsingDefault(context) : initial;
          ReflectionUtils.setField(field, value, ReflectionUtils.getField(field, initial));
        }
      }
      return value;
    }
  }

  /** Writes null for a getter that fails, as a computed getter often does on an empty sample. */
  private static final class Samples extends ValueSerializerModifier {
    @Override
    public List<BeanPropertyWriter> changeProperties(
        SerializationConfig config, BeanDescription.Supplier bean, List<BeanPropertyWriter> all) {
      all.replaceAll(each -> each.getClass() == BeanPropertyWriter.class ? lenient(each) : each);
      return all;
    }

    private static BeanPropertyWriter lenient(BeanPropertyWriter standard) {
      return new BeanPropertyWriter(standard) {
        @Override
        public void serializeAsProperty(
            Object sample, JsonGenerator json, SerializationContext context) {
          try {
            super.serializeAsProperty(sample, json, context);
          } catch (Exception e) {
            json.writeNullProperty(getName());
          }
        }
      };
    }
  }
}
