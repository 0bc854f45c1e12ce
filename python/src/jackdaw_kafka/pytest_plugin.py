"""The fixture `kafka` for pytest.

pytest loads this module in every run, so it must load and stay out of the way with any version.
"""

from __future__ import annotations

import functools
from collections.abc import Callable, Iterator
from typing import TYPE_CHECKING, Any

import pytest

if TYPE_CHECKING:
    from . import Kafka

# The stash is new in pytest 7.0.
_is_supported = hasattr(pytest, "StashKey")
if _is_supported:
    _has_changed = pytest.StashKey[bool]()
    _unreverted = pytest.StashKey[object]()


@pytest.fixture(scope="session")
def kafka_options() -> dict[str, Any]:
    """Override this to choose the arguments of `start_kafka`, such as `topics` and `brokers`."""
    return {}


@pytest.fixture(scope="session")
def kafka_cluster(kafka_options: dict[str, Any]) -> Iterator[Kafka]:
    """The cluster of all tests. Fixtures of a session, module or class can prepare it."""
    if not _is_supported:
        message = f"Jackdaw's fixtures require pytest 7.0 or later; this is {pytest.__version__}"
        pytest.fail(message, pytrace=False)
    # Most runs of pytest need no cluster.
    from . import start_kafka

    with start_kafka(**kafka_options) as kafka:
        yield kafka


@pytest.fixture
def kafka_reset() -> str:
    """Override this to return "revert", which undoes a test without moving offsets back."""
    return "rollback"


@pytest.fixture
def kafka(kafka_cluster: Kafka, kafka_reset: str, pytestconfig: pytest.Config) -> Iterator[Kafka]:
    """A Kafka cluster. What a test does to it is undone after the test."""
    if kafka_reset not in ("revert", "rollback"):
        raise ValueError(f'kafka_reset must return "revert" or "rollback", not {kafka_reset!r}')
    reset: Callable[[], object]
    reset = kafka_cluster.revert if kafka_reset == "revert" else kafka_cluster.rollback
    save: Callable[[], object] = kafka_cluster.checkpoint
    if kafka_cluster.is_existing:
        # Nothing is deleted there, so reads skip the records of earlier tests instead.
        reset = functools.partial(kafka_cluster._process.call, "hideRecords")
        save = functools.partial(kafka_cluster._process.call, "keepRecords")
    stash = pytestconfig.stash
    # No test may start from what a refused revert has left, or save that as the checkpoint.
    if stash.get(_unreverted, None) is kafka_cluster:
        reset()
        stash[_unreverted] = None
    if stash[_has_changed]:
        save()
        stash[_has_changed] = False
    yield kafka_cluster
    stash[_unreverted] = kafka_cluster if kafka_reset == "revert" else None
    reset()
    stash[_unreverted] = None


def pytest_configure(config: pytest.Config) -> None:
    """Without a checkpoint there is nothing to return to."""
    _note_change(config)


def pytest_fixture_setup(
    fixturedef: pytest.FixtureDef[Any], request: pytest.FixtureRequest
) -> None:
    """What a fixture for several tests does to the cluster must stay between the tests."""
    if fixturedef.scope != "function":
        _note_change(request.config)


def pytest_fixture_post_finalizer(
    fixturedef: pytest.FixtureDef[Any], request: pytest.FixtureRequest
) -> None:
    """The end of such a fixture may change the cluster as well."""
    if fixturedef.scope != "function":
        _note_change(request.config)


def _note_change(config: pytest.Config) -> None:
    if _is_supported:
        config.stash[_has_changed] = True
