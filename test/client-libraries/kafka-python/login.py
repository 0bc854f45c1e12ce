"""Sends one record with the settings of another file, as test/client-libraries/README.md says."""

import runpy
import sys

from kafka import KafkaProducer

login = runpy.run_path(sys.argv[1])["login"]
producer = KafkaProducer(**login)
producer.send(sys.argv[2], b"python").get(timeout=30)
producer.close()
print("sent")
