"""What you would write instead of `jackdaw produce --schema` and `jackdaw consume --registry`.

    schema-pipe.py produce BROKER REGISTRY TOPIC SCHEMA_FILE < JSON_LINES
    schema-pipe.py consume BROKER REGISTRY TOPIC COUNT

It produces Avro, Protobuf or JSON Schema, and consumes Avro. A .proto file needs its descriptor
beside it, in place of the module that protoc would generate.
"""

import json
import sys
from pathlib import Path

from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.serialization import MessageField, SerializationContext

verb, broker, url, topic, last = sys.argv[1:]
registry = SchemaRegistryClient({"url": url})
context = SerializationContext(topic, MessageField.VALUE)


def create_serializer(path):
    if path.suffix == ".avsc":
        from confluent_kafka.schema_registry.avro import AvroSerializer

        return AvroSerializer(registry, path.read_text())
    if path.suffix == ".json":
        from confluent_kafka.schema_registry.json_schema import JSONSerializer

        return JSONSerializer(path.read_text(), registry)

    from confluent_kafka.schema_registry.protobuf import ProtobufSerializer
    from google.protobuf import descriptor_pool, message_factory

    file = descriptor_pool.Default().AddSerializedFile(path.with_suffix(".desc").read_bytes())
    message = message_factory.GetMessageClass(file.message_types_by_name["Order"])
    serialize = ProtobufSerializer(message, registry)
    # The constructor is several times faster than json_format.
    return lambda fields, context: serialize(message(**fields), context)


if verb == "produce":
    serialize = create_serializer(Path(last))
    producer = Producer({"bootstrap.servers": broker, "queue.buffering.max.messages": 10_000_000})
    for line in sys.stdin:
        producer.produce(topic, serialize(json.loads(line), context))
    sys.exit(producer.flush() > 0)

from confluent_kafka.schema_registry.avro import AvroDeserializer

deserialize = AvroDeserializer(registry)
settings = {"group.id": "unused", "enable.auto.commit": False, "queued.min.messages": 10_000_000}
consumer = Consumer({"bootstrap.servers": broker, **settings})
partitions = consumer.list_topics(topic).topics[topic].partitions
consumer.assign([TopicPartition(topic, partition, 0) for partition in partitions])
left = int(last)
while left > 0:
    for message in consumer.consume(min(left, 1000), 1):
        print(json.dumps(deserialize(message.value(), context)))
        left -= 1
consumer.close()
