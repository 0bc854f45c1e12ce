"""A project's tests with JACKDAW_EXISTING_CLUSTER."""

import pytest

from jackdaw_kafka import Kafka, start_kafka

TESTS = """
    import jackdaw_kafka
    import pytest

    @pytest.fixture(scope="module")
    def seed(kafka_cluster):
        kafka_cluster.produce("orders", "seed")

    @pytest.mark.parametrize("value", ["first", "second"])
    def test_reads_only_its_own_records(kafka, seed, value):
        kafka.produce("orders", value)
        assert kafka.is_existing
        assert [record.value for record in kafka.records("orders")] == ["seed", value]

    @pytest.mark.parametrize("use", [
        lambda kafka: kafka.kill_broker(1),
        lambda kafka: kafka.fail("Produce", delay=1),
        lambda kafka: kafka.rollback(),
        lambda kafka: kafka.home,
        lambda kafka: kafka.schema_registry_url,
        lambda kafka: jackdaw_kafka.start_kafka(brokers=3),
        lambda kafka: jackdaw_kafka.start_kafka(secure=True),
    ])
    def test_needs_more(kafka, use):
        use(kafka)
"""


def test_tests_run_or_are_skipped_and_nothing_is_deleted(
    kafka: Kafka, pytester: pytest.Pytester, monkeypatch: pytest.MonkeyPatch
) -> None:
    kafka.produce("orders", "earlier run")
    monkeypatch.setenv("JACKDAW_EXISTING_CLUSTER", kafka.bootstrap_servers)
    monkeypatch.delenv("SCHEMA_REGISTRY_URL", raising=False)
    pytester.makepyfile(TESTS)
    result = pytester.runpytest_subprocess("-rs", "-p", "no:asyncio")
    result.assert_outcomes(passed=2, skipped=7)
    reasons = ["kill", "fail", "rollback", "directory", "SCHEMA_REGISTRY_URL", "3 brokers", "TLS"]
    for reason in reasons:
        result.stdout.fnmatch_lines([f"SKIPPED*JACKDAW_EXISTING_CLUSTER is set: *{reason}*"])
    values = [record.value for record in kafka.records("orders")]
    assert values == ["earlier run", "seed", "first", "second"]


def test_the_registry_comes_from_the_environment(
    kafka: Kafka, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("JACKDAW_EXISTING_CLUSTER", kafka.bootstrap_servers)
    monkeypatch.setenv("SCHEMA_REGISTRY_URL", kafka.schema_registry_url)
    with start_kafka() as existing:
        assert existing.is_existing
        assert existing.schema_registry_url == kafka.schema_registry_url
