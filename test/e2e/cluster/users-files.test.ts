/** A cluster directory may be a user's project: Jackdaw removes all of its own files, and no other. */
import {
  appendFileSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { logBytesMax } from '../../../src/broker/log-rotation.ts'
import { freePorts } from '../../support/ports.ts'
import { end } from '../../support/processes.ts'
import { newSession } from '../session.ts'

function openSession() {
  const session = newSession()
  onTestFinished(() => session.end())
  const run = async (line: string) => {
    const said = await session.sh(line, 200_000)
    expect(said, line).toMatchObject({ code: 0 })
    return said
  }
  return { ...session, run, disk: join(realpathSync(session.folder), 'disk') }
}

function plant(root: string, paths: readonly string[]) {
  for (const path of paths) {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), `the user's ${path}\n`)
  }
}

const listLost = (root: string, paths: readonly string[]) =>
  paths.filter(
    (path) =>
      !existsSync(join(root, path)) ||
      readFileSync(join(root, path), 'utf8') !== `the user's ${path}\n`,
  )

const listAll = (root: string) => readdirSync(root, { recursive: true, encoding: 'utf8' }).sort()
const listFiles = (root: string) =>
  listAll(root).filter((path) => !lstatSync(join(root, path)).isDirectory())

const directories = [
  ...['.', 'data', 'data/1', 'data/2', 'data/7', 'data/2024', 'data/01', 'logs', 'history'],
  ...['checkpoints', 'checkpoints/7', 'security', 'security/users.lock', 'graduation', 'run'],
  'applied.lock',
]
const nearMisses = [
  ...['broker-01.properties', 'broker-1.properties.bak', 'applied.json.1'],
  ...['data/3', 'data/1/t-0.csv', 'data/1/meta.properties.bak', 'data/1/.jackdaw_notes'],
  ...['data/2024/meta.properties', 'data/2024/batch-3/00000000000000000000.csv', 'data/7/.lock'],
  ...['logs/broker-7.log', 'logs/broker-2024.log', 'logs/broker-1.log.2', 'logs/1/app.log'],
  ...['history/7.jsonl', 'history/2024.jsonl', 'history/1.jsonl.bak', 'history/1.json'],
  ...['checkpoints/1.bak/epoch-3', 'checkpoints/2024/epoch-3', 'checkpoints/1.pt'],
  ...['security/broker-7.pem', 'security/authority.pem.1', 'security/broker-1.key'],
  ...['graduation/listeners-7.properties', 'graduation/notes.json'],
  ...['run/7.json', 'run/1.pid', 'run/registry.json'],
]
/** These would be in the way of a new broker or a checkpoint. */
const obstacles = [
  ...['data/1/batch-3/rows.csv', 'data/2/batch-3/rows.csv'],
  `data/1/batch-4.${'a'.repeat(32)}-delete/rows.csv`,
  ...['1', '1.new', '1.old', '2'].map((name) => `checkpoints/${name}/epoch-3`),
]

test("a user's files in every subdirectory survive every command that removes something", async () => {
  const { run, sh, home } = openSession()
  const first = [...directories.map((directory) => join(directory, 'notes.txt')), ...nearMisses]
  plant(home, first)
  mkdirSync(join(home, 'data', '2025'))
  const start =
    'jackdaw start --override file.delete.delay.ms=0 --override log.segment.delete.delay.ms=0'
  expect((await run(`${start} --secure`)).stdout.match(/^broker \d+/gm)).toEqual(['broker 1'])
  await run('jackdaw broker add && jackdaw topics create t -r 2 && jackdaw user add alice')
  await run('jackdaw checkpoint && jackdaw checkpoint && jackdaw checkpoint --delete')
  expect(listLost(home, first)).toEqual([])

  plant(home, obstacles)
  const all = [...first, ...obstacles]
  const steps: [line: string, code: number, says: string][] = [
    ['jackdaw restart', 0, ''],
    ['jackdaw checkpoint', 1, "isn't one of Jackdaw's; move it away"],
    ['jackdaw graduate', 1, 'specify the new nodes'],
    ['jackdaw topics delete t', 0, ''],
    ['jackdaw broker remove 2', 0, ''],
    ['jackdaw broker add', 1, 'data/2 for its partitions, but it contains batch-3'],
    ['jackdaw reset --yes', 0, 'move data/1/batch-3'],
    ['jackdaw start', 1, 'data/1 for its partitions, but it contains batch-3'],
    ['jackdaw reset --yes', 1, 'is not a Jackdaw cluster directory'],
  ]
  for (const [line, code, says] of steps) {
    expect(await sh(line), line).toMatchObject({ code, stderr: expect.stringContaining(says) })
    expect(listLost(home, all), line).toEqual([])
  }
  expect(listFiles(home)).toEqual(all.sort())
  expect(existsSync(join(home, 'data', '2025'))).toBe(true)

  await run('mkdir moved && mv "$JACKDAW_HOME"/data/1/batch-* moved')
  expect((await run('jackdaw topics --list')).stdout).toBe('\n')
})

