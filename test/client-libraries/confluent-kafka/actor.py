"""A consumer or producer that behaves as its options say. See test/situations/README.md."""
import os
import signal
import sys
import time

from confluent_kafka import OFFSET_BEGINNING, Consumer, Producer, TopicPartition

options = dict(word.split("=", 1) for word in sys.argv[2:])
number = lambda name, default=-1: int(options.get(name, default))
config = {"bootstrap.servers": sys.argv[1], **{k: v for k, v in options.items() if "." in k}}
topic = options["topic"]


def consume():
    commit = options.get("commit", "auto")
    consumer = Consumer({"group.id": options["group"], "enable.auto.commit": commit == "auto", **config})
    if "setOffset" in options:
        consumer.commit(offsets=[TopicPartition(topic, 0, number("setOffset"))], asynchronous=False)
        return
    stopping = []
    replay_at = number("replayAt")
    if "assign" in options:
        consumer.assign([TopicPartition(topic, 0)])
    elif "rewind" in options:
        rewind = lambda _, given: consumer.assign([TopicPartition(topic, at.partition, OFFSET_BEGINNING) for at in given])
        consumer.subscribe([topic], on_assign=rewind)
    elif "leavesAtOnce" in options:
        consumer.subscribe([topic], on_assign=lambda *_: (consumer.assign([]), stopping.append(True)))
    else:
        consumer.subscribe([topic])
    signal.signal(signal.SIGTERM, lambda *_: stopping.append(True))
    print("started", flush=True)
    try:
        while not stopping:
            record = consumer.poll(0.2)
            if record is None or record.error():
                continue
            if record.offset() == number("hangAt"):
                time.sleep(3600)
            if record.offset() == number("killAt"):
                os._exit(1)
            if record.offset() == number("crashAt"):
                raise ValueError("cannot process the record")
            if record.offset() < replay_at:
                continue
            if record.offset() == replay_at:
                replay_at = -1
                consumer.commit(record, asynchronous=False)
                consumer.seek(TopicPartition(topic, record.partition(), 0))
            if "pauses" in options and record.offset() % 20 == 0:
                consumer.pause(consumer.assignment())
                time.sleep(1)
                consumer.resume(consumer.assignment())
            time.sleep(number("workMs", 0) / 1000)
            try:
                if commit == "each":
                    consumer.commit(record, asynchronous=False)
                if commit == "last":
                    consumer.commit(offsets=[TopicPartition(topic, record.partition(), record.offset())], asynchronous=False)
            except Exception as error:
                print(error, file=sys.stderr)
    finally:
        consumer.close()


def produce():
    """`transactions` has a letter for each: c commits, a aborts, and o stays open."""
    producer = Producer(config)
    if "transactions" in options:
        producer.init_transactions()
    print("started", flush=True)
    for outcome in options.get("transactions", "-" * 1000):
        if outcome != "-":
            producer.begin_transaction()
        for _ in range(number("count", 5)):
            try:
                producer.produce(topic, b"x" * number("size", 10))
            except Exception as error:
                print(error, file=sys.stderr)
        producer.flush(2 if outcome == "-" else 30)
        if outcome == "o":
            break
        time.sleep(number("workMs", 0) / 1000)
        if outcome == "c":
            producer.commit_transaction()
        if outcome == "a":
            producer.abort_transaction()
        time.sleep(number("pauseMs", 1000) / 1000)
    time.sleep(3600)


consume() if "group" in options else produce()
