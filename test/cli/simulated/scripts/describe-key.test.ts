import { expect, test } from 'vitest'
import { Script } from './script.ts'

const script: Script = new Script(async () => {
  await succeed('jackdaw topics create orders -p 7 && jackdaw topics create single')
})

async function succeed(line: string): Promise<string> {
  const { code, stdout, stderr } = await script.sh(line)
  expect(code, `${line}\n${stderr}`).toBe(0)
  return stdout
}

async function readPartitions(topic: string): Promise<Map<string, number>> {
  const lines = (await succeed(`jackdaw consume ${topic} --to end`)).trimEnd().split('\n')
  return new Map(
    lines.map((line) => JSON.parse(line)).map(({ key, partition }) => [key, partition]),
  )
}

test.each([
  ['default', '', '사용자-7'],
  ['empty', '', ''],
  ['crc', 'partitioner=consistent_random', 'user-7'],
  ['fnv', 'topic.partitioner=fnv1a', 'user-7'],
])(
  'for the topic %s with "%s", the answer is where produce writes "%s"',
  async (topic, setting, key) => {
    const options = `${topic} --key '${key}' --command-config ${topic}.properties -b ${script.address}`
    await succeed(`echo '${setting}' > ${topic}.properties && jackdaw topics create ${topic} -p 11 &&
    jackdaw produce ${options} x`)
    const partition = (await readPartitions(topic)).get(key)
    const { stdout, stderr } = await script.sh(`jackdaw topics describe ${options} --json`)
    expect(JSON.parse(stdout)).toMatchObject([
      { topic, key, partition, leader: 1, partitionCount: 11 },
    ])
    expect(stderr).toBe('')
  },
)

test.each([
  'partitioner=random',
  'partitioner.ignore.keys=true',
  'partitioner.class=org.apache.kafka.clients.producer.RoundRobinPartitioner',
])('with %s, a key goes to any partition', async (setting) => {
  const line = `echo ${setting} > any && jackdaw topics describe orders --key a --command-config any`
  const { code, stdout, stderr } = await script.sh(line)
  expect([code, stderr]).toEqual([0, ''])
  expect(stdout).toMatch(/^Key "a" goes to any partition of orders\.\n/)
})

test('a second line appears only if librdkafka disagrees', async () => {
  expect(await succeed("jackdaw topics describe orders --key ''")).toMatch(
    /\nBy default, librdkafka .* sends it to any partition\.\n$/,
  )
  expect(await succeed("jackdaw topics describe single --key ''")).toBe(
    'Key "" goes to partition 0 of single, whose leader is broker 1.\n',
  )
})

test.each([
  ['describe ordrs --key a', 'did you mean orders?'],
  ['describe --key a', 'topic'],
  ['delete orders --key a', '--key'],
])('topics %s fails and changes nothing', async (line, text) => {
  const before = await succeed('get-offsets --time latest')
  const { code, stderr } = await script.sh(`jackdaw topics ${line}`)
  expect([code, stderr]).toEqual([1, expect.stringContaining(text)])
  expect(await succeed('get-offsets --time latest')).toBe(before)
})
