/** `--rate` changes when records pass, and never which ones. The spacing is tested in `test/cli`. */
import { beforeAll, expect, test } from 'vitest'
import { useProducer } from './harness.ts'

const { produce, sh, writeFile } = useProducer()
const fast = ['--rate', '20000']
const many = (format: (id: number) => string) =>
  Array.from({ length: 300 }, (_, id) => `${format(id)}\n`).join('')

test.each([
  ['lines', '', many((id) => `line ${id}`)],
  ['keyed lines', '-K : -z zstd', many((id) => `k${id}:v${id}`)],
  ['Kafka’s reader', '--reader-property parse.key=true', many((id) => `k${id}\tv${id}`)],
  ['JSON values', '--key-field id', many((id) => `{"id": ${id}}`)],
  ['JSON records', '', many((id) => `{"key": "${id}", "value": "v", "headers": {"h": "${id}"}}`)],
  ['an array', '', `[${many((id) => `{"id": ${id}},`)} {"id": -1}]`],
  ['CSV', '--input csv --key-field id', `id,name\n${many((id) => `${id},"a, ${id}"`)}`],
  ['numbers', '--value-format int', many(String)],
  ['a whole file', '--input file', many(String)],
])('produce --rate stores the same records for %s', async (_, options, input) => {
  const words = options.split(' ').filter(Boolean)
  const usual = await produce(words, input)
  expect(usual.records.length).toBeGreaterThan(0)
  for (const chunkSizes of [undefined, [700, 90]]) {
    const { code, records, said } = await produce([...words, ...fast], input, { chunkSizes })
    expect({ code, records, said }).toEqual({ code: 0, records: usual.records, said: usual.said })
  }
})

test('produce --rate continues in order after the part that it has checked', async () => {
  const lines = Array.from({ length: 3000 }, (_, id) => `${id}`.padEnd(1000, '.'))
  const { records } = await produce([...fast, '-z', 'lz4'], `${lines.join('\n')}\n`, {
    chunkSizes: [65_536],
  })
  expect(records.map(({ value }) => value)).toEqual(lines)
})

test('produce --rate encodes with a schema', async () => {
  const fields = [{ name: 'id', type: 'int' }]
  const schema = writeFile('row.avsc', JSON.stringify({ type: 'record', name: 'Row', fields }))
  const { stdout, stderr } = await sh(
    `seq -f '{"id": %g}' 3 | jackdaw produce rows --schema ${schema} --rate 500 &&
    jackdaw consume rows --to end --output pretty --rate 500`,
  )
  expect(stdout.match(/"id": ?\d/g), stderr).toHaveLength(3)
})

test.each(['cat rides.jsonl |', '< rides.jsonl'])(
  '%s produce --rate registers no schema that the input contradicts',
  async (input) => {
    const topic = `rides-${input.length}`
    const rides = writeFile('rides.jsonl', `${many((id) => `{"id": ${id}}`)}{"id": 0.5}`)
    const write = (name: string, type: string) => {
      const schema = writeFile(
        'ride.avsc',
        JSON.stringify({ type: 'record', name, fields: [{ name: 'id', type }] }),
      )
      return sh(
        `${input.replace('rides.jsonl', rides)} jackdaw produce ${topic} --schema ${schema} --rate 20000`,
      )
    }
    expect(await write('Wrong', 'int')).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('Line 301'),
    })
    expect(await write('Ride', 'double')).toMatchObject({ code: 0 })
  },
)

test.each([
  ['--rate 5 --timeout 30s', true],
  ['--rate 5 --timeout 100', false],
  ['--timeout 30s', false],
])('produce %s warns of bursts: %s', async (options, isWarned) => {
  const { stderr } = await sh(`jackdaw produce bursts one ${options}`)
  expect(/sets linger\.ms.*"timeout 30"/s.test(stderr), stderr).toBe(isWarned)
})

beforeAll(() =>
  sh(`jackdaw topics create read -p 3 &&
    seq 60 | awk '{ print $1 % 20 ":{\\"n\\": " $1 "}" }' | jackdaw produce read -K :`),
)

test.each([
  '--to end',
  '--to end --output plain',
  '--to end --output pretty',
  '--to end --output objects --where "$.n > 30"',
  "--to end -f '%p %o %s\\n'",
  '--to end --formatter-property print.key=true',
  '--latest-per-key',
  '--tail 15',
  '--to end -p 1 -n 7',
])('consume %s prints the same records with --rate', async (options) => {
  const read = async (rate: string) => {
    const { code, stdout, stderr } = await sh(`jackdaw consume read ${options} ${rate}`)
    const lines = stdout.split('\n')
    // Only a merge has an order between partitions.
    return { code, stderr, lines: options.includes('--tail') ? lines : lines.sort() }
  }
  const usual = await read('')
  expect(usual.lines.length).toBeGreaterThan(7)
  expect(await read('--rate 300')).toEqual({ ...usual, code: 0 })
})

test('after a signal, a slow consumer ends, and the next run continues with the next record', async () => {
  const consume = 'jackdaw consume read -g slow --from-beginning --output plain'
  const { stdout } = await sh(
    `${consume} --rate 0.001 > first & until [ -s first ]; do sleep 0.05; done
    kill $!; wait $!; echo $?; wc -l < first
    ${consume} --to end | cat first - | sort | uniq -u | wc -l`,
  )
  expect(stdout.trim().split(/\s+/)).toEqual(['143', '1', '60'])
})

test.each(['produce', 'consume'])('%s refuses a rate of 0', async (command) => {
  const { code, stderr } = await sh(`jackdaw ${command} read --rate 0 < /dev/null`)
  expect([code, stderr]).toEqual([1, expect.stringContaining('--rate must be a positive number')])
})
