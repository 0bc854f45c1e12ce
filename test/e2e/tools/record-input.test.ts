/** Input of `jackdaw produce` that needs a real pipe, device, argument or terminal. */

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { listTopics } from '../../../src/client/admin/topics.ts'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { messageOf } from '../../../src/inspect/messages/scan.ts'
import { searchMatches } from '../../../src/inspect/messages/search.ts'
import { which } from '../../support/project.ts'
import { hasTerminals, playSession } from '../../support/terminal.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
let cluster: Cluster
let address: string
let topicCount = 0
beforeAll(async () => {
  session = newSession()
  await session.sh('topics --create --topic orders --partitions 2')
  address = (await session.status()).brokers[0]!.address
  cluster = new Cluster({ bootstrap: parseBootstrap(address) })
})
afterAll(() => {
  cluster.close()
  return session.end()
})

/** Each record as `partition|key|value|headers`, with one character per byte. */
async function readTopic(topic: string): Promise<string[]> {
  const records: string[] = []
  const show = (part: Uint8Array | null) =>
    part === null ? '∅' : Buffer.from(part).toString('latin1')
  await searchMatches(
    cluster,
    { topic, from: 'oldest' },
    {
      onMatches(matches) {
        for (const { partition, key, value, headers } of matches.map((match) =>
          messageOf(topic, match),
        )) {
          const pairs = headers.map((header) => `${header.key}=${show(header.value)}`)
          records.push([partition, show(key), show(value), pairs.join()].join('|'))
        }
      },
    },
  )
  return records
}

/** `line` has T for a new topic, and may read the file `in`. */
async function produce(line: string, input: string) {
  const topic = `topic-${++topicCount}`
  writeFileSync(join(session.folder, 'in'), input, 'latin1')
  return { topic, ...(await session.sh(line.replace(/\bT\b/g, topic))) }
}

const piped = 'cat in | jackdaw produce T'
const values = (...texts: string[]) => texts.map((text) => `0|∅|${text}|`)

test.each([
  ['an endless line', 'cat /dev/zero | jackdaw produce T', '', /Line 1 is too large/],
  [
    'an endless plain line',
    'cat in /dev/zero | jackdaw produce T -K:',
    'a:b\n',
    /Line 2 is too large/,
  ],
  ['an endless object', 'cat in /dev/zero | jackdaw produce T', '[{"a":"', /too large/],
  [
    'an endless record',
    'cat in /dev/zero | jackdaw produce T',
    '{"value":1}\n',
    /Line 2 is too large/,
  ],
  ['an endless element', 'cat in /dev/zero | jackdaw produce T', '["a","', /too large/],
  ['an endless file', 'jackdaw produce T --file /dev/zero', '', /too large/],
  ['an endless input', 'cat /dev/zero | jackdaw produce T --input file', '', /too large/],
  ['an argument in Latin-1', 'jackdaw produce T "$(cat in)"', 'K\xf6ln', /U\+FFFD/],
])('produce rejects %s and creates no topic', async (_, line, input, message) => {
  const { topic, code, stderr } = await produce(line, input)
  expect([code, stderr]).toEqual([1, expect.stringMatching(message)])
  expect((await listTopics(cluster)).map(({ name }) => name)).not.toContain(topic)
})

test('produce sends the lines of a stream that has not ended', async () => {
  const running = session.start('jackdaw produce stream --timeout 0', { keepStdinOpen: true })
  running.child.stdin!.write('a\n')
  await session.until('jackdaw consume stream -e', (stdout) => stdout.includes('"a"'))
  running.child.stdin!.end(Buffer.from('b\n\xe4\nc\n', 'latin1'))
  const { code, stderr } = await running.finished
  expect([code, stderr.toString()]).toEqual([1, expect.stringContaining('line 3 is not UTF-8')])
  expect((await session.sh('jackdaw consume stream -e -f %S')).stdout).toBe('1111')
})

test.skipIf(which('kcat') === null)('produce restores the bytes that kcat -J printed', async () => {
  const records = [
    '{"key":"K\\u00f6ln","value":"\\u0000\\"\\n","headers":[{"key":"h"},{"key":"h","value":"1"}]}',
    '{"key":{"base64":"/wA="},"value":"\\u00f6"}',
    '{"key":"gone","value":null}',
  ]
  const copy = `kcat -b ${address} -C -t T -J -e | jackdaw produce T-copy`
  const { topic, code, stderr } = await produce(`${piped} && ${copy}`, records.join('\n'))
  expect(code, stderr).toBe(0)
  expect(await readTopic(`${topic}-copy`)).toEqual(await readTopic(topic))
})

test.skipIf(!hasTerminals)(
  'a terminal gets a question before a typo creates something',
  async () => {
    await session.sh(
      'consumer-groups --group billing --topic orders --reset-offsets --to-earliest --execute; touch a.json',
    )
    const decline = (command: string, kind: string, [typed, meant]: string[], name: string) => `
$ ${command}
There is no ${kind} ${typed}, but there is ${meant}. Create ${typed}? [y/N]
< n
${name.startsWith('jackdaw') ? name : `jackdaw ${name}`}: the ${kind} ${typed} was not created
[1]`
    const [topics, groups] = [
      ['ordres', 'orders'],
      ['biling', 'billing'],
    ]
    const reset =
      'consumer-groups --group biling --topic orders --reset-offsets --to-earliest --execute'
    const text = `${decline('echo y | jackdaw produce ordres', 'topic', topics, 'jackdaw produce')}
${decline('console-consumer --topic ordres', 'topic', topics, 'console-consumer')}
${decline('topics --create --topic ordres', 'topic', topics, 'topics')}
${decline('jackdaw consume orders -g biling', 'group', groups, 'jackdaw consume')}
${decline(reset, 'group', groups, 'consumer-groups')}
$ echo a | jackdaw produce ordres
There is no topic ordres, but there is orders. Create ordres? [y/N]
< y
jackdaw produce: the topic ordres did not exist and was created
Wrote 1 record to ordres-0 at offset 0 (one per line).
$ jackdaw produce orders a.json
jackdaw produce: a.json is a file
Use --file a.json <any>
[1]`
    expect(await playSession(session, text)).toEqual([])
    expect(await readTopic('ordres')).toEqual(values('a'))
  },
)
