/** Random inputs of values and tombstones, for keys that other clients have placed. */
import { expect, test } from 'vitest'
import { SeededRandom } from '../../sim/random.ts'
import { SimulatedCluster } from './cluster.ts'
import { Shell } from './shell.ts'

const keys = Array.from({ length: 24 }, (_, index) => `cust-${index}`)
const partitioners = ['consistent_random', 'murmur2_random']

async function startShell() {
  const shell = new Shell(await SimulatedCluster.start(1, {}))
  const produce = (topic: string, pieces: string, options = '') =>
    shell.run(`feed ${pieces} | jackdaw produce ${topic} -K : -Z ${options}`.trimEnd())
  return { shell, produce }
}

/** The partitions in which each key's last record has a value. */
async function findValues(shell: Shell, topic: string) {
  const partitions = new Map(keys.map((key) => [key, new Set<string>()]))
  for (const line of await shell.run(`jackdaw consume ${topic} -e -q -f '%k %p %S\\n'`)) {
    const [key, partition, size] = line.split(' ')
    partitions.get(key!)?.[size === '-1' ? 'delete' : 'add'](partition!)
  }
  return partitions
}

const formatLines = (lines: readonly string[]) => `'${lines.map((line) => `${line}\\n`).join('')}'`

test('each key whose last line is a tombstone loses its values, or is counted in the warning', async () => {
  const { shell, produce } = await startShell()
  const outcomes = new Set<string>()
  for (let seed = 1; seed <= 15; seed++) {
    const random = new SeededRandom(seed)
    const below = (limit: number) => Math.floor(random.number() * limit)
    const listLines = (count: number, tombstoneShare: number) =>
      Array.from({ length: count }, () => {
        return `${keys[below(keys.length)]}:${random.number() < tombstoneShare ? '' : 'v'}`
      })
    const topic = `t${seed}`
    let partitionCount = 2 + below(5)
    await shell.run(`jackdaw topics create ${topic} -p ${partitionCount} -c cleanup.policy=compact`)
    for (let round = below(3); round >= 0; round--) {
      const options = `-p -1 --command-property partitioner=${partitioners[below(2)]}`
      expect(await produce(topic, formatLines(listLines(12, 0.2)), options)).toEqual([])
      if (below(2) === 0) continue
      partitionCount += 1 + below(3)
      await shell.run(`jackdaw topics alter ${topic} -p ${partitionCount} --yes`)
    }

    const before = await findValues(shell, topic)
    const lines = listLines(1 + below(40), 0.7)
    const output = await produce(topic, formatLines(lines))
    const warning = output.find((line) => line.startsWith('! jackdaw produce:')) ?? ''
    const after = await findValues(shell, topic)
    const context = `seed ${seed}: ${lines.join(' ')}\n${warning}`
    const deleted = keys.filter(
      (key) => lines.findLast((line) => line.startsWith(`${key}:`)) === `${key}:`,
    )
    const kept = deleted.filter((key) => after.get(key)!.size > 0)
    const [, count = 0, named] = /(\d+) keys? may keep a value.*?"(.*?)"/.exec(warning) ?? []
    expect(Number(count), context).toBe(kept.length)
    if (kept.length > 0) expect(kept, context).toContain(named)
    else expect(warning, context).toBe('')
    // A warning is no excuse if the key had one place.
    for (const key of kept) expect(before.get(key)!.size, `${key}, ${context}`).toBeGreaterThan(1)
    expect(output.at(-1)?.endsWith('[1]') ?? false, context).toBe(kept.length > 0)
    outcomes.add(kept.length > 0 ? 'warning' : 'silence')
  }
  expect(outcomes).toEqual(new Set(['warning', 'silence']))
})

