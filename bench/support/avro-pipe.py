"""What you would write instead of `jackdaw produce --schema` and `jackdaw consume --registry`.

    avro-pipe.py produce BROKER REGISTRY TOPIC SCHEMA_FILE < JSON_LINES
    avro-pipe.py consume BROKER REGISTRY TOPIC COUNT
"""

import json
import sys

from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.serialization import MessageField, SerializationContext

verb, broker, url, topic, last = sys.argv[1:]
registry = SchemaRegistryClient({"url": url})
context = SerializationContext(topic, MessageField.VALUE)

if verb == "produce":
    with open(last) as schema:
        serialize = AvroSerializer(registry, schema.read())
    producer = Producer({"bootstrap.servers": broker, "queue.buffering.max.messages": 10_000_000})
    for line in sys.stdin:
        producer.produce(topic, serialize(json.loads(line), context))
    sys.exit(producer.flush() > 0)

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
