// @module-tag slow-file
/** A container's records are in the directory that its settings name, and outlive the container. */
import { mkdtempSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, type TestContext, test } from 'vitest'
import { ComposeNetwork, composeObstacle, sh } from '../../support/compose-network.ts'
import { awaitStart, createProject, kcat } from './project.ts'

const volume = '/var/lib/kafka/data'
const mountedFile = '/mnt/shared/config/server.properties'

/** One container with a volume. `IMAGE` in the mounted file stands for the image's directory. */
async function openContainer({ skip, onTestFinished }: TestContext, environment = '') {
  if (composeObstacle !== null) skip(composeObstacle)
  const network = new ComposeNetwork()
  onTestFinished(() => network.close())
  const project = await createProject([{ environment }], network)
  const place = project.containers[0]!
  const run = async (script: string) => String((await sh(place, script)).stdout)
  await run(`mount -t tmpfs none /mnt; mount -t tmpfs none /var/lib
    mkdir -p /mnt/shared/config ${volume}; mount -t tmpfs none ${volume}`)
  return {
    project,
    run,
    mountFile: (lines: string) =>
      run(`printf '%s\\n' ${lines.replace('IMAGE', project.data)} > ${mountedFile}`),
    /** Adds a record, and returns all records and the container's warnings. */
    async runOnce(value: string, { args = [] as string[], keepsData = false } = {}) {
      const node = project.upWith(0, args)
      await awaitStart(node)
      await kcat(place, '-b localhost:9092 -t orders -p 0 -P', value)
      const records = await kcat(place, '-b localhost:9092 -t orders -p 0 -C -e -q')
      await project.down(0, { keepsData })
      return { records: records.trim().split('\n'), log: String((await node.finished).stderr) }
    },
  }
}

const elsewhere = 'log.dirs=/var/lib/elsewhere'

test.for([
  { way: 'log.dirs in a mounted file', file: `log.dirs=${volume} log.dir=/var/lib/elsewhere` },
  { way: 'log.dir in a mounted file', file: `log.dir=${volume}` },
  { way: 'KAFKA_CFG_LOG_DIRS', environment: `KAFKA_CFG_LOG_DIRS=${volume}`, file: elsewhere },
  { way: 'KAFKA_LOG_DIR', environment: `KAFKA_LOG_DIR=${volume}` },
  { way: 'KAFKA_LOG_DIRS', environment: `KAFKA_LOG_DIRS=${volume}`, file: elsewhere },
  { way: '--override', args: ['--override', `log.dirs=${volume}`], file: elsewhere },
  {
    way: "a file that keeps the metadata in the image's directory",
    file: `log.dirs=${volume} metadata.log.dir=IMAGE`,
    keepsData: true,
  },
])(
  'a new container finds the records in the volume of $way',
  async ({ environment, file = '', ...options }, context) => {
    const { mountFile, runOnce, run } = await openContainer(context, environment)
    await mountFile(file)
    await runOnce('first', options)
    const { records, log } = await runOnce('second', options)
    expect(records).toEqual(['first', 'second'])
    expect(log).not.toContain('set KAFKA_LOG_DIRS')
    expect(await run(`ls ${volume}`)).toContain('orders-0')
  },
)

test("a cluster in the image's directory stays there, and the log names the unused volume", async (context) => {
  const { mountFile, runOnce, run } = await openContainer(context)
  const first = await runOnce('first', { keepsData: true })
  expect(first.log).toContain(`To use that volume, set KAFKA_LOG_DIRS=${volume}.`)
  await mountFile(`log.dirs=${volume}`)
  const { records, log } = await runOnce('second')
  expect(records).toEqual(['first', 'second'])
  expect(log).toContain('because it already holds a cluster')
  expect(await run(`ls -A ${volume}`)).toBe('')
})

