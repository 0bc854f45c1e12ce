"""PREFIX: runs one small test against each bootstrap address on stdin, with default settings."""
import asyncio
import sys

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer
from aiokafka.admin import AIOKafkaAdminClient, NewTopic


async def run_test(servers, topic):
    admin = AIOKafkaAdminClient(bootstrap_servers=servers)
    await admin.start()
    response = await admin.create_topics([NewTopic(topic, 1, len(servers))])
    assert response.topic_errors[0][1] == 0, response
    await admin.close()
    print("created", flush=True)

    async with AIOKafkaProducer(bootstrap_servers=servers) as producer:
        await producer.send_and_wait(topic, topic.encode())
    print("written", flush=True)

    async with AIOKafkaConsumer(
        topic, bootstrap_servers=servers, group_id=topic, auto_offset_reset="earliest"
    ) as consumer:
        assert (await consumer.getone()).value == topic.encode()
        print("read", flush=True)
        await asyncio.sleep(0.05)
    print("closed", flush=True)


for count, line in enumerate(sys.stdin):
    asyncio.run(run_test(line.strip().split(","), f"{sys.argv[1]}-{count}"))
