"""Writes a record every 10 ms, as test/client-libraries/README.md says."""
import asyncio
import functools
import os
import signal
import sys

from aiokafka import AIOKafkaProducer
from aiokafka.errors import KafkaError


def report(sequence, delivery):
    if error := delivery.exception():
        print(f"failed {sequence} {error}", flush=True)
    else:
        print(f"acked {delivery.result().partition} {delivery.result().offset} {sequence}", flush=True)


async def write(bootstrap, topic):
    stopped = asyncio.Event()
    loop = asyncio.get_running_loop()
    loop.add_signal_handler(signal.SIGTERM, stopped.set)
    loop.add_reader(0, lambda: os.read(0, 4096) or stopped.set())
    async with AIOKafkaProducer(bootstrap_servers=bootstrap, enable_idempotence=True) as producer:
        sequence = 0
        while not stopped.is_set():
            try:
                delivery = await producer.send(topic, str(sequence).encode())
                delivery.add_done_callback(functools.partial(report, sequence))
            except KafkaError as error:
                print(f"failed {sequence} {error}", flush=True)
            sequence += 1
            await asyncio.sleep(0.01)
        loop.remove_reader(0)


asyncio.run(write(*sys.argv[1:]))
