"""Bug: offsets are committed after the transaction instead of inside it, so a crash in between
bills twice.
"""

import json
import os
import signal
import sys
import threading
import uuid

from confluent_kafka import Consumer, KafkaException, Producer

buggy = sys.argv[1] == "buggy"
cluster = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
consumer = Consumer(
    {**cluster, "group.id": "billing", "auto.offset.reset": "earliest", "enable.auto.commit": False}
)
# Each instance has its own transactional.id; the group metadata fences zombies (KIP-447).
producer = Producer(
    {
        **cluster,
        "transactional.id": f"billing-{uuid.uuid4()}",
        "transaction.timeout.ms": 10000,
        "metadata.recovery.strategy": "none",
    }
)  # A re-bootstrap can hang a transaction in librdkafka 2.16.
stopping = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stopping.set())


def bill(record):
    try:
        order = json.loads(record.value())
        invoice = {"order": order["order"], "cents": order["cents"] * 120 // 100}
    except (ValueError, TypeError, KeyError):
        return print("skipped", record.partition(), record.offset(), file=sys.stderr)
    producer.produce("invoices", json.dumps(invoice), record.key())


producer.init_transactions()
consumer.subscribe(["orders"])
while not stopping.is_set():
    records = [record for record in consumer.consume(50, 0.2) if not record.error()]
    if not records:
        continue
    try:
        producer.begin_transaction()
        for record in records:
            bill(record)
        if not buggy:
            producer.send_offsets_to_transaction(
                consumer.position(consumer.assignment()), consumer.consumer_group_metadata()
            )
        producer.commit_transaction()
        if buggy:
            consumer.commit(asynchronous=False)
    except KafkaException as error:  # The restarted service continues from the committed offsets.
        print(error, file=sys.stderr)
        producer.abort_transaction()
        consumer.close()
        sys.exit(1)
consumer.close()
