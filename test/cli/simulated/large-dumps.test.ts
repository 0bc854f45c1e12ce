/** Redirected files that are larger than what `produce` holds. */
import { expect, test } from 'vitest'
import { heldBytesMax } from '../../../src/host/look-ahead.ts'
import { SimulatedCluster } from './cluster.ts'
import { type Launch, Process } from './process.ts'
import { Shell } from './shell.ts'

/** Blanks make a line long, and keep its record small. */
const padding = ' '.repeat(512 * 1024)
const headCount = Math.ceil(heldBytesMax / padding.length) + 4
const format = (record: object) => `${JSON.stringify(record).slice(0, -1)}${padding}}\n`

function createDump(last: object, first: object = { partition: 0 }): Buffer {
  const head = Array.from({ length: headCount }, (_, n) => ({ key: `${n}`, value: '1', ...first }))
  return Buffer.from([...head, last].map(format).join(''))
}

async function start() {
  const cluster = await SimulatedCluster.start(1, {})
  const shell = new Shell(cluster)
  await shell.run(`write v.avsc '"int"'; write k.avsc '"string"'`)
  async function produce(options: string, dump: Buffer, kind: 'file' | 'pipe' = 'file') {
    const input: Launch['input'] = { kind, pieces: [dump] }
    const words = `jackdaw produce t ${options}`.trim().split(' ')
    const process = new Process(cluster, { words, input })
    await cluster.until(() => process.code !== null)
    if (process.failure !== null) throw process.failure
    return { code: process.code, stderr: String(process.read('stderr')) }
  }
  return { shell, produce }
}

test.for([
  { options: '', mark: '' },
  { options: '--schema v.avsc', mark: '\ufeff' },
])(
  'a dump whose last line has the highest partition is restored once: %j',
  async ({ options, mark }) => {
    const { shell, produce } = await start()
    const dump = createDump({ key: 'last', value: '2', partition: 2 })
    const { code } = await produce(options, Buffer.concat([Buffer.from(mark), dump]))
    expect(code).toBe(0)
    const keys = await shell.run("jackdaw consume t -e -q -f '%p:%k\\n'")
    const head = Array.from({ length: headCount }, (_, n) => `0:${n}`)
    expect(keys.toSorted()).toEqual([...head, '2:last'].sort())
  },
)

test.for([
  ['a misfit', '--schema v.avsc', { value: 'x' }, `Line ${headCount + 1} does not fit`],
  ['an expired record', '', { value: '1', timestamp: 1_600_000_000_000 }, 'retention'],
  ['a missing partition', '', { value: '1', partition: 1 }, 't has only 1 partition'],
] as const)('%s at the end of a dump leaves nothing behind', async ([, options, last, reason]) => {
  const { shell, produce } = await start()
  await shell.run('jackdaw topics create t -p 1')
  const { code, stderr } = await produce(options, createDump(last))
  expect([code, stderr]).toEqual([1, expect.stringContaining(reason)])
  expect(await shell.run("jackdaw consume t -e -q -f '%o\\n'")).toEqual([])
})

test('a tombstone at the end of a dump finds its key after the schema is registered', async () => {
  const { shell, produce } = await start()
  await shell.run('jackdaw topics create t -p 12 -c cleanup.policy=compact')
  await shell.run('jackdaw produce t v -k 000000000106616e6e --key-format hex -p 1')
  const { code } = await produce('--key-schema k.avsc', createDump({ key: 'ann', value: null }))
  expect(code).toBe(0)
  expect(await shell.run("jackdaw consume t -p 1 -e -q -f '%S '")).toEqual(['1 -1'])
})

test.for([
  ['a pipe', '', 'pipe', undefined],
  ['a file with --sync', '--sync', 'file', undefined],
  ['a file with --rate', '--rate 1000', 'file', undefined],
  ['a file that needs converting', '--input-encoding latin1', 'file', undefined],
  ['a file whose head names no partition', '', 'file', {}],
] as const)('%s is only checked at its beginning', async ([, options, kind, first]) => {
  const { shell, produce } = await start()
  await shell.run('jackdaw topics create t -p 1')
  const dump = createDump({ value: '1', partition: 1 }, first)
  const { code, stderr } = await produce(options, dump, kind)
  expect([code, stderr]).toEqual([1, expect.stringContaining(`Wrote ${headCount} records`)])
})
