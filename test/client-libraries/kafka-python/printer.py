"""BOOTSTRAP TOPIC GROUP: prints each value, with the library's default settings."""
import sys

from kafka import KafkaConsumer

bootstrap, topic, group = sys.argv[1:4]
for record in KafkaConsumer(topic, bootstrap_servers=bootstrap.split(","), group_id=group, auto_offset_reset="earliest"):
    print(record.value.decode(), flush=True)
