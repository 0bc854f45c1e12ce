"""Bug: poll() stores the offset, so auto-commit can commit an order that has no invoice yet."""

import json
import os
import signal
import sys
import threading

from confluent_kafka import Consumer, Producer

buggy = sys.argv[1] == "buggy"
cluster = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
consumer = Consumer(
    {
        **cluster,
        "group.id": "billing",
        "auto.offset.reset": "earliest",
        "enable.auto.offset.store": buggy,
    }
)
producer = Producer({**cluster, "enable.idempotence": True})
stopping = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stopping.set())


def delivered(error, _):
    if error:  # Exit without committing; the restarted service reads the order again.
        print(error, file=sys.stderr)
        os._exit(1)


def bill(record):
    try:
        order = json.loads(record.value())
        invoice = {"order": order["order"], "cents": order["cents"] * 120 // 100}
    except (ValueError, TypeError, KeyError):
        return print("skipped", record.partition(), record.offset(), file=sys.stderr)
    producer.produce("invoices", json.dumps(invoice), record.key(), on_delivery=delivered)
    producer.flush()


consumer.subscribe(["orders"])
while not stopping.is_set():
    record = consumer.poll(0.2)
    if record is not None and not record.error():
        bill(record)
        if not buggy:
            consumer.store_offsets(record)
consumer.close()
