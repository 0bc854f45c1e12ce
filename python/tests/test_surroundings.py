"""A call works or raises, whatever the project has replaced or configured around it."""

import errno
import os
import sys
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import Future
from pathlib import Path
from types import SimpleNamespace
from typing import NoReturn

import pytest

from jackdaw_kafka import JackdawError, Kafka, start_kafka

HANG_TIMEOUT = 60


def run_unless_it_hangs(call: Callable[[], object]) -> None:
    result: Future[object] = Future()

    def run() -> None:
        try:
            result.set_result(call())
        except Exception as error:
            result.set_exception(error)

    threading.Thread(target=run, daemon=True).start()
    result.result(HANG_TIMEOUT)


def refuse(*_: object) -> NoReturn:
    raise OSError(errno.EBADF, "Bad file descriptor")


@pytest.fixture
def own() -> Iterator[Kafka]:
    with start_kafka() as kafka:
        yield kafka


def test_a_call_works_if_os_write_is_replaced_as_by_pyfakefs(
    own: Kafka, monkeypatch: pytest.MonkeyPatch
) -> None:
    with monkeypatch.context() as patch:
        patch.setattr(os, "write", refuse)
        run_unless_it_hangs(lambda: own.create_topic("orders"))


def test_a_large_record_passes_a_pipe_that_is_non_blocking_as_with_gevent(own: Kafka) -> None:
    os.set_blocking(own._process._stdin.fileno(), False)
    run_unless_it_hangs(lambda: own.produce("orders", "x" * 500_000))
    assert [record.value for record in own.records("orders")] == ["x" * 500_000]


@pytest.mark.parametrize(
    ("error", "raised"),
    [(OSError(errno.EIO, "I/O error"), JackdawError), (KeyboardInterrupt(), KeyboardInterrupt)],
)
def test_a_write_that_stops_halfway_raises_and_leaves_the_next_call_intact(
    own: Kafka, monkeypatch: pytest.MonkeyPatch, error: BaseException, raised: type[BaseException]
) -> None:
    descriptor = own._process._stdin.fileno()

    def write_half(line: memoryview) -> NoReturn:
        os.write(descriptor, line[: len(line) // 2])
        raise error

    with monkeypatch.context() as patch:
        patch.setattr(own._process, "_stdin", SimpleNamespace(write=write_half))
        with pytest.raises(raised):
            own.produce("orders", "lost")
    run_unless_it_hangs(lambda: own.produce("orders", "next"))
    assert [record.value for record in own.records("orders")] == ["next"]


def test_a_call_raises_if_its_answer_cannot_be_read(
    own: Kafka, monkeypatch: pytest.MonkeyPatch
) -> None:
    with monkeypatch.context() as patch:
        patch.setattr("json.loads", refuse)
        with pytest.raises(JackdawError, match="can't read the cluster's answers"):
            run_unless_it_hangs(lambda: own.create_topic("orders"))


def test_a_start_names_gevent_if_it_has_patched_subprocess_but_not_threading(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkey = SimpleNamespace(is_module_patched=lambda name: name == "subprocess")
    monkeypatch.setitem(sys.modules, "gevent.monkey", monkey)
    with pytest.raises(JackdawError, match="without thread=False"):
        start_kafka().close()


def test_the_cluster_gets_the_environment_without_node_options(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "noisy.cjs").write_text("console.log('tracing is on')")
    monkeypatch.setenv("NODE_OPTIONS", f'--require "{tmp_path / "noisy.cjs"}"')
    monkeypatch.setenv("PARTITIONS", "2")
    provider = "org.apache.kafka.common.config.provider.EnvVarConfigProvider"
    config = {
        "config.providers": "env",
        "config.providers.env.class": provider,
        "num.partitions": "${env:PARTITIONS}",
    }
    with start_kafka(config=config) as kafka:
        kafka.produce("orders", "x", partition=1)
