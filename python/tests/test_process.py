"""A cluster ends with the process that started it, and leaves nothing behind."""

import os
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Iterator
from pathlib import Path

import pytest

import jackdaw_kafka
from jackdaw_kafka import JackdawError

PROGRAM = """
import os, signal, sys, time
import jackdaw_kafka

# A background job of a shell starts with SIGINT ignored.
signal.signal(signal.SIGINT, signal.default_int_handler)
kafka = jackdaw_kafka.start_kafka()
print(kafka.home, flush=True)
{rest}
"""


def start(rest: str) -> tuple["subprocess.Popen[str]", Path]:
    process = subprocess.Popen(
        [sys.executable, "-X", "dev", "-c", PROGRAM.format(rest=rest)],
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
    )
    assert process.stdout is not None
    return process, Path(process.stdout.readline().strip())


def wait_until_gone(home: Path) -> None:
    deadline = time.monotonic() + 30
    while home.exists():
        assert time.monotonic() < deadline, f"{home} is still there"
        time.sleep(0.02)


@pytest.mark.parametrize(
    ("rest", "code", "stderr"),
    [
        ("kafka.close()", 0, ""),
        ("", 0, ""),
        ("del kafka", 0, ""),
        ("os._exit(3)", 3, ""),
        ("os.kill(os.getpid(), signal.SIGKILL)", -signal.SIGKILL, ""),
        ("os.kill(os.getpid(), signal.SIGTERM)", -signal.SIGTERM, ""),
        ("os.kill(os.getpid(), signal.SIGINT); time.sleep(9)", -signal.SIGINT, "KeyboardInterrupt"),
        ("sys.exit('sorry')", 1, "sorry"),
    ],
)
def test_end(rest: str, code: int, stderr: str) -> None:
    process, home = start(rest)
    _, errors = process.communicate()
    assert process.returncode == code
    assert errors.strip().endswith(stderr) if stderr else errors == ""
    wait_until_gone(home)


@pytest.fixture
def child() -> Iterator[list[int]]:
    children: list[int] = []
    yield children
    for each in children:
        os.kill(each, signal.SIGKILL)


def test_a_forked_process_does_not_keep_the_cluster(child: list[int]) -> None:
    rest = """
if os.fork() == 0:
    try:
        kafka.records("orders")
    except jackdaw_kafka.JackdawError as error:
        print(os.getpid(), error, flush=True)
    os.close(1); os.close(2)
    time.sleep(60)
time.sleep(60)
"""
    process, home = start(rest)
    assert process.stdout is not None
    number, message = process.stdout.readline().split(maxsplit=1)
    child.append(int(number))
    assert message.startswith("only the process that started the cluster")
    process.kill()
    process.communicate()
    wait_until_gone(home)


def test_calls_after_the_end_fail_at_once() -> None:
    kafka = jackdaw_kafka.start_kafka()
    kafka.close()
    kafka.close()
    with pytest.raises(JackdawError, match="has exited"):
        kafka.records("orders")


def test_calls_end_when_the_cluster_dies() -> None:
    kafka = jackdaw_kafka.start_kafka()
    threading.Timer(0.5, kafka._process._process.kill).start()
    with pytest.raises(JackdawError, match="has exited"):
        kafka.records("orders", count=1, timeout=60)
    with pytest.raises(JackdawError, match="has exited"):
        kafka.rollback()
    wait_until_gone(kafka.home)
    kafka.close()


def test_a_cluster_that_cannot_start_says_why() -> None:
    with pytest.raises(JackdawError, match="listeners"):
        jackdaw_kafka.start_kafka(config={"listeners": "x"})
