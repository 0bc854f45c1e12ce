"""The process of a cluster, and the lines of JSON that it takes and gives."""

import errno
import importlib
import itertools
import json
import os
import re
import subprocess
import sys
import tempfile
import threading
import weakref
from collections.abc import Callable, Sequence
from typing import IO, Any, NoReturn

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


class _Answer:
    """Hands one answer from the thread that reads them to the caller."""

    def __init__(self, create_lock: Callable[[], threading.Lock]) -> None:
        self._value: dict[str, Any] = {}
        self._pending = create_lock()
        self._pending.acquire()

    def put(self, value: dict[str, Any]) -> None:
        self._value = value
        self._pending.release()

    def get(self) -> dict[str, Any]:
        self._pending.acquire()
        return self._value


def _choose_popen() -> "type[subprocess.Popen[bytes]]":
    """Return a Popen whose pipes a new thread can read, since gevent may patch either one alone."""
    monkey = sys.modules.get("gevent.monkey")
    popen: type[subprocess.Popen[bytes]] = subprocess.Popen
    if monkey is not None and monkey.is_module_patched("threading"):
        # A greenlet that waits on an ordinary pipe would block all others.
        popen = importlib.import_module("gevent.subprocess").Popen
    elif monkey is not None and monkey.is_module_patched("subprocess"):
        raise JackdawError(
            "can't start a cluster, because gevent has patched subprocess but not threading. "
            "Call monkey.patch_all() without thread=False, or start the cluster before that call."
        )
    return popen


def _launch(arguments: Sequence[str], stderr: IO[bytes]) -> "subprocess.Popen[bytes]":
    return _choose_popen()(
        [*node_command(), "start", "--attached", *arguments],
        # eventlet's default is no buffer, which reads answers byte by byte.
        bufsize=-1,
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        stderr=stderr,
        # NODE_OPTIONS is meant for the project's own Node.js programs.
        env={name: value for name, value in os.environ.items() if name != "NODE_OPTIONS"},
        # Ctrl-C is for the tests. They still need the cluster while they clean up.
        start_new_session=True,
        # On Windows, a console of its own, which has no window, does the same.
        creationflags=getattr(subprocess, "CREATE_NO_WINDOW", 0),
    )


def _is_broken_pipe(error: OSError) -> bool:
    # Windows reports EINVAL if the reader has exited (bpo-19612).
    return error.errno == errno.EPIPE or (os.name == "nt" and error.errno == errno.EINVAL)


class ClusterProcess:
    """`jackdaw start --attached`. The cluster ends when its standard input closes.

    That happens at the latest when this process ends, in whatever way.
    """

    def __init__(self, arguments: Sequence[str]) -> None:
        self._owner = os.getpid()
        self._ids = itertools.count(1)
        # Locks must be of the same kind as the reader's thread, even if gevent patches them later.
        self._create_lock = threading.Lock
        self._lock = self._create_lock()
        self._waiting: dict[int, _Answer] = {}
        self._has_partial_line = False
        self._reason_of_end: str | None = None
        self._stderr = tempfile.TemporaryFile()  # noqa: SIM115
        try:
            self._process = _launch(arguments, self._stderr)
        except Exception as error:
            self._stderr.close()
            if type(os).__module__.startswith("pyfakefs"):
                raise JackdawError(
                    "can't start a cluster while pyfakefs is active. Start it first, as the kafka "
                    "fixture does, or between fs.pause() and fs.resume()."
                ) from error
            raise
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
        pending = _Answer(self._create_lock)
        request = {name: value for name, value in options.items() if value is not None}
        with self._lock:
            if self._reason_of_end is not None:
                raise JackdawError(self._reason_of_end)
            number = next(self._ids)
            self._waiting[number] = pending
            self._write(json.dumps({"id": number, "command": command, **request}).encode() + b"\n")
        answer = pending.get()
        if "error" not in answer:
            return answer
        code = answer.get("code")
        if code == "EXISTING_CLUSTER":
            skip(answer["error"])
        kind = JackdawTimeoutError if code == "REQUEST_TIMED_OUT" else JackdawError
        raise kind(answer["error"], code)

    def _write(self, line: bytes) -> None:
        """Write without a buffer, because a fork would copy it."""
        # Not os.write: pyfakefs replaces it, and gevent and eventlet make the pipe non-blocking.
        pipe = getattr(self._stdin, "raw", self._stdin)
        # Ctrl-C or an error may have left half a line, which must not spoil this one.
        rest = memoryview(b"\n" + line if self._has_partial_line else line)
        self._has_partial_line = True
        try:
            while rest:
                rest = rest[pipe.write(rest) :]
        except OSError as error:
            # If the process has ended, the thread that reads the answers tells everybody who waits.
            if not _is_broken_pipe(error):
                raise JackdawError(f"can't send a command to the cluster: {error}") from error
        self._has_partial_line = False

    def _read_answers(self) -> None:
        reason = "the cluster has exited"
        try:
            for line in self._stdout:
                # A process that dies while it writes leaves an incomplete answer.
                answer = json.loads(line) if line.endswith(b"\n") else {}
                # Half a line gets an answer without an id.
                if "id" in answer:
                    self._waiting.pop(answer["id"]).put(answer)
            reason = self._read_last_words() or reason
        except Exception as error:
            reason = f"can't read the cluster's answers: {error!r}"
            # Without a reader, the process would block, and so would a caller that writes to it.
            self._process.kill()
        finally:
            with self._lock:
                self._reason_of_end = reason
            for waiting in self._waiting.values():
                waiting.put({"error": reason})

    def _read_last_words(self) -> str:
        self._process.wait()
        self._stderr.seek(0)
        said = self._stderr.read().decode(errors="replace")
        said = re.sub(r"(?m)^jackdaw: warning: .*", "", said).strip()
        return said.removeprefix("jackdaw start: ")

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
