"""Bug: without idempotence (librdkafka's default), a retried batch is duplicated or overtaken by
the next one.
"""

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
producer = Producer(
    {**cluster, "enable.idempotence": not buggy, "enable.gapless.guarantee": not buggy}
)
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
    time.sleep(0.005)  # Looks up the customer.
    producer.produce("invoices", json.dumps(invoice), record.key(), on_delivery=delivered)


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
