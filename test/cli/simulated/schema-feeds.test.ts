/** Random inputs for a schema that the write has to register. */
import { expect, test } from 'vitest'
import { SeededRandom } from '../../sim/random.ts'
import { SimulatedCluster } from './cluster.ts'
import { Shell } from './shell.ts'

const schema = JSON.stringify({
  type: 'record',
  name: 'Row',
  fields: [
    { name: 'n', type: 'int' },
    { name: 'text', type: ['null', 'string'], default: null },
  ],
})
const idHeader = { key: '__value_schema_id', value: { base64: 'AQAAAAAAAAAAAAAAAAAAAAA=' } }

const formats = [
  {
    options: '',
    header: [],
    misfit: '{"n":"x"}',
    forms: [
      (n: number) => `{"n":${n}}`,
      (n: number) => `{"key":"k","value":{"n":${n},"text":"a"}}`,
      () => '{"key":"k","value":null}',
      // Its header needs the GUID of the registered schema.
      (n: number) => JSON.stringify({ value: { n }, headers: [idHeader] }),
    ],
  },
  {
    options: '--input csv --key-field n',
    header: ['n,text'],
    misfit: 'x,a',
    forms: [(n: number) => `${n},`, (n: number) => `${n},""`, (n: number) => `${n},a`],
  },
]

test('a write with a schema stores the same bytes however it is timed, or says where it has stopped', async () => {
  const shell = new Shell(await SimulatedCluster.start(1, {}))
  await shell.run(`write v.avsc '${schema}'`)
  const outcomes = new Set<string>()
  for (let seed = 1; seed <= 12; seed++) {
    const random = new SeededRandom(seed)
    const below = (limit: number) => Math.floor(random.number() * limit)
    const { options, header, misfit, forms } = formats[seed % formats.length]!
    const good = Array.from({ length: 2 + below(12) }, (_, n) => forms[below(forms.length)]!(n))
    const misfitAt = below(2) === 0 ? below(good.length) : null
    const lines = [...header, ...(misfitAt === null ? good : good.with(misfitAt, misfit))]
    const quote = (some: readonly string[]) => `'${some.map((line) => `${line}\\n`).join('')}'`
    const paused = lines.map((line) => `${['', '100ms ', '4s '][below(3)]}${quote([line])}`)
    await shell.run(`write f ${quote(lines)}; write good ${quote([...header, ...good])}`)
    const write = async (name: string, before: string, after = '') => {
      const topic = `${name}${seed}`
      await shell.run(`jackdaw topics create ${topic}`)
      const output = await shell.run(
        `${before} jackdaw produce ${topic} --schema v.avsc ${options} ${after}`,
      )
      const stored = await shell.run(
        `SCHEMA_REGISTRY_URL= jackdaw consume ${topic} -e -q --value-format hex -f '%k %s %h\\n'`,
      )
      return { output: output.join('\n'), stored }
    }
    const { stored: expected } = await write('good', '', '< good')
    expect(expected).toHaveLength(good.length)

    for (const [timing, before, after] of [
      ['file', '', '< f'],
      ['fast', `feed ${quote(lines)} |`],
      ['paused', `feed ${paused.join(' ')} |`],
    ] as const) {
      const { output, stored } = await write(timing, before, after)
      const context = [`seed ${seed}, ${timing}:`, ...paused, output].join('\n')
      const writtenCount = Number(/Wrote (\d+) record/.exec(output)?.[1] ?? 0)
      if (misfitAt === null) {
        expect({ output, stored }, context).toEqual({ output: '', stored: expected })
        continue
      }
      outcomes.add(`${timing} ${writtenCount > 0 ? 'stopped' : 'refused'}`)
      expect(output, context).toContain(`Line ${header.length + misfitAt + 1} does not fit`)
      expect(output, context).toMatch(/\[1\]$/)
      expect(writtenCount, context).toBe(output.includes('Nothing was sent.') ? 0 : misfitAt)
      expect(stored, context).toEqual(expected.slice(0, writtenCount))
    }
  }
  expect(outcomes).toEqual(
    new Set(['file refused', 'fast refused', 'paused refused', 'paused stopped']),
  )
})