test.each([
  ['without', ''],
  ['with', ' --schema v.avsc'],
])(
  'a write %s a schema that exits with 0 has lost nothing, however its input was timed',
  async (_, schema) => {
    const { shell, produce } = await startShell()
    await shell.run(`write v.avsc '"string"'`)
    const oldTimestamp = 1_700_000_000_000
    const outcomes = new Set<string>()
    for (let seed = 1; seed <= 12; seed++) {
      const random = new SeededRandom(seed)
      const below = (limit: number) => Math.floor(random.number() * limit)
      const placed = partitioners.map((): string[] => [])
      for (const key of keys) placed[below(3)]?.push(`${key}:before`)
      const oldShare = below(3) === 0 ? 0.1 : 0
      const records = Array.from({ length: 2 + below(30) }, () => ({
        key: keys[below(10)]!,
        value: below(2) === 0 ? null : 'v',
        ...(random.number() < oldShare && { timestamp: oldTimestamp }),
      }))
      const lines = records.map((record) => JSON.stringify(record))
      const paused = lines.map((line, i) => `${i > 0 && below(5) === 0 ? '4s ' : ''}'${line}\\n'`)
      const deleted = keys.filter((key) => records.findLast((r) => r.key === key)?.value === null)
      const partitionCount = 2 + below(5)
      await shell.run(`write f ${formatLines(lines)}`)

      for (const timing of ['file', 'fast', 'paused'] as const) {
        const topic = `${timing}${seed}`
        await shell.run(
          `jackdaw topics create ${topic} -p ${partitionCount} -c cleanup.policy=compact,delete`,
        )
        for (const [i, some] of placed.entries())
          await produce(
            topic,
            formatLines(some),
            `--command-property partitioner=${partitioners[i]}`,
          )
        const command = `jackdaw produce ${topic} --input jsonl${schema}`
        const output = await shell.run(
          {
            file: `${command} < f`,
            fast: `feed ${formatLines(lines)} | ${command}`,
            paused: `feed ${paused.join(' ')} | ${command}`,
          }[timing],
        )
        const hasFailed = output.at(-1)?.endsWith('[1]') ?? false
        const hasOld = records.some(({ timestamp }) => timestamp !== undefined)
        const context = [`seed ${seed}, ${timing}:`, ...paused, ...output].join('\n')
        outcomes.add(`${timing} ${hasOld ? 'old' : 'current'} ${hasFailed ? 1 : 0}`)
        if (timing !== 'paused' || hasOld) expect(hasFailed, context).toBe(hasOld)
        if (hasFailed) continue

        const stored = await shell.run(`jackdaw consume ${topic} -e -q -f '%k %p %S %T\\n'`)
        const written = stored.map((line) => line.split(' ')).filter(([, , size]) => size !== '6')
        expect(written, context).toHaveLength(records.length)
        for (const [, , , time] of written)
          expect(Number(time), context).toBeGreaterThan(oldTimestamp)
        const values = await findValues(shell, topic)
        for (const key of deleted) expect([...values.get(key)!], `${key}, ${context}`).toEqual([])
        for (const key of keys) {
          const partitions = new Set(written.filter(([k]) => k === key).map(([, at]) => at))
          expect(partitions.size, `${key}, ${context}`).toBeLessThanOrEqual(1)
        }
      }
    }
    for (const outcome of [
      'file current 0',
      'paused current 0',
      'paused current 1',
      'paused old 1',
    ])
      expect(outcomes).toContain(outcome)
  },
)

test('the lines that a paused deletion prints delete every key that has kept a value', async () => {
  const { shell, produce } = await startShell()
  await shell.run('jackdaw topics create t -p 3 -c cleanup.policy=compact')
  // The last of these would get a --home, or be wrapped, if they were printed as prose.
  const names = [...keys, '\\x01', 'jackdaw stop', `a${' long'.repeat(300)}`]
  await produce('t', formatLines(names.map((key) => `${key}:v`)))
  await shell.run('jackdaw topics alter t -p 7 --yes')
  const tombstones = formatLines(names.map((key) => `${key}:`))
  const output = await shell.run(
    `feed 'absent:\\n' 2s ${tombstones} | tty jackdaw produce t -K : -Z --home other`,
  )
  const remaining = await shell.run(`jackdaw consume t --latest-per-key -q -f '%p\\n' | grep ^\\d`)
  const lines = output.filter((line) => line.startsWith('! {')).map((line) => line.slice(2))
  expect(lines.length).toBeGreaterThan(10)
  expect(lines, output.join('\n')).toHaveLength(remaining.length)
  const [, command] = /^! +(jackdaw produce .*) \[1\]$/.exec(output.at(-1)!)!
  expect(await shell.run(`feed ${formatLines(lines)} | ${command}`)).toEqual([])
  expect(await shell.run('jackdaw consume t --latest-per-key -q -f %k | grep ^[^!]')).toEqual([])
})

test('the keys beyond the first 100,000 are counted in the warning', async () => {
  const { shell, produce } = await startShell()
  await shell.run('jackdaw topics create t -p 2 -c cleanup.policy=compact')
  await produce('t', formatLines(['cust-0:v', 'cust-1:v', 'cust-3:v']), '-p 0')
  await produce('t', formatLines(['cust-2:v']), '-p 1')
  const output = await produce('t', `4*'cust-%d:\\n' 99998*'k%d:\\n'`)
  expect(output.slice(0, 2)).toEqual([
    '! jackdaw produce: up to 2 keys may keep a value in t, such as the key "k99996" on line 100001; the lookup takes at most 100,000 keys',
    '! Split the input into parts of at most 100,000 deleted keys.',
  ])
  expect(await shell.run('jackdaw consume t --latest-per-key -q')).toEqual([])
})
