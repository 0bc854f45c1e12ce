"""BOOTSTRAP TOPIC GROUP: prints each value, with default settings. PRINTER can be "latest" or "static"."""
import os
import sys

from confluent_kafka import Consumer, KafkaException

bootstrap, topic, group = sys.argv[1:4]
modes = {"latest": {"auto.offset.reset": "latest"}, "static": {"group.instance.id": "printer"}}
settings = {"auto.offset.reset": "earliest", **modes.get(os.environ.get("PRINTER"), {})}
consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": group, **settings})
consumer.subscribe([topic])
while True:
    message = consumer.poll(1)
    if message is None:
        continue
    if message.error():
        raise KafkaException(message.error())
    print(message.value().decode(), flush=True)
