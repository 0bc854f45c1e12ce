"""Connects librdkafka with a file in kcat's format. Debian's kcat is built without OIDC."""
import sys

from confluent_kafka import Producer

with open(sys.argv[1]) as lines:
    settings = dict(line.strip().split("=", 1) for line in lines if line.strip())
Producer({**settings, "bootstrap.servers": sys.argv[2]}).list_topics(timeout=60)
