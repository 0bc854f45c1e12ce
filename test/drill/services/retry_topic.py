"""Bug: the consumer of the retry topic commits before the delay is over.

The first attempt at every tenth order fails, and the order is billed 8 seconds later.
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
delay_seconds = 8
stopping = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stopping.set())


def delivered(error, _):
    if error:  # Exit without committing; the restarted service reads the order again.
        print(error, file=sys.stderr)
        os._exit(1)


def bill(producer, record):
    try:
        order = json.loads(record.value())
        invoice = {"order": order["order"], "cents": order["cents"] * 120 // 100}
    except (ValueError, TypeError, KeyError):
        return print("skipped", record.partition(), record.offset(), file=sys.stderr)
    if record.topic() == "orders" and order["order"] % 10 == 0:
        producer.produce("orders-retry", record.value(), record.key(), on_delivery=delivered)
    else:
        producer.produce("invoices", json.dumps(invoice), record.key(), on_delivery=delivered)


def commit(consumer):
    try:
        consumer.commit(asynchronous=False)
    except KafkaException as error:  # During a rebalance; the next owner repeats these orders.
        print(error, file=sys.stderr)


def consume(topic, group, delay):
    settings = {"group.id": group, "auto.offset.reset": "earliest", "enable.auto.commit": False}
    consumer = Consumer({**cluster, **settings, "allow.auto.create.topics": True})
    producer = Producer({**cluster, "enable.idempotence": True, "enable.gapless.guarantee": True})
    consumer.subscribe([topic])
    commits_early = buggy and delay > 0
    while not stopping.is_set():
        records = [record for record in consumer.consume(50, 0.2) if not record.error()]
        if not records:
            continue
        if commits_early:
            commit(consumer)
        due = max(record.timestamp()[1] for record in records) / 1000 + delay
        if stopping.wait(max(0, due - time.time())):
            break
        for record in records:
            bill(producer, record)
        producer.flush()
        if not commits_early:
            commit(consumer)
    consumer.close()


threading.Thread(target=consume, args=("orders-retry", "billing-retry", delay_seconds)).start()
consume("orders", "billing", 0)