test("graduate keeps a user's file with the name of a node's ready file, and edits to its own", {
  tags: 'slow',
}, async () => {
  const { run, start, folder } = openSession()
  const [port, controllerPort] = await freePorts(2)
  writeFileSync(
    join(folder, 'n.properties'),
    `node.id=9\nlisteners=PLAINTEXT://localhost:${port},CONTROLLER://localhost:${controllerPort}\nlog.dirs=${folder}/node\n`,
  )
  const ready = 'n.ready.properties'
  const read = (name: string) => readFileSync(join(folder, name), 'utf8')
  async function beginAndUndo() {
    const graduate = start('exec jackdaw graduate --to n.properties 2>&1')
    onTestFinished(async () => void (await end(graduate, 'SIGKILL')))
    await graduate.outputs((output) => output.includes('kafka-server-start.sh'), 200_000)
    await end(graduate, 'SIGKILL')
    await run('jackdaw graduate --back')
    return /renamed the existing .* to (.*)/.exec(String(graduate.stdout()))?.[1]
  }
  const neighbours = [`${ready}.bak`, `${ready}.tmp`]
  plant(folder, [ready, ...neighbours])
  await run('jackdaw start --no-registry')

  expect(await beginAndUndo()).toBe(`${ready}.bak.1`)
  expect(read(`${ready}.bak.1`)).toBe(`the user's ${ready}\n`)
  expect(lstatSync(join(folder, ready)).mode & 0o777).toBe(0o600)

  appendFileSync(join(folder, ready), 'num.io.threads=3\n')
  expect(await beginAndUndo()).toBe(`${ready}.bak.2`)
  expect(read(`${ready}.bak.2`)).toContain('num.io.threads=3')
  expect(read(ready)).toContain('node.id=9')
  expect(listLost(folder, neighbours)).toEqual([])
})

