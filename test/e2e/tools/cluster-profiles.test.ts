// @module-tag slow-file
/** `jackdaw clusters`, and `--cluster` of the tools. */
import { readFileSync, statSync, writeFileSync } from 'node:fs'
import { createServer, type Server } from 'node:net'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { freePorts } from '../../support/ports.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
let address = ''
let file = ''
/** Accepts connections and never answers. */
let mute: Server
beforeAll(async () => {
  session = newSession()
  await session.sh('jackdaw start && topics --create --topic orders')
  address = (await session.status()).brokers[0]!.address
  file = join(session.env.XDG_CONFIG_HOME!, 'jackdaw', 'clusters.json')
  mute = createServer((socket) => socket.resume())
  await new Promise<void>((resolve) => mute.listen(0, '127.0.0.1', resolve))
})
afterAll(async () => {
  await new Promise((resolve) => mute.close(resolve))
  await session.end()
})

const password = 'correct-horse'
const login = `org.apache.kafka.common.security.plain.PlainLoginModule required username="ann" password="${password}";`

test('clusters adds a cluster, tries it and forgets it', async () => {
  const { sh, folder } = session
  expect((await sh('jackdaw clusters')).stdout).toMatch(/^no cluster profiles/)
  const [closed] = await freePorts(1)
  writeFileSync(
    join(folder, 'client.properties'),
    `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=${login}\nbootstrap.servers=127.0.0.1:${closed}\n`,
  )
  const added = await sh(
    `jackdaw clusters add here ${address} && jackdaw clusters add closed --config client.properties &&
     jackdaw clusters add mute 127.0.0.1:${(mute.address() as { port: number }).port}`,
  )
  expect(added).toMatchObject({ code: 0, stderr: '' })
  expect(statSync(file).mode & 0o777).toBe(0o600)
  expect(readFileSync(file, 'utf8')).toContain(password)

  const began = performance.now()
  const { code, stdout, stderr } = await sh('jackdaw clusters')
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' })
  expect(stdout).toMatch(/^closed +127\S+ +SASL_PLAINTEXT +nothing is listening on 127/m)
  expect(stdout).toMatch(/^here +127\S+ +PLAINTEXT +reachable, 1 broker$/m)
  expect(stdout).toMatch(/^mute +127\S+ +PLAINTEXT +no response within 3 seconds$/m)
  expect(performance.now() - began).toBeLessThan(15_000)

  const json = await sh('jackdaw clusters --json')
  expect(JSON.parse(json.stdout)).toMatchObject([
    { name: 'closed', brokers: null },
    { name: 'here', brokers: 1, error: null },
    { name: 'mute', brokers: null },
  ])
  for (const text of [added.stdout, stdout, json.stdout]) expect(text).not.toContain(password)

  expect((await sh('jackdaw clusters remove mute && jackdaw clusters remove closed')).code).toBe(0)
  expect(await sh('jackdaw clusters remove hree')).toMatchObject({
    code: 1,
    stderr: 'jackdaw clusters: there is no cluster profile hree; did you mean here?\n',
  })
})

test('--cluster gives every tool the address and the settings', async () => {
  const { sh } = session
  await sh(`jackdaw clusters add near ${address} --property client.id=mine`)
  for (const line of [
    'topics --list',
    'get-offsets --topic orders',
    'console-producer --topic orders --value v',
    'console-consumer --topic orders --from-beginning --max-messages 1',
    'jackdaw consume orders --from-beginning --max-messages 1',
    'consumer-groups --list',
    'jackdaw groups --list',
    'jackdaw configs --describe --entity-type topics --entity-name orders',
    'log-dirs --describe',
    'jackdaw export',
    'broker-api-versions',
    'jackdaw cluster cluster-id',
    'jackdaw features describe',
    'metadata-quorum describe --status',
    'jackdaw transactions list',
    'reassign-partitions --list',
    'leader-election --election-type preferred --all-topic-partitions',
    'producer-perf-test --topic orders --num-records 1 --record-size 1 --throughput -1',
    'consumer-perf-test --topic orders --num-records 1',
    'e2e-latency --topic orders --num-records 1 --producer-acks all --record-size 10',
    'verifiable-producer --topic orders --max-messages 1',
    'verifiable-consumer --topic orders --group-id g --max-messages 1',
  ]) {
    const said = await sh(
      `JACKDAW_HOME=${session.folder}/none JACKDAW_NO_START=1 ${line} --cluster near`,
    )
    expect(said, line).toMatchObject({ code: 0 })
  }
}, 120_000)

test.each([
  [
    'topics --list --cluster near --bootstrap-server 127.0.0.1:1',
    /--cluster \S+ cannot be used with --/,
  ],
  [
    'jackdaw features --cluster near --bootstrap-server 127.0.0.1:1 describe',
    /--cluster \S+ cannot be used with --/,
  ],
  ['jackdaw consume orders --cluster naer', /did you mean near\?/],
  ['jackdaw clusters add near 127.0.0.1:1', /--replace/],
  ['jackdaw clusters add other', /no address specified/],
  ['jackdaw clusters add other nowhere', /nowhere/],
  ['jackdaw clusters add typo 127.0.0.1:1 --property security.protcol=SSL', /security\.protocol\?/],
  [
    `jackdaw clusters add other 127.0.0.1:1 --property 'sasl.jaas.config=a required ${password}'`,
    /MODULE/,
  ],
])('%s fails with an explanation', async (line, words) => {
  await session.sh(`jackdaw clusters add near ${address} --replace`)
  const { stdout, stderr } = await session.sh(line)
  expect(stderr).toMatch(words)
  expect(stdout + stderr).not.toContain(password)
})

test('clusters warns about a file that others can read, and does not quote one that is not JSON', async () => {
  const { sh } = session
  await sh(`jackdaw clusters add near ${address} --replace && chmod 644 ${file}`)
  expect((await sh('topics --list --cluster near')).stderr).toContain(`chmod 600 ${file}`)
  await sh(`jackdaw clusters add near ${address} --replace`)
  expect(statSync(file).mode & 0o777).toBe(0o600)
  writeFileSync(file, `{"near": {"sasl.jaas.config": "${password}`)
  const { code, stderr } = await sh('topics --list --cluster near')
  expect(code).toBe(1)
  expect(stderr).toContain('it is not valid JSON')
  expect(stderr).not.toContain(password)
})

test('simultaneous changes lose no profile, and only one takes a name', async () => {
  const names = Array.from({ length: 8 }, (_, index) => `n${index}`)
  const clusters = (words: string) =>
    session.sh(`XDG_CONFIG_HOME=$PWD/racing jackdaw clusters ${words}`)
  await clusters(`add old ${address}`)
  const changes = [...names, 'n0'].map((name) => `add ${name} ${address}`)
  const results = await Promise.all([...changes, 'remove old'].map(clusters))
  expect(results.filter(({ code }) => code !== 0)).toMatchObject([
    { stderr: expect.stringContaining('cluster n0 already exists') },
  ])
  const saved = readFileSync(join(session.folder, 'racing', 'jackdaw', 'clusters.json'), 'utf8')
  expect(Object.keys(JSON.parse(saved))).toEqual(names)
})
