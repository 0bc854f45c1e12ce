import { usageError } from '../../../compat/tool-error.ts'
import { javaHashMapOrder } from '../../../protocol/java-hash-map.ts'
import { parsePairs, readProperties } from '../../connect/settings/file.ts'
import { reportDeprecated } from '../../formatters/deprecated.ts'
import type { ToolOption } from '../../option-names.ts'
import { refuseBoth } from '../../options/checks.ts'
import type { Options } from '../../options/options.ts'

type Out = (text: string) => void

/** `oldConfig` is the old name of --command-config. */
export function collectProperties(options: Options, oldConfig: ToolOption, out: Out) {
  refuseBoth(options, 'consumer-property', 'command-property')
  refuseBoth(options, oldConfig, 'command-config')
  reportDeprecated(options, 'consumer-property', 'command-property', out)
  reportDeprecated(options, oldConfig, 'command-config', out)
  const file = options.text('command-config') ?? options.text(oldConfig)
  const fromFile = file === undefined ? new Map<string, string>() : readProperties(file)
  const given = parsePairs([
    ...options.all('command-property'),
    ...options.all('consumer-property'),
  ])
  return {
    merged: new Map([...fromFile, ...given]),
    groups: [options.text('group'), fromFile.get('group.id'), given.get('group.id')],
    isGroupOnCommandLine: options.has('group') || given.has('group.id'),
  }
}

/** Throws if the command line and the properties name different groups. */
export function onlyGroup(
  named: readonly (string | undefined)[],
  oldConfig: string,
): string | undefined {
  const groups = javaHashMapOrder([...new Set(named.filter((each) => each !== undefined))])
  if (groups.length <= 1) return groups[0]
  throw usageError(
    `The group ids provided in different places (directly using '--group', via '--consumer-property', or via '--${oldConfig}') do not match. ` +
      `Detected group ids: ${groups.map((group) => `'${group}'`).join(', ')}`,
  )
}
