"""Writes a record every 10 ms, as test/client-libraries/README.md says."""
import select
import signal
import sys
import threading

from kafka import KafkaProducer

bootstrap, topic = sys.argv[1:]
producer = KafkaProducer(bootstrap_servers=bootstrap, enable_idempotence=True)
stopped = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stopped.set())
sequence = 0
while not stopped.is_set() and not select.select([0], [], [], 0.01)[0]:
    delivery = producer.send(topic, str(sequence).encode())
    delivery.add_callback(lambda number, at: print(f"acked {at.partition} {at.offset} {number}", flush=True), sequence)
    delivery.add_errback(lambda number, error: print(f"failed {number} {error}", flush=True), sequence)
    sequence += 1
producer.close()
