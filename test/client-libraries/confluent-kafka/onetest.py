"""PREFIX: runs one small test against each bootstrap address on stdin, with default settings."""
import sys
import time

from confluent_kafka import Consumer, Producer
from confluent_kafka.admin import AdminClient, NewTopic


def run_test(bootstrap, topic):
    settings = {"bootstrap.servers": bootstrap}
    admin = AdminClient(settings)
    admin.create_topics([NewTopic(topic, 1, len(bootstrap.split(",")))])[topic].result()
    del admin
    print("created", flush=True)

    producer = Producer(settings)
    producer.produce(topic, topic.encode())
    producer.flush()
    del producer
    print("written", flush=True)

    consumer = Consumer({**settings, "group.id": topic, "auto.offset.reset": "earliest"})
    consumer.subscribe([topic])
    message = consumer.poll()
    assert message.value() == topic.encode(), message.error()
    print("read", flush=True)

    time.sleep(0.05)
    consumer.close()
    print("closed", flush=True)


for count, line in enumerate(sys.stdin):
    run_test(line.strip(), f"{sys.argv[1]}-{count}")
