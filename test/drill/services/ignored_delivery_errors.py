"""Bug: flush() also returns when a delivery has failed, and nothing checks the delivery reports."""

import json
import os
import signal
import sys
import threading
import time
import uuid

from confluent_kafka import Consumer, KafkaException, Producer

buggy = sys.argv[1] == "buggy"
cluster = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
consumer = Consumer(
    {**cluster, "group.id": "billing", "auto.offset.reset": "earliest", "enable.auto.commit": False}
)
producer = Producer({**cluster, "enable.idempotence": True, "enable.gapless.guarantee": not buggy})
stopping = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stopping.set())


def delivered(error, _):
    if error:  # Exit without committing; the restarted service reads the order again.
        print(error, file=sys.stderr)
        os._exit(1)


def bill(record):
    try:
        order = json.loads(record.value())
        invoice = {
            "order": order["order"],
            "cents": order["cents"] * 120 // 100,
            "id": str(uuid.uuid4()),
            "issued": time.time(),
        }
    except (ValueError, TypeError, KeyError):
        return print("skipped", record.partition(), record.offset(), file=sys.stderr)
    producer.produce(
        "invoices", json.dumps(invoice), record.key(), on_delivery=None if buggy else delivered
    )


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
