"""Bug: the shutdown path commits, but does not flush the producer first."""

import json
import os
import signal
import sys
import threading
import time

from confluent_kafka import Consumer, KafkaException, Producer

buggy = sys.argv[1] == "buggy"
cluster = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
consumer = Consumer(
    {**cluster, "group.id": "billing", "auto.offset.reset": "earliest", "enable.auto.commit": False}
)
producer = Producer({**cluster, "enable.idempotence": True, "enable.gapless.guarantee": True})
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


def commit():
    try:
        consumer.commit(asynchronous=False)
    except KafkaException as error:  # During a rebalance; the next owner repeats these orders.
        print(error, file=sys.stderr)


def revoked(*_):  # The next owner must not overtake invoices that are still queued here.
    if not stopping.is_set():
        producer.flush()


consumer.subscribe(["orders"], on_revoke=revoked)
checkpoint = time.monotonic()
while not stopping.is_set():
    if time.monotonic() - checkpoint > 2:
        producer.flush()
        commit()
        checkpoint = time.monotonic()
    record = consumer.poll(0.2)
    if record is not None and not record.error():
        bill(record)
if not buggy:
    producer.flush()
commit()
consumer.close()
