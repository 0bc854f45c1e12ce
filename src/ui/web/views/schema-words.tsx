import { plain } from '../plain.ts'

export const typeTitles: ReadonlyMap<string, string> = new Map([
  ['AVRO', 'Avro'],
  ['JSON', 'JSON Schema'],
  ['PROTOBUF', 'Protobuf'],
])

const rules: ReadonlyMap<string, string> = new Map([
  ['NONE', 'every schema is taken'],
  ['BACKWARD', 'a new version must read the records of the latest one'],
  ['BACKWARD_TRANSITIVE', 'a new version must read the records of all earlier ones'],
  ['FORWARD', 'the latest version must read the records of a new one'],
  ['FORWARD_TRANSITIVE', 'all earlier versions must read the records of a new one'],
  ['FULL', 'a new version and the latest one must read the records of each other'],
  ['FULL_TRANSITIVE', 'a new version and all earlier ones must read the records of each other'],
])

export function Rule({ level }: { level: string }) {
  const meaning = rules.get(level)
  return (
    <p class="quiet">
      {plain(level)}
      {meaning !== undefined && `: ${meaning}`}.
    </p>
  )
}
