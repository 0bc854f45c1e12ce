/**
 * The transcripts were recorded with Kafka 4.3.1. Jackdaw prints the same, except that its lists of
 * versions, levels and configs have the entries of Kafka 4.4, as do one error and the epochs of an
 * empty group. This updates a transcript.
 */
import type { Scenario } from './scenarios.ts'

/** Which side is Jackdaw's. The other one is Kafka 4.3.1. */
type Sides = { hasNewTools: boolean; hasNewBroker: boolean }

export function withListsOfKafka44({ name, transcript }: Scenario, sides: Sides): Scenario {
  const steps = transcript.steps.map((step) => {
    if (!('expected' in step)) return step
    const listsAll = 'source' in step && / --all\b(?!-)/.test(step.source)
    const update = (lines: string[]) =>
      lines
        .flatMap((line) => (listsAll && sides.hasNewBroker ? addConfigs(line) : line))
        .flatMap((line) => updateApis(updateLevels(line, sides), sides))
    const { stdout, stderr, code } = step.expected
    return { ...step, expected: { stdout: update(stdout), stderr: update(stderr), code } }
  })
  return { name, transcript: { ...transcript, steps } }
}

/** By the config before which they're listed: the name, the value and the synonym. */
const newConfigs: Record<string, [string, string, string | null][]> = {
  'file.delete.delay.ms': [['errors.deadletterqueue.group.enable', 'false', null]],
  'max.message.bytes': [
    ['max.decompressed.message.bytes', '2147483639', 'max.decompressed.message.bytes'],
  ],
  'remote.log.copy.disable': [
    ['remote.copy.lag.bytes', '-1', 'log.remote.copy.lag.bytes'],
    ['remote.copy.lag.ms', '0', 'log.remote.copy.lag.ms'],
  ],
  'share.assignment.interval.ms': [
    [
      'errors.deadletterqueue.copy.record.enable',
      'false',
      'errors.deadletterqueue.copy.record.enable',
    ],
    ['errors.deadletterqueue.topic.name', '', 'errors.deadletterqueue.topic.name'],
  ],
  'streams.heartbeat.interval.ms': [['streams.assignor.name', 'sticky', 'group.streams.assignors']],
  'streams.session.timeout.ms': [
    ['streams.rack.aware.assignment.tags', '', 'group.streams.rack.aware.assignment.tags'],
  ],
}

export function addConfigs(line: string): string[] {
  const added = newConfigs[/^ {2}([\w.]+)=/.exec(line)?.[1] ?? ''] ?? []
  const lines = added.map(([name, value, synonym]) => {
    const synonyms = synonym === null ? '' : `DEFAULT_CONFIG:${synonym}=${value}`
    return `  ${name}=${value} sensitive=false synonyms={${synonyms}}`
  })
  return [...lines, line]
}

function updateLevels(line: string, { hasNewTools, hasNewBroker }: Sides): string {
  if (hasNewTools && line.endsWith(', 4.3-IV0, 4.4-IV0'))
    return `${line}, 4.4-IV1, 4.4-IV2, 4.5-IV0`
  if (!hasNewBroker) return line
  return line
    .replace(
      'SupportedMaxVersion: 4.3-IV0   ',
      `SupportedMaxVersion: ${hasNewTools ? '4.4-IV2   ' : 'UNKNOWN 33'}`,
    )
    .replace(/^(Feature: share\.version .*SupportedMaxVersion: )1/, '$12')
    .replace('only supports versions 7-30', 'only supports versions 7-33')
    .replace(/(uniform +Empty +)(\d)( +)\d( +0)$/, '$1$2$3$2$4')
    .replace(
      'greater than or equal to group.consumer.min.session.timeout.ms',
      'in the range 45000 to 60000 inclusive.',
    )
}

const newApis = [
  ['StreamsGroupTopologyDescriptionUpdate', 93],
  ['UnregisterController', 94],
] as const

function updateApis(line: string, { hasNewTools, hasNewBroker }: Sides): string[] {
  const [, api, highest] =
    /^\t((?:ApiVersions|TxnOffsetCommit|DeleteGroups|StreamsGroup(?:Heartbeat|Describe))\(\d+\)).*usable: (\d)/.exec(
      line,
    ) ?? []
  if (api !== undefined && hasNewBroker) {
    const next = Number(highest) + 1
    return [`\t${api}: 0 to ${next} [usable: ${hasNewTools ? next : highest}],`]
  }
  if (!line.startsWith('\tDeleteShareGroupOffsets(92)') || !(hasNewTools || hasNewBroker))
    return [line]
  const [first, last] = newApis.map(([name, key]) => {
    if (!hasNewTools) return `\tUNKNOWN(${key}): 0`
    return `\t${name}(${key}): ${hasNewBroker ? '0 [usable: 0]' : 'UNSUPPORTED'}`
  })
  return [`${line},`, `${first},`, last!]
}
