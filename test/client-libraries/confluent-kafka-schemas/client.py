"""confluent-kafka with a schema registry, as test/client-libraries/README.md says."""
import json
import sys
from decimal import Decimal

from confluent_kafka import OFFSET_BEGINNING, Consumer, Producer, TopicPartition
from confluent_kafka.schema_registry import Schema, SchemaReference, SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory, timestamp_pb2

bootstrap, url, prefix = sys.argv[1:]
registry = SchemaRegistryClient({"url": url})


def step(name, action):
    try:
        action()
        print(f"ok {name}", flush=True)
    except Exception as error:
        print(f"fail {name} {error!r}", flush=True)


def check(got, expected):
    if got != expected:
        raise Exception(f"{got!r} instead of {expected!r}")


def failure_of(action):
    """The error with which an action fails."""
    try:
        action()
    except Exception as error:
        return error
    raise Exception("accepted")


def through_kafka(topic, serializer, deserializer, value):
    """Writes the value, and returns it as a consumer reads it."""
    context = SerializationContext(topic, MessageField.VALUE)
    producer = Producer({"bootstrap.servers": bootstrap})
    producer.produce(topic, serializer(value, context))
    check(producer.flush(30), 0)
    consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": topic})
    consumer.assign([TopicPartition(topic, 0, OFFSET_BEGINNING)])
    message = consumer.poll(30)
    consumer.close()
    return deserializer(message.value(), context)


customer = {"type": "record", "name": "Customer", "namespace": "shop",
            "fields": [{"name": "name", "type": "string"}]}
order = {"type": "record", "name": "Order", "namespace": "shop", "fields": [
    {"name": "id", "type": "long"},
    {"name": "price", "type": {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2}},
    {"name": "note", "type": ["null", "string"], "default": None},
    {"name": "customer", "type": "shop.Customer"}]}


def avro():
    registry.register_schema(f"{prefix}-customer", Schema(json.dumps(customer), "AVRO"))
    schema = Schema(json.dumps(order), "AVRO", [SchemaReference("shop.Customer", f"{prefix}-customer", 1)])
    value = {"id": 2**60, "price": Decimal("12.50"), "note": "äß€😀", "customer": {"name": "Ann"}}
    got = through_kafka(f"{prefix}-avro", AvroSerializer(registry, schema), AvroDeserializer(registry), value)
    check(got, value)


def message_class():
    """What protoc makes of two .proto files, one of which imports the other."""
    pool = descriptor_pool.DescriptorPool()
    pool.AddSerializedFile(timestamp_pb2.DESCRIPTOR.serialized_pb)
    string, message = descriptor_pb2.FieldDescriptorProto.TYPE_STRING, descriptor_pb2.FieldDescriptorProto.TYPE_MESSAGE
    one = descriptor_pb2.FieldDescriptorProto.LABEL_OPTIONAL
    for name, imports, fields in [
        ("Customer", [], [("name", string, None)]),
        ("Order", [f"{prefix}-Customer.proto", "google/protobuf/timestamp.proto"],
         [("customer", message, ".shop.Customer"), ("at", message, ".google.protobuf.Timestamp")]),
    ]:
        file = descriptor_pb2.FileDescriptorProto(name=f"{prefix}-{name}.proto", package="shop", syntax="proto3",
                                                  dependency=imports)
        described = file.message_type.add(name=name)
        for number, (field, kind, type_name) in enumerate(fields, 1):
            described.field.add(name=field, number=number, type=kind, type_name=type_name, label=one)
        pool.AddSerializedFile(file.SerializeToString())
    return message_factory.GetMessageClass(pool.FindMessageTypeByName("shop.Order"))


def protobuf():
    Order = message_class()
    value = Order(customer={"name": "äß€😀"}, at={"seconds": 1})
    # A client keeps the text of what it registers, but the deserializer needs a descriptor.
    reader = SchemaRegistryClient({"url": url})
    got = through_kafka(f"{prefix}-protobuf", ProtobufSerializer(Order, registry),
                        ProtobufDeserializer(Order, schema_registry_client=reader), value)
    check(got, value)


def json_schema():
    subject = f"{prefix}-json-customer"
    registry.register_schema(subject, Schema(json.dumps({"type": "object", "required": ["name"]}), "JSON"))
    schema = Schema(json.dumps({"$schema": "http://json-schema.org/draft-07/schema#", "title": "Order",
                                "type": "object", "properties": {"customer": {"$ref": "customer.json"}}}),
                    "JSON", [SchemaReference("customer.json", subject, 1)])
    value = {"customer": {"name": "äß€😀"}}
    serializer = JSONSerializer(schema, registry)
    got = through_kafka(f"{prefix}-json", serializer, JSONDeserializer(schema, schema_registry_client=registry), value)
    check(got, value)
    context = SerializationContext(f"{prefix}-json", MessageField.VALUE)
    check("name" in str(failure_of(lambda: serializer({"customer": {}}, context))), True)


def refused():
    """A schema that readers of the older one cannot read."""
    subject = f"{prefix}-refused"
    text = Schema(json.dumps(customer), "AVRO")
    registry.register_schema(subject, text)
    other = {**customer, "fields": [{"name": "age", "type": "int"}]}
    check(registry.test_compatibility(subject, Schema(json.dumps(other), "AVRO")), False)
    refusal = failure_of(lambda: registry.register_schema(subject, Schema(json.dumps(other), "AVRO")))
    check((refusal.http_status_code, refusal.error_code), (409, 40901))
    registry.set_compatibility(subject, "NONE")
    check(registry.get_compatibility(subject), "NONE")
    registry.register_schema(subject, Schema(json.dumps(other), "AVRO"))
    check(registry.get_versions(subject), [1, 2])


def found():
    subject = f"{prefix}-refused"
    schema = Schema(json.dumps(customer), "AVRO")
    first = registry.lookup_schema(subject, schema)
    check(first.version, 1)
    check(json.loads(registry.get_schema(first.schema_id).schema_str), customer)
    check(registry.get_latest_version(subject).version, 2)
    check(subject in registry.get_subjects(), True)
    check(registry.delete_subject(subject), [1, 2])
    check(registry.delete_subject(subject, permanent=True), [1, 2])
    check(failure_of(lambda: registry.get_versions(subject)).error_code, 40401)


step("avro", avro)
step("protobuf", protobuf)
step("json", json_schema)
step("refused", refused)
step("found", found)
