"""What a test can do with its cluster."""

import json
import os
import socket
import subprocess
import time
import urllib.request
from typing import Any

import pytest

import jackdaw_kafka
from jackdaw_kafka import JackdawError, JackdawTimeoutError, Kafka


@pytest.mark.parametrize(
    ("value", "text"),
    [
        ("öl", "öl"),
        ({"id": 2**60, "name": "ö"}, '{"id": 1152921504606846976, "name": "ö"}'),
        ([1, None], "[1, null]"),
        (7, "7"),
        (True, "true"),
        ("", ""),
        (None, None),
    ],
)
def test_text_and_json(kafka: Kafka, value: Any, text: str | None) -> None:
    # Retention could delete a much older record before it's read.
    timestamp = int(time.time() * 1000) - 60_000
    kafka.produce("orders", value, key="a", headers={"trace": "1"}, timestamp=timestamp)
    [record] = kafka.records("orders")
    assert (record.key, record.value, record.headers) == ("a", text, {"trace": "1"})
    assert (record.partition, record.offset, record.timestamp) == (0, 0, timestamp)
    assert record.value_bytes == (None if text is None else text.encode())


def test_headers_as_a_list_of_pairs(kafka: Kafka) -> None:
    kafka.produce("orders", "x", headers=[("a", b"1"), ("b", None)])
    assert kafka.records("orders")[0].headers == {"a": "1", "b": None}


def test_a_topic_that_nothing_has_created_is_empty(kafka: Kafka) -> None:
    assert kafka.records("dead-letters") == []


def test_bytes(kafka: Kafka) -> None:
    kafka.produce("orders", b"\x00\xff", key=b"\xfe")
    [record] = kafka.records("orders", 1)
    assert (record.key_bytes, record.value_bytes) == (b"\xfe", b"\x00\xff")


def test_many_records_and_partitions(kafka: Kafka) -> None:
    kafka.create_topic("orders", partitions=3, config={"retention.ms": -1})
    kafka.produce_many("orders", ((f"key-{i}", i) for i in range(20_000)))
    records = kafka.records("orders")
    assert sorted(record.json() for record in records) == list(range(20_000))
    assert {record.partition for record in records} == {0, 1, 2}


def test_value_with_a_schema_is_json(kafka: Kafka) -> None:
    schema = {"type": "record", "name": "Order", "fields": [{"name": "id", "type": "int"}]}
    request = urllib.request.Request(
        f"{kafka.schema_registry_url}/subjects/orders-value/versions",
        json.dumps({"schema": json.dumps(schema)}).encode(),
        {"Content-Type": "application/json"},
    )
    with urllib.request.urlopen(request) as response:
        number = json.load(response)["id"]
    encoded = b"\0" + number.to_bytes(4, "big") + b"\x0e"
    kafka.produce("orders", encoded)
    [order] = kafka.records("orders")
    assert order.json() == {"id": 7}
    assert order.schema == "Order v1"
    assert order.value_bytes == encoded


def test_repeated_and_binary_headers(kafka: Kafka) -> None:
    kafka.produce("orders", "x", headers=[("a", "1"), ("a", "2"), ("b", b"\xff")])
    assert kafka.records("orders")[0].headers == {"a": "2", "b": "\ufffd"}


def test_errors_say_what_is_wrong(kafka: Kafka) -> None:
    kafka.create_topic("orders")
    with pytest.raises(JackdawError, match="already exists") as error:
        kafka.create_topic("orders")
    assert error.value.code == "TOPIC_ALREADY_EXISTS"
    with pytest.raises(JackdawError, match="did you mean orders"):
        kafka.records("order")
    kafka.produce("orders", "only")
    with pytest.raises(TimeoutError, match=r"2 records not reached[^\0]*null: only"):
        kafka.records("orders", 2, timeout=1)
    with pytest.raises(JackdawError, match="no API Produced"):
        kafka.fail("Produced", "NOT_ENOUGH_REPLICAS")


def test_failures_are_counted_and_end(kafka: Kafka) -> None:
    with kafka.fail("Produce", "NOT_ENOUGH_REPLICAS", times=2) as failure:
        kafka.produce("orders", "x")
        assert failure.hits == 2
    assert failure.hits == 2
    assert len(kafka.records("orders")) == 1


