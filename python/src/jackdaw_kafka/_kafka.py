"""A cluster for tests."""

import functools
import json
import os
import sys
import threading
import warnings
import weakref
from base64 import b64decode, b64encode
from collections.abc import Callable, Coroutine, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, Concatenate, ParamSpec, TypeVar

from ._process import EXISTING_VARIABLE, ClusterProcess, JackdawError, skip

#: A key or a value. What is neither text nor bytes is written as JSON.
Part = str | bytes | Mapping[str, Any] | Sequence[Any] | int | float | None
#: A list of pairs, as Python's clients use, can repeat a name.
Headers = Mapping[str, str | bytes | None] | Iterable[tuple[str, str | bytes | None]]
Config = Mapping[str, str | int | float | bool]

_P = ParamSpec("_P")
_T = TypeVar("_T")


@dataclass(frozen=True)
class Record:
    """A record of a topic.

    `key` and `value` are text. If they have a schema of the schema registry, they are JSON.
    """

    topic: str
    partition: int
    offset: int
    key: str | None
    value: str | None
    headers: Mapping[str, str | None]
    #: Milliseconds since 1970.
    timestamp: int = field(repr=False)
    key_bytes: bytes | None = field(repr=False)
    value_bytes: bytes | None = field(repr=False)
    #: The name and version of the value's schema, such as `Order v1`.
    schema: str | None = None

    def json(self) -> Any:
        """Return the value as Python data."""
        if self.value is None:
            raise ValueError(f"{self} has no value")
        return json.loads(self.value)


@dataclass(frozen=True)
class Login:
    """Client settings for the listeners with TLS and SASL."""

    bootstrap_servers: str
    #: The path of the certificate that the client has to trust, in PEM.
    authority: str
    #: The SASL mechanism, such as `SCRAM-SHA-512`.
    mechanism: str
    username: str
    password: str = field(repr=False)


class Failure:
    """An injected fault. It ends with `end()`, its `with` block, a revert or a rollback."""

    def __init__(self, process: ClusterProcess, number: int) -> None:
        self._process = process
        self._number = number
        self._hits: int | None = None

    @property
    def hits(self) -> int:
        """The number of requests that have failed so far."""
        if self._hits is not None:
            return self._hits
        hits: int = self._process.call("hits", failure=self._number)["hits"]
        return hits

    @property
    def held(self) -> int:
        """The number of requests that a hold is holding now."""
        if self._hits is not None:
            return 0
        held: int = self._process.call("held", failure=self._number)["held"]
        return held

    def end(self) -> None:
        """End the failure. `hits` keeps its number."""
        if self._hits is None:
            self._hits = self.hits
            self._process.call("endFailures", failure=self._number)

    def __enter__(self) -> "Failure":
        return self

    def __exit__(self, *_: object) -> None:
        self.end()


