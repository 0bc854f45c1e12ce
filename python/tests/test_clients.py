"""Client libraries beside the fixture. They stay connected while the cluster rolls back."""

import time
from collections.abc import Iterator
from typing import Any

import pytest

from jackdaw_kafka import Kafka


@pytest.fixture(scope="module")
def confluent(kafka_cluster: Kafka) -> Iterator[Any]:
    confluent_kafka = pytest.importorskip("confluent_kafka")
    producer = confluent_kafka.Producer({"bootstrap.servers": kafka_cluster.bootstrap_servers})
    yield producer
    producer.flush()


@pytest.mark.parametrize("number", range(3))
def test_confluent_kafka(kafka: Kafka, confluent: Any, number: int) -> None:
    confluent.produce("orders", str(number), key="a")
    assert confluent.flush(30) == 0
    assert [record.value for record in kafka.records("orders")] == [str(number)]

    consumer = pytest.importorskip("confluent_kafka").Consumer(
        {
            "bootstrap.servers": kafka.bootstrap_servers,
            "group.id": "billing",
            "auto.offset.reset": "earliest",
        }
    )
    consumer.subscribe(["orders"])
    order = consumer.poll(30)
    # Closing commits the offset. The next test's group begins again.
    consumer.close()
    assert (order.offset(), order.value()) == (0, str(number).encode())


@pytest.mark.parametrize(("is_idempotent", "copies"), [(False, 2), (True, 1)])
def test_dropped_response_duplicates_without_idempotence(
    kafka: Kafka, is_idempotent: bool, copies: int
) -> None:
    producer = pytest.importorskip("confluent_kafka").Producer(
        {"bootstrap.servers": kafka.bootstrap_servers, "enable.idempotence": is_idempotent}
    )
    with kafka.drop_response("Produce", topic="orders") as failure:
        producer.produce("orders", "x")
        assert producer.flush(30) == 0
    assert failure.hits == 1
    assert len(kafka.records("orders")) == copies


def test_disconnect_discards_a_held_request(kafka: Kafka) -> None:
    producer = pytest.importorskip("confluent_kafka").Producer(
        {"bootstrap.servers": kafka.bootstrap_servers, "client.id": "billing", "retries": 0}
    )
    with kafka.hold("Produce", client_id="billing") as hold:
        producer.produce("orders", "discarded")
        deadline = time.monotonic() + 30
        while hold.held == 0:
            assert time.monotonic() < deadline
        assert kafka.disconnect_client("billing") > 0
        assert producer.flush(30) == 0
    kafka.produce("orders", "next")
    assert [record.value for record in kafka.records("orders")] == ["next"]


def test_kafka_python(kafka: Kafka) -> None:
    client = pytest.importorskip("kafka")
    kafka.produce("orders", "x", key="a")
    consumer = client.KafkaConsumer(
        "orders", bootstrap_servers=kafka.bootstrap_servers, auto_offset_reset="earliest"
    )
    assert next(consumer).value == b"x"
    consumer.close()


async def test_aiokafka(kafka: Kafka) -> None:
    client = pytest.importorskip("aiokafka")
    async with client.AIOKafkaProducer(bootstrap_servers=kafka.bootstrap_servers) as producer:
        await producer.send_and_wait("orders", b"x")
    [record] = await kafka.aio.records("orders", count=1)
    assert record.value == "x"
