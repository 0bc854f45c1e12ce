"""BOOTSTRAP TOPIC GROUP: prints each value. The variable PRINTER can be "latest" or "static"."""
import asyncio
import os
import sys

from aiokafka import AIOKafkaConsumer


async def main(bootstrap, topic, group):
    mode = os.environ.get("PRINTER")
    async with AIOKafkaConsumer(
        topic,
        bootstrap_servers=bootstrap,
        group_id=group,
        auto_offset_reset="latest" if mode == "latest" else "earliest",
        group_instance_id="printer" if mode == "static" else None,
    ) as consumer:
        async for record in consumer:
            print(record.value.decode(), flush=True)


asyncio.run(main(*sys.argv[1:4]))