class Kafka:
    """A running cluster. It ends with this process at the latest, and leaves no files behind."""

    def __init__(self, process: ClusterProcess) -> None:
        self._process = process
        self._end = weakref.finalize(self, process.close)
        self._paused: set[int] = set()
        self._has_failures = False
        introduction = process.introduction
        #: The addresses of all brokers, separated by commas.
        self.bootstrap_servers: str = introduction["bootstrapServers"]
        #: Whether this is the cluster that `JACKDAW_EXISTING_CLUSTER` names. Nothing is deleted
        #: there, and tests that need control over the brokers are skipped.
        self.is_existing = "home" not in introduction
        #: None without `secure=True`. `bootstrap_servers` never asks for a login.
        self.login: Login | None = None
        if "login" in introduction:
            login = introduction["login"]
            self.login = Login(login.pop("bootstrapServers"), **login)

    def __repr__(self) -> str:
        return f"<Kafka {self.bootstrap_servers}>"

    @property
    def schema_registry_url(self) -> str:
        """The address of the schema registry, which starts with the first request."""
        __tracebackhide__ = True
        url: str | None = self._process.introduction.get("schemaRegistryUrl")
        return url or skip("the test also requires SCHEMA_REGISTRY_URL")

    @property
    def home(self) -> Path:
        """The folder with data and logs. Set `JACKDAW_HOME` to it for the command `jackdaw`."""
        __tracebackhide__ = True
        if self.is_existing:
            skip("the test requires the directory of a Jackdaw cluster")
        return Path(self._process.introduction["home"])

    @property
    def aio(self) -> "AsyncKafka":
        """The same methods to `await`, for tests with asyncio."""
        return AsyncKafka(self)

    def create_topic(
        self,
        name: str,
        partitions: int | None = None,
        *,
        replicas: int | None = None,
        config: Config | None = None,
    ) -> None:
        """Create a topic, by default with one partition and one replica."""
        __tracebackhide__ = True
        options = {"partitions": partitions, "replicas": replicas, "config": config and {**config}}
        given = {option: value for option, value in options.items() if value is not None}
        self._process.call("createTopics", topics={name: given})

    def produce(
        self,
        topic: str,
        value: Part = None,
        *,
        key: Part = None,
        headers: Headers | None = None,
        partition: int | None = None,
        timestamp: int | None = None,
    ) -> None:
        """Write a record, and return when all replicas in sync have it.

        The key determines the partition, as in Kafka's own clients. `timestamp` is in milliseconds.
        """
        __tracebackhide__ = True
        pairs = headers.items() if isinstance(headers, Mapping) else headers or ()
        record = {
            "key": _written(key),
            "value": _written(value),
            "headers": [{"key": name, "value": _written(text)} for name, text in pairs],
            "partition": partition,
            "timestamp": timestamp,
        }
        self._process.call("produce", topic=topic, records=[record])

    def produce_many(self, topic: str, records: Iterable[tuple[Part, Part]]) -> None:
        """Write pairs of key and value at once, such as the `items()` of a dictionary."""
        __tracebackhide__ = True
        written = [{"key": _written(key), "value": _written(value)} for key, value in records]
        self._process.call("produce", topic=topic, records=written)

    def records(
        self,
        topic: str,
        count: int | None = None,
        *,
        timeout: float = 10,
        committed_only: bool = False,
    ) -> list[Record]:
        """Return the records of a topic from its beginning, sorted by partition and offset.

        With a count, wait until there are so many, and raise `JackdawTimeoutError` if they do not
        arrive within `timeout` seconds. `committed_only` leaves out open and aborted transactions.
        """
        __tracebackhide__ = True
        options = {"timeoutMs": round(timeout * 1000), "committedOnly": committed_only}
        try:
            answer = self._process.call("records", topic=topic, count=count, **options)
        except JackdawError as error:
            if count is None or not _runs_event_loop():
                raise
            hint = "This call blocked the event loop. Use: await kafka.aio.records(…)"
            raise type(error)(f"{error}\n{hint}", error.code) from None
        return [_record(each) for each in answer["records"]]

    def fail(
        self,
        api: str,
        error: str | None = None,
        *,
        times: int = 1,
        delay: float = 0,
        topic: str | None = None,
        client_id: str | None = None,
    ) -> Failure:
        """Fail the next requests, delay them, or both, to test how a client retries.

        `api` and `error` have the names of Kafka's protocol, such as `Produce` and
        `NOT_ENOUGH_REPLICAS`. Each broker fails so many `times`.
        """
        __tracebackhide__ = True
        return self._fail(
            api=api,
            error=error,
            times=times,
            delayMs=round(delay * 1000),
            topic=topic,
            client=client_id,
        )

    def hold(
        self,
        api: str,
        *,
        times: int | None = None,
        duration: float | None = None,
        topic: str | None = None,
        client_id: str | None = None,
    ) -> Failure:
        """Keep requests waiting, unhandled, until the fault ends or `duration` seconds have passed.

        If their client disconnects first, they are discarded. With `times`, each broker holds only
        that many requests.
        """
        __tracebackhide__ = True
        for_ms = None if duration is None else round(duration * 1000)
        return self._fail(
            api=api, hold=True, times=times, forMs=for_ms, topic=topic, client=client_id
        )

    def drop_response(
        self, api: str, *, times: int = 1, topic: str | None = None, client_id: str | None = None
    ) -> Failure:
        """Process the next requests, then close the connection instead of responding."""
        __tracebackhide__ = True
        return self._fail(api=api, dropResponse=True, times=times, topic=topic, client=client_id)

    def disconnect_client(self, client_id: str) -> int:
        """Close the connections with this `client.id`, and return their number."""
        __tracebackhide__ = True
        return self._fail(disconnect=client_id).hits

    def cut_off(self, broker: int, *, from_clients: bool = False) -> Failure:
        """Disconnect a broker from the other brokers, or from clients as well."""
        __tracebackhide__ = True
        return self._fail(cutOff=broker, **{"from": "everybody" if from_clients else "brokers"})

    def slow_down(self, delay: float, *, broker: int | None = None) -> Failure:
        """Delay everything that a broker sends, or all brokers, by so many seconds."""
        __tracebackhide__ = True
        return self._fail(slowMs=round(delay * 1000), broker=broker)

    def _fail(self, **options: Any) -> Failure:
        __tracebackhide__ = True
        self._has_failures = True
        return Failure(self._process, self._process.call("fail", **options)["failure"])

    def kill_broker(self, broker: int) -> None:
        """End a broker as a crash would."""
        __tracebackhide__ = True
        self._has_failures = True
        self._process.call("kill", brokers=[broker])

    def stop_broker(self, broker: int) -> None:
        """Stop a broker in an orderly way."""
        __tracebackhide__ = True
        self._has_failures = True
        self._process.call("stop", brokers=[broker])

    def start_broker(self, broker: int) -> None:
        """Start a broker that was killed or stopped, on the same port."""
        __tracebackhide__ = True
        self._process.call("start", brokers=[broker])

    def pause_broker(self, broker: int) -> None:
        """Pause a broker. It keeps its connections open, but does not respond."""
        __tracebackhide__ = True
        self._has_failures = True
        self._paused.add(broker)
        self._process.call("pause", brokers=[broker])

    def resume_broker(self, broker: int) -> None:
        """Let a paused broker go on."""
        __tracebackhide__ = True
        self._process.call("resume", brokers=[broker])
        self._paused.discard(broker)

    def checkpoint(self) -> None:
        """Save topics, records, configurations and offsets for `revert` and `rollback`."""
        __tracebackhide__ = True
        self._process.call("checkpoint")

    def revert(self) -> None:
        """Undo everything since the checkpoint, without moving offsets back.

        Topics created since then are emptied, and clients can stay connected. All injected
        faults are cleared, and stopped brokers are started.
        """
        __tracebackhide__ = True
        self._reset("revert")

    def rollback(self) -> None:
        """Return to the checkpoint and its offsets, as often as needed. Clients stay connected.

        All injected faults are cleared, and stopped brokers are started.
        """
        __tracebackhide__ = True
        self._reset("rollback")

    def _reset(self, command: str) -> None:
        __tracebackhide__ = True
        self._recover()
        if warning := self._process.call(command).get("warning"):
            # The reset has succeeded, so a filter that turns warnings into errors must not apply.
            warnings.showwarning(RuntimeWarning(warning), RuntimeWarning, "jackdaw", 0)

    def _recover(self) -> None:
        __tracebackhide__ = True
        if self._has_failures and not self.is_existing:
            for broker in sorted(self._paused):
                self.resume_broker(broker)
            self._process.call("start")
            self._process.call("endFailures")
            self._has_failures = False

    def close(self) -> None:
        """End the cluster and delete its files. An existing cluster is left as it is."""
        self._end()

    def __enter__(self) -> "Kafka":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


