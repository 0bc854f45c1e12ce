import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { parse } from '../../../../src/cli/options/parse.ts'
import { consoleProducerDeclaration } from '../../../../src/cli/tools/console-producer/declaration.ts'
import { producerProperties } from '../../../../src/cli/tools/console-producer/settings.ts'

function readSettings(line: string, verb?: string): Map<string, string> {
  const directory = mkdtempSync(join(tmpdir(), 'jackdaw-settings-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const file = join(directory, 'producer.properties')
  writeFileSync(file, 'linger.ms=1\ncompression.type=gzip\n')
  const argv = line.split(' ').map((word) => (word === 'FILE' ? file : word))
  const options = parse(argv, consoleProducerDeclaration.options)
  const settings = new Map([['compression.type', 'snappy']])
  const profile = { kind: 'given', text: 'kafka:9092', settings } as const
  return producerProperties(options, profile, verb === undefined ? {} : { verb })
}

test.each([
  ["the file overrides an option's default", '--command-config FILE', '1'],
  ['a property overrides the file', '--command-property linger.ms=2 --command-config FILE', '2'],
  [
    'the deprecated options rank alike',
    '--producer.config FILE --producer-property linger.ms=2',
    '2',
  ],
  [
    'an option overrides both',
    '--timeout 3 --command-property linger.ms=2 --command-config FILE',
    '3',
  ],
])("in a producer's settings, %s", (_, line, lingerMs) => {
  expect(readSettings(line).get('linger.ms')).toBe(lingerMs)
})

const lz4 = '--command-property compression.type=lz4'

test.each([
  ['produce obeys a property', 'produce', lz4, 'lz4'],
  [
    'produce obeys the deprecated option',
    'produce',
    '--producer-property compression.type=lz4',
    'lz4',
  ],
  [
    'the option of produce overrides a property',
    'produce',
    `${lz4} --compression-codec none`,
    'none',
  ],
  ['produce ignores a file and a profile', 'produce', '--command-config FILE', 'none'],
  ["Kafka's tool ignores a property", undefined, lz4, 'none'],
])('for compression, %s', (_, verb, line, codec) => {
  expect(readSettings(line, verb).get('compression.type')).toBe(codec)
})
