"""BOOTSTRAP TOPIC GROUP: prints each value, with default settings. PRINTER can be "latest" or "static"."""
import os
import sys

from kafka import KafkaConsumer

bootstrap, topic, group = sys.argv[1:4]
modes = {"latest": {"auto_offset_reset": "latest"}, "static": {"group_instance_id": "printer"}}
settings = {"auto_offset_reset": "earliest", **modes.get(os.environ.get("PRINTER"), {})}
for record in KafkaConsumer(topic, bootstrap_servers=bootstrap.split(","), group_id=group, **settings):
    print(record.value.decode(), flush=True)