def _asynchronous(
    method: Callable[Concatenate[Kafka, _P], _T],
) -> Callable[Concatenate["AsyncKafka", _P], Coroutine[Any, Any, _T]]:
    @functools.wraps(method)
    async def call(self: "AsyncKafka", /, *args: _P.args, **kwargs: _P.kwargs) -> _T:
        __tracebackhide__ = True
        # The command `jackdaw` starts sooner without it.
        import asyncio
        from concurrent.futures import Future

        result: Future[_T] = Future()
        # The result of a cancelled call is ignored.
        result.set_running_or_notify_cancel()

        def run() -> None:
            try:
                result.set_result(method(self._kafka, *args, **kwargs))
            except BaseException as error:
                result.set_exception(error)

        # The event loop would wait at its end for a thread of its own, even after a cancelled call.
        threading.Thread(target=run, daemon=True).start()
        return await asyncio.wrap_future(result)

    return call


class AsyncKafka:
    """The methods of `Kafka` as coroutines."""

    def __init__(self, kafka: Kafka) -> None:
        self._kafka = kafka

    create_topic = _asynchronous(Kafka.create_topic)
    produce = _asynchronous(Kafka.produce)
    produce_many = _asynchronous(Kafka.produce_many)
    records = _asynchronous(Kafka.records)
    fail = _asynchronous(Kafka.fail)
    hold = _asynchronous(Kafka.hold)
    drop_response = _asynchronous(Kafka.drop_response)
    disconnect_client = _asynchronous(Kafka.disconnect_client)
    cut_off = _asynchronous(Kafka.cut_off)
    slow_down = _asynchronous(Kafka.slow_down)
    kill_broker = _asynchronous(Kafka.kill_broker)
    stop_broker = _asynchronous(Kafka.stop_broker)
    start_broker = _asynchronous(Kafka.start_broker)
    pause_broker = _asynchronous(Kafka.pause_broker)
    resume_broker = _asynchronous(Kafka.resume_broker)
    checkpoint = _asynchronous(Kafka.checkpoint)
    revert = _asynchronous(Kafka.revert)
    rollback = _asynchronous(Kafka.rollback)