test("a container with only CLUSTER_ID and an unwritable log.dirs uses the image's directory", async (context) => {
  const id = 'MkU3OEVBNTcwNTJENDM2Qg'
  const { mountFile, runOnce, run, project } = await openContainer(context, `CLUSTER_ID=${id}`)
  await run(`mount -t tmpfs -o ro none ${volume}`)
  await mountFile(`log.dirs=${volume}/logs`)
  const { log } = await runOnce('first', { keepsData: true })
  expect(log).toContain(`this user can't write to ${volume}/logs`)
  expect(await run(`cat '${project.data}/meta.properties'`)).toContain(`cluster.id=${id}`)
})

/** A directory on the root file system, which a container loses when it's replaced. */
function makeUnmountedDirectory({ skip, onTestFinished }: TestContext): string {
  const parent = [tmpdir(), '/var/tmp'].find((path) => statSync(path).dev === statSync('/').dev)
  if (parent === undefined) return skip('it requires a temporary directory on the root file system')
  const directory = mkdtempSync(join(parent, 'jackdaw-unmounted-'))
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }))
  return directory
}

/** Mounts a volume as Docker does. Without a name, it's a file system of its own. */
const mountVolume = (name: string | null, path: string) =>
  name === null
    ? `mkdir -p '${path}'; mount -t tmpfs none '${path}'`
    : `mkdir -p '${path}' /mnt/volumes/${name}/_data; mount --bind /mnt/volumes/${name}/_data '${path}'`

test.for([
  {
    volume: 'a named volume',
    name: 'kafka-data',
    said: "the data is stored in DIR, not in the volume at IMAGE. To use that volume, set KAFKA_LOG_DIRS=IMAGE. Existing data isn't moved.",
  },
  { volume: "Docker's anonymous volume", name: '5e'.repeat(32), said: null },
  { volume: 'a volume without a visible name', name: null, said: 'the data is stored in DIR' },
  { volume: 'a named volume that is in use', name: 'kafka-data', isUsed: true, said: null },
])(
  "with $volume in the image's directory, the log says: $said",
  async ({ name, isUsed, said }, context) => {
    const unmounted = makeUnmountedDirectory(context)
    const { mountFile, runOnce, run, project } = await openContainer(context)
    const directory = isUsed ? project.data : unmounted
    await run(`umount ${volume}; ${mountVolume(name, project.data)}`)
    await mountFile(`log.dirs=${directory}`)
    const { log } = await runOnce('first', { keepsData: true })
    const lines = log.replaceAll(project.data, 'IMAGE').replaceAll(unmounted, 'DIR')
    expect(lines.match(/(?<=^jackdaw: ).*\bdata\b.*/gm)).toEqual(said && [said])
    expect(await run(`ls '${directory}'`)).toContain('orders-0')
  },
)

test('a forced directory on no mount gets the warning, and a link into the volume none', async (context) => {
  const unmounted = makeUnmountedDirectory(context)
  const { runOnce, run } = await openContainer(context)
  const forced = await runOnce('first', { args: ['--override', `log.dirs=${unmounted}/logs`] })
  expect(forced.log).toContain(`stored in ${unmounted}/logs, not in the volume at ${volume}.`)
  await run(`ln -s ${volume} '${unmounted}/link'`)
  const linked = await runOnce('first', { args: ['--override', `log.dirs=${unmounted}/link/new`] })
  expect(linked.log).not.toContain('data is stored')
})

test("a container that can't write to its cluster fails, and opens it whole once it can", async (context) => {
  const { runOnce, run, project } = await openContainer(context, `KAFKA_CFG_LOG_DIRS=${volume}`)
  await runOnce('first')
  await run(`mount -o remount,bind,ro ${volume}`)
  const node = project.up(0)
  await expect(awaitStart(node)).rejects.toThrow()
  const { code, stderr } = await node.finished
  expect(String(stderr)).toContain(`${volume} holds a cluster, but this user can't write to it`)
  expect(code).toBe(1)
  await run(`mount -o remount,bind,rw ${volume}`)
  const { records, log } = await runOnce('second')
  expect(records).toEqual(['first', 'second'])
  expect(log).not.toContain('KAFKA_LOG_DIRS')
})
