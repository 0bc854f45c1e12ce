"""BOOTSTRAP TOPIC GROUP: copies each value to "copies" in a transaction, and prints it."""
import asyncio
import sys

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer, TopicPartition


async def main(bootstrap, topic, group):
    consumer = AIOKafkaConsumer(
        topic,
        bootstrap_servers=bootstrap,
        group_id=group,
        auto_offset_reset="earliest",
        enable_auto_commit=False,
        isolation_level="read_committed",
    )
    async with consumer, AIOKafkaProducer(bootstrap_servers=bootstrap, transactional_id=group) as producer:
        async for record in consumer:
            async with producer.transaction():
                await producer.send_and_wait("copies", record.value)
                print(record.value.decode(), flush=True)
                offsets = {TopicPartition(topic, record.partition): record.offset + 1}
                await producer.send_offsets_to_transaction(offsets, group)


asyncio.run(main(*sys.argv[1:4]))
