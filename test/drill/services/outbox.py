"""Bug: the relay deletes rows from the outbox without checking that they were delivered.

Both sides commit an order once it's in the outbox, long before its invoice is in Kafka.
"""

import json
import os
import signal
import sqlite3
import sys
import threading

from confluent_kafka import Consumer, KafkaException, Producer

buggy = sys.argv[1] == "buggy"
cluster = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
path = os.path.join(os.environ["JACKDAW_HOME"], "outbox.db")
poll_seconds = 0.3
back_off_seconds = 30
stopping = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stopping.set())


def relay():
    database = sqlite3.connect(path, timeout=60)
    producer = Producer({**cluster, "enable.idempotence": True})
    errors = []
    while not stopping.wait(poll_seconds):
        rows = database.execute("select id, key, value from outbox order by id").fetchall()
        errors.clear()
        for _, key, value in rows:
            producer.produce("invoices", value, key, on_delivery=lambda e, _: errors.append(e))
        producer.flush()
        if any(errors) and not buggy:
            print("backing off", file=sys.stderr)
            stopping.wait(back_off_seconds)
            continue
        with database:
            database.executemany("delete from outbox where id = ?", [row[:1] for row in rows])


def store(database, record):
    try:
        order = json.loads(record.value())
        invoice = {"order": order["order"], "cents": order["cents"] * 120 // 100}
    except (ValueError, TypeError, KeyError):
        return print("skipped", record.partition(), record.offset(), file=sys.stderr)
    row = (record.key(), json.dumps(invoice))
    database.execute("insert into outbox (key, value) values (?, ?)", row)


def consume(database):
    settings = {"group.id": "billing", "auto.offset.reset": "earliest", "enable.auto.commit": False}
    consumer = Consumer({**cluster, **settings})
    consumer.subscribe(["orders"])
    while not stopping.is_set():
        records = [record for record in consumer.consume(50, 0.2) if not record.error()]
        if not records:
            continue
        with database:
            for record in records:
                store(database, record)
        try:
            consumer.commit(asynchronous=False)
        except KafkaException as error:  # During a rebalance; the next owner repeats these orders.
            print(error, file=sys.stderr)
    consumer.close()


main_database = sqlite3.connect(path, timeout=60)
main_database.execute(
    "create table if not exists outbox (id integer primary key autoincrement, key, value)"
)
# Two relays would write the same rows at once, and could reorder them.
if os.environ["JACKDAW_DRILL_INSTANCE"] == "1":
    threading.Thread(target=relay).start()
consume(main_database)
