"""PREFIX: runs one small test against each bootstrap address on stdin, with default settings."""
import sys
import time

from kafka import KafkaAdminClient, KafkaConsumer, KafkaProducer
from kafka.admin import NewTopic


def run_test(servers, topic):
    admin = KafkaAdminClient(bootstrap_servers=servers)
    admin.create_topics([NewTopic(topic, 1, len(servers))])
    admin.close()
    print("created", flush=True)

    producer = KafkaProducer(bootstrap_servers=servers)
    producer.send(topic, topic.encode()).get()
    producer.close()
    print("written", flush=True)

    consumer = KafkaConsumer(topic, bootstrap_servers=servers, group_id=topic, auto_offset_reset="earliest")
    assert next(consumer).value == topic.encode()
    print("read", flush=True)

    time.sleep(0.05)
    consumer.close()
    print("closed", flush=True)


for count, line in enumerate(sys.stdin):
    run_test(line.strip().split(","), f"{sys.argv[1]}-{count}")
