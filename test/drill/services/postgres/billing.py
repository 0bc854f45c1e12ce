"""Bug: offsets are committed before the rows are inserted. The PG* variables select the database.
"""

import json
import os
import signal
import sys
import threading
import time

import psycopg
from confluent_kafka import Consumer, KafkaException

buggy = sys.argv[1] == "buggy"
consumer = Consumer(
    {
        "bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"],
        "group.id": "billing",
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
    }
)
database = psycopg.connect(autocommit=True)
stopping = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stopping.set())


def bill(record):
    try:
        order = json.loads(record.value())
        row = (int(order["order"]), record.key().decode(), order["cents"] * 120 // 100)
    except (ValueError, TypeError, KeyError, AttributeError):
        return print("skipped", record.partition(), record.offset(), file=sys.stderr)
    time.sleep(0.005)  # Looks up the customer.
    database.execute(
        "insert into invoices (order_id, customer, cents) values (%s, %s, %s) "
        "on conflict do nothing",
        row,
    )


def commit():
    try:
        consumer.commit(asynchronous=False)
    except KafkaException as error:  # During a rebalance; the next owner repeats these orders.
        print(error, file=sys.stderr)


consumer.subscribe(["orders"])
while not stopping.is_set():
    records = [record for record in consumer.consume(50, 0.2) if not record.error()]
    if not records:
        continue
    if buggy:
        commit()
    for record in records:
        bill(record)
    if not buggy:
        commit()
consumer.close()
