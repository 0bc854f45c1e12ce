"""Stays connected while a test rolls the cluster back. Each line of its input is a value to write: `plain VALUE`, or
`transaction VALUE`. It prints `sent VALUE`, and what a member of a group and a consumer without a group read."""
import sys
import threading

from confluent_kafka import OFFSET_BEGINNING, OFFSET_END, Consumer, Producer, TopicPartition

bootstrap, topic = sys.argv[1:3]
lock = threading.Lock()


def say(*words):
    with lock:
        print(*words, flush=True)


def read(name, settings, start):
    consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": name, "fetch.error.backoff.ms": 10,
                         "fetch.wait.max.ms": 100, "auto.commit.interval.ms": 100, **settings})
    start(consumer)
    while True:
        message = consumer.poll(1)
        if message is not None and message.error() is None:
            say(name, message.offset(), message.value().decode())


def delivered(error, message):
    say("sent" if error is None else f"failed {error}", message.value().decode())


for name, settings, start in [
    ("member", {"auto.offset.reset": "earliest"}, lambda consumer: consumer.subscribe([topic])),
    ("first", {"auto.offset.reset": "earliest"}, lambda each: each.assign([TopicPartition(topic, 0, OFFSET_BEGINNING)])),
    ("last", {"auto.offset.reset": "latest"}, lambda each: each.assign([TopicPartition(topic, 0, OFFSET_END)])),
]:
    threading.Thread(target=read, args=(name, settings, start), daemon=True).start()

plain = Producer({"bootstrap.servers": bootstrap, "enable.idempotence": True, "linger.ms": 0})
transactional = Producer({"bootstrap.servers": bootstrap, "transactional.id": "t", "linger.ms": 0})
transactional.init_transactions(30)
say("ready")
for line in sys.stdin:
    how, value = line.split()
    if how == "transaction":
        transactional.begin_transaction()
        transactional.produce(topic, value, partition=0, on_delivery=delivered)
        transactional.commit_transaction(30)
    else:
        plain.produce(topic, value, partition=0, on_delivery=delivered)
        plain.flush(30)
