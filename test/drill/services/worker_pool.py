"""Bug: each worker commits its own order, past earlier orders that other workers have not finished.
"""

import json
import os
import signal
import sys
import threading
import time
import zlib
from concurrent.futures import ThreadPoolExecutor

from confluent_kafka import Consumer, KafkaException, Producer

buggy = sys.argv[1] == "buggy"
cluster = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
consumer = Consumer(
    {**cluster, "group.id": "billing", "auto.offset.reset": "earliest", "enable.auto.commit": False}
)
workers = [
    (ThreadPoolExecutor(1), Producer({**cluster, "enable.idempotence": True})) for _ in range(4)
]
stopping = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stopping.set())


def delivered(error, _):
    if error:  # Exit without committing; the restarted service reads the order again.
        print(error, file=sys.stderr)
        os._exit(1)


def bill(record, producer):
    try:
        order = json.loads(record.value())
        invoice = {"order": order["order"], "cents": order["cents"] * 120 // 100}
    except (ValueError, TypeError, KeyError):
        return print("skipped", record.partition(), record.offset(), file=sys.stderr)
    time.sleep(0.08 if order["cents"] > 8000 else 0.005)  # Large orders need a credit check.
    producer.produce("invoices", json.dumps(invoice), record.key(), on_delivery=delivered)
    producer.flush()
    if buggy:
        consumer.commit(record)


def commit():
    try:
        consumer.commit(asynchronous=False)
    except KafkaException as error:  # During a rebalance; the next owner repeats these orders.
        print(error, file=sys.stderr)


consumer.subscribe(["orders"])
while not stopping.is_set():
    jobs = []
    for record in consumer.consume(50, 0.2):
        if not record.error():
            thread, producer = workers[
                zlib.crc32(record.key() or b"") % len(workers)
            ]  # Keeps each key in order.
            jobs.append(thread.submit(bill, record, producer))
    for job in jobs:
        job.result()
    if jobs:
        commit()
consumer.close()