test('reset leaves nothing of a cluster that has used every feature', async () => {
  const session = openSession()
  const { run, home, folder } = session
  const ports = await freePorts(3)
  writeFileSync(join(folder, 'topics.yaml'), 'topics:\n  jobs: {}\n')
  writeFileSync(join(folder, 'o.avsc'), '"string"')
  writeFileSync(
    join(folder, 'node.properties'),
    `node.id=9\nlisteners=PLAINTEXT://localhost:${ports[0]},CONTROLLER://localhost:${ports[1]},SECURE://localhost:${ports[2]}\nlog.dirs=${folder}/node\n`,
  )
  plant(home, ['logs/broker-1.log'])
  truncateSync(join(home, 'logs', 'broker-1.log'), logBytesMax)
  appendFileSync(join(home, 'logs', 'broker-1.log'), '\n')
  await run(`jackdaw start --brokers 2 --secure --restart --apply topics.yaml &&
    jackdaw user add alice && echo '"a"' | jackdaw produce jobs --schema o.avsc &&
    jackdaw consume jobs --group g --from-beginning --max-messages 1 &&
    jackdaw checkpoint && jackdaw produce jobs b && jackdaw revert --yes &&
    jackdaw broker add && jackdaw checkpoint && jackdaw broker remove 3`)
  const graduate = session.start('exec jackdaw graduate --to node.properties --secure 2>&1')
  onTestFinished(async () => void (await end(graduate, 'SIGKILL')))
  await graduate.outputs((output) => output.includes('node.ready.properties'), 200_000)
  await end(graduate, 'SIGKILL')
  await run('jackdaw kill --hard 2 && jackdaw pause 1')
  // These take minutes, a full disk, a crash or an earlier release.
  const rare = [
    ...['.1', '.given-up', '.given-up.1', '.deleted', '.deleted.1', '.incidents', '.quorum'].map(
      (suffix) => `history/2.jsonl${suffix}`,
    ),
    ...['history/2.jsonl.incidents.dismissed', 'history/2.addition', 'history/missing-voters'],
    ...['move', 'outdated_starts', 'txnindexes', 'rollbacks'].map(
      (end) => `data/2/.jackdaw_${end}`,
    ),
    ...['data/2/cleaner-offset-checkpoint', 'data/2/meta.properties.tmp', 'run/2.json.tmp'],
    `data/2/t-0.${'a'.repeat(32)}-stray/set-aside`,
    `data/2/t-1.${'a'.repeat(32)}-delete/00000000000000000000.index.deleted`,
    ...[
      'run/2.sock.lock',
      'run/2.quorum.port',
      'run/start.sock',
      'checkpoints/2.old/checkpoint.v0',
    ],
  ]
  plant(home, rare)
  mkdirSync(join(home, 'checkpoints', '2.new'))
  writeFileSync(join(home, 'checkpoints', '2.new', 'jobs-0'), Buffer.alloc(61).fill(2, 16, 17))
  expect(listAll(home)).toEqual(
    expect.arrayContaining([
      ...['applied.json', 'logs/broker-1.log.1', 'security/users.json', 'security/broker-3.pem'],
      ...['checkpoints/1.reverted', 'graduation/certificate.json', 'run/registry-ids.schemas'],
    ]),
  )
  expect(await run('jackdaw reset --yes')).toMatchObject({
    stdout: `removed the cluster in ${home}\n`,
    stderr: '',
  })
  expect(listAll(home)).toEqual([])
})

test("reset refuses a Kafka user's directory, even if it has partitions", async () => {
  const { sh, home } = openSession()
  const files = [
    ...['broker-1.properties', 'logs/broker-1.log', 'history/1.jsonl', 'data/1/meta.properties'],
    'data/1/t-0/00000000000000000000.log',
  ]
  plant(home, files)
  expect(await sh('jackdaw reset --yes')).toMatchObject({
    code: 1,
    stderr: `jackdaw reset: ${home} is not a Jackdaw cluster directory; nothing was removed\n`,
  })
  expect(listAll(home).length).toBe(files.length + 5)
  expect(listLost(home, files)).toEqual([])
})

test('reset clears damaged log directories of any name, and names one outside the directory', async () => {
  const { run, sh, home, disk } = openSession()
  await run(`jackdaw start --override log.dirs=${home}/data/a,${home}/data/b/c,${disk} &&
    jackdaw topics create t -p 6 && jackdaw stop`)
  for (const path of ['a/meta.properties', 'a/__cluster_metadata-0', 'b/c/meta.properties'])
    rmSync(join(home, 'data', path), { recursive: true })
  rmSync(join(home, 'broker-1.properties'))
  const outside = listAll(disk)
  expect(await sh('jackdaw reset --yes')).toMatchObject({
    code: 1,
    stdout: `removed the cluster in ${home}, except for the records outside it\n`,
    stderr: expect.stringContaining(`jackdaw reset: records remain in ${disk}\n`),
  })
  expect([listAll(home), listAll(disk)]).toEqual([[], outside])
})

test("reset keeps Apache Kafka's data of another cluster, and clears a run directory that a move has left", async () => {
  const { run, home, folder } = openSession()
  const moved = join(folder, 'deep'.repeat(30))
  await run(`jackdaw start && jackdaw stop && mv ${home} ${moved}`)
  plant(moved, ['data/kafka/t-0/partition.metadata', 'run/registry-ids'])
  writeFileSync(
    join(moved, 'data/kafka/meta.properties'),
    'version=1\ncluster.id=other\nnode.id=1\n',
  )
  expect((await run(`jackdaw reset --yes --home ${moved}`)).stderr).toBe(
    "jackdaw reset: kept what it can't identify as the cluster's: data/kafka\n",
  )
  expect(listFiles(moved)).toEqual([
    'data/kafka/meta.properties',
    'data/kafka/t-0/partition.metadata',
  ])
})

