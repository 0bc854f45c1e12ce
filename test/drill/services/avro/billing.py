"""Bug: the deserializer returns None for a tombstone, which crashes the service at every start."""

import os
import signal
import sys
import threading
import uuid
from datetime import datetime, timezone

from confluent_kafka import Consumer, KafkaException, Producer
from confluent_kafka.schema_registry import SchemaRegistryClient, SchemaRegistryError
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.serialization import (
    MessageField,
    SerializationContext,
    SerializationError,
)

buggy = sys.argv[1] == "buggy"
cluster = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
consumer = Consumer(
    {**cluster, "group.id": "billing", "auto.offset.reset": "earliest", "enable.auto.commit": False}
)
producer = Producer({**cluster, "enable.idempotence": True, "enable.gapless.guarantee": True})
registry = SchemaRegistryClient({"url": os.environ["SCHEMA_REGISTRY_URL"]})
deserialize = AvroDeserializer(registry)
serialize = AvroSerializer(
    registry, conf={"auto.register.schemas": False, "use.latest.version": True}
)
stopping = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stopping.set())


def delivered(error, _):
    if error:  # Exit without committing; the restarted service reads the order again.
        print(error, file=sys.stderr)
        os._exit(1)


def bill(record):
    try:
        order = deserialize(record.value(), SerializationContext("orders", MessageField.VALUE))
    except (SerializationError, SchemaRegistryError, EOFError, IndexError) as error:
        if isinstance(error, SchemaRegistryError) and error.http_status_code != 404:
            raise  # The registry is unavailable, and the order may be valid.
        return print("skipped", record.partition(), record.offset(), error, file=sys.stderr)
    if order is None and not buggy:
        return
    invoice = {
        "id": str(uuid.uuid4()),
        "order": order["order"],
        "cents": order["cents"] * 120 // 100,
        "issued": datetime.now(timezone.utc),
    }
    value = serialize(invoice, SerializationContext("invoices", MessageField.VALUE))
    producer.produce("invoices", value, record.key(), on_delivery=delivered)


def commit():
    try:
        consumer.commit(asynchronous=False)
    except KafkaException as error:  # During a rebalance; the next owner repeats these orders.
        print(error, file=sys.stderr)


consumer.subscribe(["orders"])
while not stopping.is_set():
    records = [record for record in consumer.consume(50, 0.2) if not record.error()]
    for record in records:
        bill(record)
    if records:
        producer.flush()
        commit()
consumer.close()