def start_kafka(
    *,
    brokers: int = 1,
    port: int = 0,
    registry_port: int = 0,
    topics: Iterable[str] | Mapping[str, int] = (),
    config: Config | None = None,
    apply: str | os.PathLike[str] | None = None,
    secure: bool = False,
) -> Kafka:
    """Start a private cluster. It ends with `close()` or with its `with` block.

    `topics` are created at once; a number is the number of partitions. `config` has configurations
    of the brokers, as in server.properties. `apply` names a file with topics and first records.
    `secure` adds listeners with TLS and a login.

    `port` is that of the first broker, and further brokers take the following ones. The start fails
    if one of them or `registry_port` is taken. By default, the ports are free ones.

    If `JACKDAW_EXISTING_CLUSTER` is set, use the cluster at that address instead.
    """
    __tracebackhide__ = True
    arguments = []
    for name, value in (config or {}).items():
        arguments += ["--override", f"{name}={_config_text(value)}"]
    if apply is not None:
        arguments += ["--apply", os.fspath(apply)]
    if secure:
        arguments.append("--secure")
    existing = os.environ.get(EXISTING_VARIABLE, "").strip()
    if existing and arguments:
        skip("the test requires broker settings, a topic file or TLS")
    arguments += ["--existing", existing] if existing else ["--brokers", str(brokers)]
    for option, number in (("--port", port), ("--registry-port", registry_port)):
        if number and not existing:
            arguments.append(f"{option}={number}")
    kafka = Kafka(ClusterProcess(arguments))
    try:
        for warning in kafka._process.introduction.get("warnings", ()):
            _warn_once(warning)
        if existing and len(kafka._process.introduction["brokers"]) < brokers:
            skip(f"the test requires {brokers} brokers")
        if topics:
            wanted = dict(topics) if isinstance(topics, Mapping) else list(topics)
            kafka._process.call("createTopics", topics=wanted)
    except BaseException:
        kafka.close()
        raise
    return kafka


@functools.cache
def _warn_once(warning: str) -> None:
    try:
        warnings.warn(f"jackdaw: {warning}", stacklevel=3)
    except UserWarning as raised:
        # An ignored setting doesn't fail a suite that turns warnings into errors.
        sys.stderr.write(f"{raised}\n")


def _runs_event_loop() -> bool:
    asyncio = sys.modules.get("asyncio")
    return asyncio is not None and asyncio._get_running_loop() is not None


def _config_text(value: str | int | float | bool) -> str:
    return str(value).lower() if isinstance(value, bool) else str(value)


def _written(part: Part) -> Any:
    if part is None or isinstance(part, str):
        return part
    if isinstance(part, bytes):
        return {"base64": b64encode(part).decode()}
    return json.dumps(part, ensure_ascii=False)


def _record(answer: dict[str, Any]) -> Record:
    key_bytes, value_bytes = answer.pop("keyBytes", None), answer.pop("valueBytes", None)
    answer.pop("headerBytes", None)
    answer.pop("headerList", None)
    return Record(
        **answer,
        key_bytes=_bytes(answer["key"], key_bytes),
        value_bytes=_bytes(answer["value"], value_bytes),
    )


def _bytes(text: str | None, encoded: dict[str, str] | None) -> bytes | None:
    if encoded is not None:
        return b64decode(encoded["base64"])
    return None if text is None else text.encode()