test("reset keeps Apache Kafka's data without knowing its own cluster's ID, but clears data/ID", async () => {
  const { run, home } = openSession()
  await run('jackdaw produce t a && jackdaw stop && rm "$JACKDAW_HOME"/data/1/meta.properties')
  plant(home, ['data/kafka/t-0/partition.metadata'])
  writeFileSync(join(home, 'data/kafka/meta.properties'), 'version=1\ncluster.id=other\n')
  await run('jackdaw reset --yes')
  expect(listFiles(home)).toEqual([
    'data/kafka/meta.properties',
    'data/kafka/t-0/partition.metadata',
  ])
})

test('a second reset finds nothing to remove, but refuses a directory with any other file', async () => {
  const { run, sh, home } = openSession()
  await run('jackdaw start && jackdaw reset --yes')
  expect(await run('jackdaw reset --yes')).toMatchObject({
    stdout: `nothing to remove: ${home} is empty\n`,
    stderr: '',
  })
  expect(listAll(home)).toEqual([])
  plant(home, ['.hidden'])
  expect(await sh('jackdaw reset --yes')).toMatchObject({ code: 1 })
})

test("start escapes the name of a user's directory among the partitions", async () => {
  const { run, sh, home } = openSession()
  const directory = join(home, 'data', '1', 'a\x1b[31m\nb')
  const escaped = String.raw`a\u001b[31m\nb`
  mkdirSync(directory, { recursive: true })
  expect((await sh('jackdaw start')).stderr).toContain(`but it contains ${escaped}\n`)
  rmSync(directory, { recursive: true })
  await run('jackdaw start && jackdaw stop')
  mkdirSync(directory)
  expect((await sh('jackdaw start')).stderr).toContain(`${escaped} is not a partition directory`)
})

test.each([
  { link: 'data', remains: '/1' },
  { link: 'data/1', remains: '' },
  { link: 'data/1/t-0', remains: '' },
])('reset removes only a link at $link, and says where the records remain', async (row) => {
  const { run, sh, home, disk } = openSession()
  const link = join(home, row.link)
  await run(`jackdaw produce t a && jackdaw stop && mv ${link} disk && ln -s ${disk} ${link}`)
  const before = listAll(disk)
  const { code, stdout, stderr } = await sh('jackdaw reset --yes')
  expect(code).toBe(1)
  expect(stderr).toContain(`jackdaw reset: records remain in ${disk}${row.remains}\n`)
  expect(stdout).toContain('except for the records outside it')
  expect([listAll(home), listAll(disk)]).toEqual([[], before])
})

test("broker remove doesn't delete through a link at data, which the other brokers still need", async () => {
  const { run, home, disk } = openSession()
  for (const path of [home, disk]) mkdirSync(path)
  symlinkSync(disk, join(home, 'data'))
  const { stderr } = await run('jackdaw start --brokers 2 && jackdaw broker remove 2')
  expect(stderr).toContain(`records remain in ${disk}/2.`)
  expect(existsSync(join(disk, '2', 'meta.properties'))).toBe(true)
  await run('jackdaw produce t a')
})

test("deleting a topic follows no link, and takes no user's directory along", async () => {
  const { run, until, home, folder, disk } = openSession()
  const data = join(home, 'data', '1')
  plant(folder, ['disk/notes.txt'])
  await run(`jackdaw topics create t -p 2 && jackdaw stop &&
    ln -s ${disk} ${data}/t-0/link && mv ${data}/t-1 moved && ln -s "$PWD/moved" ${data}/t-1`)
  plant(data, ['t-2/rows.csv'])
  await run(`jackdaw start --override log.segment.delete.delay.ms=0 &&
    jackdaw topics alter t --partitions 3 && jackdaw produce t a --partition 2 &&
    jackdaw topics delete t`)
  const left = await until(`ls ${data} | grep ^t-`, (names) => /^t-2\.\w+-stray\n$/.test(names))
  expect(readdirSync(join(data, left.trim()))).toEqual(['rows.csv'])
  expect(listLost(folder, ['disk/notes.txt'])).toEqual([])
  expect(readdirSync(join(folder, 'moved'))).toContain('partition.metadata')
})
