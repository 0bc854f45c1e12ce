"""The process of a cluster, and the lines of JSON that it takes and gives."""

import itertools
import json
import os
import re
import subprocess
import tempfile
import threading
import weakref
from collections.abc import Sequence
from queue import SimpleQueue
from typing import Any, NoReturn

from ._node import node_command

# A cluster ends within a fraction of a second.
_END_TIMEOUT = 10

EXISTING_VARIABLE = "JACKDAW_EXISTING_CLUSTER"


def skip(reason: str) -> NoReturn:
    """Skip a test that can't run on an existing cluster. pytest honors this exception too."""
    __tracebackhide__ = True
    from unittest import SkipTest

    raise SkipTest(f"{EXISTING_VARIABLE} is set: {reason}")


class JackdawError(Exception):
    """The cluster refuses or fails to do something."""

    __module__ = "jackdaw_kafka"

    def __init__(self, message: str, code: str | None = None) -> None:
        super().__init__(message)
        #: Kafka's name of the error, such as `TOPIC_ALREADY_EXISTS`, if it has one.
        self.code = code


class JackdawTimeoutError(JackdawError, TimeoutError):
    """The records did not arrive in time."""

    __module__ = "jackdaw_kafka"


class ClusterProcess:
    """`jackdaw start --attached`. The cluster ends when its standard input closes.

    That happens at the latest when this process ends, in whatever way.
    """

    def __init__(self, arguments: Sequence[str]) -> None:
        self._owner = os.getpid()
        self._ids = itertools.count(1)
        self._lock = threading.Lock()
        self._waiting: dict[int, SimpleQueue[dict[str, Any]]] = {}
        self._reason_of_end: str | None = None
        self._stderr = tempfile.TemporaryFile()  # noqa: SIM115
        self._process = subprocess.Popen(
            [*node_command(), "start", "--attached", *arguments],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=self._stderr,
            # Ctrl-C is for the tests. They still need the cluster while they clean up.
            start_new_session=True,
            # On Windows, a console of its own, which has no window, does the same.
            creationflags=getattr(subprocess, "CREATE_NO_WINDOW", 0),
        )
        assert self._process.stdin is not None
        assert self._process.stdout is not None
        self._stdin = self._process.stdin
        self._stdout = self._process.stdout
        self._reader = threading.Thread(target=self._read_answers, name="jackdaw", daemon=True)
        _processes.add(self)
        try:
            line = self._stdout.readline()
            self.introduction: dict[str, Any] = json.loads(line) if line else {}
            self._reader.start()
            if not line:
                self._reader.join()
                raise JackdawError(self._reason_of_end or "")
        except BaseException:
            self.close()
            raise

    def call(self, command: str, **options: Any) -> dict[str, Any]:
        """Send a command and wait for its answer. Options that are None are left out."""
        __tracebackhide__ = True
        if os.getpid() != self._owner:
            raise JackdawError(
                "only the process that started the cluster can do this; "
                "in others, use a Kafka client with bootstrap_servers"
            )
        answers: SimpleQueue[dict[str, Any]] = SimpleQueue()
        request = {name: value for name, value in options.items() if value is not None}
        with self._lock:
            if self._reason_of_end is not None:
                raise JackdawError(self._reason_of_end)
            number = next(self._ids)
            self._waiting[number] = answers
            self._write(json.dumps({"id": number, "command": command, **request}).encode() + b"\n")
        answer = answers.get()
        if "error" not in answer:
            return answer
        code = answer.get("code")
        if code == "EXISTING_CLUSTER":
            skip(answer["error"])
        kind = JackdawTimeoutError if code == "REQUEST_TIMED_OUT" else JackdawError
        raise kind(answer["error"], code)

    def _write(self, line: bytes) -> None:
        """Write without a buffer, because a fork would copy it."""
        rest = memoryview(line)
        try:
            while rest:
                rest = rest[os.write(self._stdin.fileno(), rest) :]
        except OSError:
            # The process has ended. The thread that reads the answers tells everybody who waits.
            pass
        except BaseException:
            # Ctrl-C may leave half a line, which must not spoil the next one.
            os.write(self._stdin.fileno(), b"\n")
            raise

    def _read_answers(self) -> None:
        for line in self._stdout:
            answer = json.loads(line)
            # Half a line gets an answer without an id.
            if "id" in answer:
                self._waiting.pop(answer["id"]).put(answer)
        self._process.wait()
        self._stderr.seek(0)
        said = self._stderr.read().decode(errors="replace")
        said = re.sub(r"(?m)^jackdaw: warning: .*", "", said).strip()
        with self._lock:
            self._reason_of_end = said.removeprefix("jackdaw start: ") or "the cluster has exited"
        for waiting in self._waiting.values():
            waiting.put({"error": self._reason_of_end})

    def close(self) -> None:
        """End the cluster and delete its files."""
        if os.getpid() != self._owner or self._stderr.closed:
            return
        self._stdin.close()
        try:
            self._process.wait(_END_TIMEOUT)
        finally:
            # If it still runs, its brokers notice its end, and end too.
            self._process.kill()
            if self._reader.ident is not None:
                self._reader.join()
            self._stdout.close()
            self._stderr.close()

    def forget(self) -> None:
        """Let go of the cluster in a forked process, which may live longer than this one."""
        self._stdin.close()


_processes: "weakref.WeakSet[ClusterProcess]" = weakref.WeakSet()


def _forget_all() -> None:
    for process in _processes:
        process.forget()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_forget_all)
