/** Warns of options that won't do what they seem to say. */
import { durationText } from '../../../base/duration.ts'
import { plainWord } from '../../../base/shell-word.ts'
import { isKafkaScript } from '../../run/audience.ts'
import type { Invocation } from '../../run/invocation.ts'
import type { ConsoleProducerOption } from './declaration.ts'
import type { ProducePlan } from './plan.ts'

const serializerFormats = new Map(
  ['Long', 'Short', 'Double', 'Float', 'Boolean', 'UUID']
    .map((type) => [type, type.toLowerCase()] as const)
    .concat([['Integer', 'int']]),
)
/** These write the input as it is, and so does `produce`. */
const neutralTypes = ['String', 'ByteArray', 'ByteBuffer', 'Bytes']

/** Nobody notices bursts that are closer together than this. */
const burstMsMin = 100

/** `--timeout` is `linger.ms` here, although it limits the whole run of `consume`. */
export function warnOfBursts(
  { rate }: ProducePlan,
  { lingerMs }: { readonly lingerMs: number },
  { options, presentation }: Invocation<ConsoleProducerOption>,
): void {
  if (rate === undefined || options.has('sync') || lingerMs <= Math.max(burstMsMin, 1000 / rate))
    return
  const effect = `holds records back for up to ${durationText(lingerMs)}, so they arrive in bursts despite --rate`
  if (!options.has('timeout')) return presentation.warn(`linger.ms ${effect}`)
  presentation.warn(
    `--timeout sets linger.ms, which ${effect}`,
    `To limit the run instead, start the command with "timeout ${Math.ceil(lingerMs / 1000)}", or cut its input with head.`,
  )
}

export function warnOfIdleOptions(
  plan: ProducePlan,
  properties: ReadonlyMap<string, string>,
  { machine, presentation: { warn } }: Pick<Invocation, 'machine' | 'presentation'>,
): void {
  if (isKafkaScript(machine)) return
  const { input } = plan
  const { fixedKey } = input
  if (fixedKey !== undefined && /^\$[.[]\S+$|^\.[a-z_][\w.]*$/i.test(fixedKey)) {
    warn(
      `every record gets the text ${fixedKey} as its key`,
      `To take each key from the value, use --key-field ${plainWord(fixedKey)} instead.`,
    )
  }
  for (const side of ['key', 'value'] as const) {
    const name = properties.get(`${side}.serializer`)
    const type = name?.replace(/^.*\./, '').replace(/Serializer$/, '') ?? 'String'
    const format = serializerFormats.get(type)
    const needsSchema = /^Kafka(Avro|Protobuf|JsonSchema)$/.test(type)
    if (neutralTypes.includes(type) || input[`${side}Format`] !== undefined) continue
    if (needsSchema && input.hasSchema) continue
    const option = needsSchema
      ? `${side === 'key' ? '--key-schema' : '--schema'} FILE`
      : format && `--${side}-format ${format}`
    const problem = `${side}.serializer has no effect, so ${side}s are written as they are in the input`
    warn(problem, ...(option === undefined ? [] : [`To encode them, use ${option}.`]))
  }
}
