"""Writes a record every 10 ms, as test/client-libraries/README.md says."""
import os
import signal
import sys
import threading
import time

from confluent_kafka import Producer

bootstrap, topic, *pairs = sys.argv[1:]
settings = dict(pair.split("=", 1) for pair in pairs)
producer = Producer({"bootstrap.servers": bootstrap, "enable.idempotence": True, **settings})
stopped = threading.Event()


def stop_at_end_of_stdin():
    while os.read(0, 4096):
        pass
    stopped.set()


def delivered(error, message):
    sequence = message.value().decode()
    if error is None:
        print(f"acked {message.partition()} {message.offset()} {sequence}", flush=True)
    else:
        print(f"failed {sequence} {error}", flush=True)


signal.signal(signal.SIGTERM, lambda *_: stopped.set())
threading.Thread(target=stop_at_end_of_stdin, daemon=True).start()
sequence = 0
due = time.monotonic()
while not stopped.is_set():
    producer.produce(topic, str(sequence), on_delivery=delivered)
    sequence += 1
    due += 0.01
    # `poll` returns after the first callbacks.
    while (left := due - time.monotonic()) > 0:
        producer.poll(left)
    producer.poll(0)
producer.flush()