def test_rollback_ends_failures_and_starts_brokers() -> None:
    with jackdaw_kafka.start_kafka(brokers=2, topics=["orders"]) as kafka:
        kafka.checkpoint()
        kafka.produce("orders", "x")
        kafka.fail("Metadata", "UNKNOWN_SERVER_ERROR", times=1000)
        kafka.slow_down(0.01)
        kafka.cut_off(2, from_clients=True)
        kafka.pause_broker(1)
        kafka.kill_broker(2)
        kafka.rollback()
        assert kafka.records("orders") == []


def wait_until_refused(host: str, port: int) -> None:
    """The system closes a killed broker's port a moment after the kill has returned."""
    deadline = time.monotonic() + 30
    while True:
        try:
            socket.create_connection((host, port)).close()
        except ConnectionRefusedError:
            return
        except ConnectionResetError:
            pass
        assert time.monotonic() < deadline, f"port {port} is still open"
        time.sleep(0.02)


def test_every_fault_reaches_broker_zero() -> None:
    with jackdaw_kafka.start_kafka(config={"node.id": 0}) as kafka:
        host, port = kafka.bootstrap_servers.split(":")
        kafka.cut_off(0).end()
        kafka.slow_down(0.001, broker=0).end()
        kafka.pause_broker(0)
        kafka.resume_broker(0)
        for end_broker in (kafka.stop_broker, kafka.kill_broker):
            end_broker(0)
            wait_until_refused(host, int(port))
            kafka.start_broker(0)
            kafka.produce("orders", "next")
        assert len(kafka.records("orders")) == 2
    # Only a cluster without broker 0 shows that the ID isn't dropped as an unset one.
    with jackdaw_kafka.start_kafka() as kafka:
        with pytest.raises(JackdawError, match="there is no broker 0"):
            kafka.slow_down(0.001, broker=0)
        with pytest.raises(JackdawError, match="there is no broker 0"):
            kafka.cut_off(0)


def test_login() -> None:
    with jackdaw_kafka.start_kafka(
        secure=True, config={"auto.create.topics.enable": False}
    ) as kafka:
        assert kafka.login is not None
        assert kafka.login.username == "test"
        assert kafka.login.password not in repr(kafka.login)


async def test_asyncio(kafka: Kafka) -> None:
    import asyncio

    waiting = asyncio.create_task(kafka.aio.records("payments", count=1))
    await kafka.aio.produce("payments", {"paid": 7})
    [payment] = await waiting
    assert payment.json() == {"paid": 7}
    with pytest.raises(JackdawTimeoutError, match=r"await kafka\.aio\.records"):
        kafka.records("payments", count=2, timeout=0.1)
    with pytest.raises(JackdawError, match=r"await kafka\.aio\.records"):
        kafka.records("refunds", count=1, timeout=0.1)
    with pytest.raises(asyncio.TimeoutError):
        await asyncio.wait_for(kafka.aio.records("payments", count=2), 0.1)


def test_command_finds_the_cluster(kafka: Kafka) -> None:
    kafka.create_topic("orders")
    environment = {**os.environ, "JACKDAW_HOME": str(kafka.home)}
    command = ["jackdaw", "topics", "--list", "--exclude-internal"]
    run = subprocess.run(command, env=environment, capture_output=True, text=True)
    assert (run.returncode, run.stdout, run.stderr) == (0, "orders\n", "")
    assert subprocess.run(["jackdaw", "no-such-command"], capture_output=True).returncode == 1


def test_taken_port_is_an_error() -> None:
    with socket.create_server(("127.0.0.1", 0)) as server:
        port = server.getsockname()[1]
        with pytest.raises(JackdawError, match=f"^port {port} is in use"):
            jackdaw_kafka.start_kafka(port=port)
        with pytest.raises(JackdawError, match=f"registry's port {port} is in use"):
            jackdaw_kafka.start_kafka(registry_port=port)


def test_ignored_setting_is_reported_once(recwarn: pytest.WarningsRecorder) -> None:
    jackdaw_kafka.start_kafka(config={"KAFKA_NUM_PARTITIONS": 3}).close()
    jackdaw_kafka.start_kafka(config={"KAFKA_NUM_PARTITIONS": 3}).close()
    assert sum("did you mean num.partitions?" in str(warning.message) for warning in recwarn) == 1


@pytest.mark.filterwarnings("error::UserWarning")
def test_ignored_setting_is_never_an_error(capsys: pytest.CaptureFixture[str]) -> None:
    jackdaw_kafka.start_kafka(config={"num.partition": 3}).close()
    assert "did you mean num.partitions?" in capsys.readouterr().err
