import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { parse } from '../../../../src/cli/options/parse.ts'
import { consoleProducerDeclaration } from '../../../../src/cli/tools/console-producer/declaration.ts'
import { producerProperties } from '../../../../src/cli/tools/console-producer/settings.ts'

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
  const directory = mkdtempSync(join(tmpdir(), 'jackdaw-settings-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const file = join(directory, 'producer.properties')
  writeFileSync(file, 'linger.ms=1\n')
  const argv = line.split(' ').map((word) => (word === 'FILE' ? file : word))
  const options = parse(argv, consoleProducerDeclaration.options)
  expect(producerProperties(options, { kind: 'local' }).get('linger.ms')).toBe(lingerMs)
})
