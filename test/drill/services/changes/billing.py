"""A service for --save and --compare. Its argument selects a planted change, or "none"."""

import json
import os
import random
import signal
import sys
import threading
import time
import uuid
from collections import Counter
from datetime import datetime, timezone
from decimal import ROUND_HALF_EVEN, ROUND_HALF_UP, Decimal

from confluent_kafka import Consumer, Producer

change = sys.argv[1]
cluster = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
consumer = Consumer(
    {**cluster, "group.id": "billing", "auto.offset.reset": "earliest", "enable.auto.commit": False}
)
partitioner = "murmur2" if change == "partitioner" else "consistent_random"
producer = Producer({**cluster, "enable.idempotence": True, "partitioner": partitioner})
stopping = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stopping.set())
sequence = 0
revenue = Counter()


def make_invoice(order):
    global sequence
    sequence += 1
    rounding = ROUND_HALF_EVEN if change == "rounding" else ROUND_HALF_UP
    total = (Decimal(order["cents"]) * Decimal("0.0125")).quantize(Decimal("0.01"), rounding)
    account = order["account"]
    invoice = {
        "id": str(uuid.uuid4()),
        "sequence": sequence,
        "created_at": datetime.now(timezone.utc).isoformat(),
        "order": order["id"],
        "total": float(total),
        "account": account + (change == "int64" and account % 50 == 0),
        "skus": sorted(order["skus"]) if change == "sorted" else order["skus"],
        "zip": int(order["zip"]) if change == "type" and order["country"] == "DE" else order["zip"],
        "terms": random.random() if change == "varies" and order["country"] == "CH" else 30,
    }
    if "coupon" in order:
        invoice["voucher" if change == "renamed" else "coupon"] = order["coupon"]
    elif change == "null":
        invoice["coupon"] = None
    return invoice


def create_avro_serializer():
    from confluent_kafka.schema_registry import SchemaRegistryClient
    from confluent_kafka.schema_registry.avro import AvroSerializer

    default = "USD" if change == "avro-default" else "EUR"
    fields = [
        {"name": "order", "type": ["null", "string"] if change == "avro-union" else "string"},
        {"name": "created_at", "type": "long"},
        {"name": "currency", "type": "string", "default": default},
    ]
    registry = SchemaRegistryClient({"url": os.environ["SCHEMA_REGISTRY_URL"]})
    schema = json.dumps({"type": "record", "name": "Invoice", "fields": fields})
    return AvroSerializer(registry, schema)


serialize_avro = create_avro_serializer() if change.startswith("avro") else None


def bill_in_avro(record, order):
    from confluent_kafka.serialization import MessageField, SerializationContext

    invoice = {"order": order["id"], "created_at": time.time_ns()}
    if order["country"] != "FR":
        invoice["currency"] = "CHF" if order["country"] == "CH" else "EUR"
    value = serialize_avro(invoice, SerializationContext("invoices", MessageField.VALUE))
    producer.produce("invoices", value, record.key())


def add_revenue(order):
    country = order["country"]
    revenue[country] += order["cents"] + (change == "revenue-fee" and country == "CH")
    producer.produce("invoices", json.dumps({"order": order["id"], "revenue": revenue[country]}), country)


def bill(record):
    order = json.loads(record.value())
    if serialize_avro:
        return bill_in_avro(record, order)
    if change.startswith("revenue"):
        return add_revenue(order)
    if change == "dropped" and order["cents"] % 40 == 0:
        return
    if change == "dead-letter" and order["cents"] % 40 == 1:
        return producer.produce("invoices-dlt", record.value(), record.key())
    if change == "late" and order["cents"] % 40 == 3:
        reminder = json.dumps({"reminder": order["id"]})
        threading.Timer(2, producer.produce, ("invoices", reminder, record.key())).start()
    key = record.key().lower() if change == "key" else record.key()
    region = "eu" if order["country"] != "CH" or change == "header" else "efta"
    headers = {"region": region, "trace": uuid.uuid4().hex}
    for _ in range(2 if change == "extra" and order["cents"] % 40 == 2 else 1):
        producer.produce("invoices", json.dumps(make_invoice(order)), key, headers=headers)


consumer.subscribe(["orders"])
while not stopping.is_set():
    records = [record for record in consumer.consume(500, 0.1) if not record.error()]
    for record in records:
        bill(record)
    if records:
        producer.flush()
        consumer.commit(asynchronous=False)
consumer.close()
