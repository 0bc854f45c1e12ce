import { plain } from '../plain.ts'

export const typeTitles: ReadonlyMap<string, string> = new Map([
  ['AVRO', 'Avro'],
  ['JSON', 'JSON Schema'],
  ['PROTOBUF', 'Protobuf'],
])

const rules: ReadonlyMap<string, string> = new Map([
  ['NONE', "compatibility isn't checked"],
  ['BACKWARD', 'a new version must be able to read data written with the latest version'],
  [
    'BACKWARD_TRANSITIVE',
    'a new version must be able to read data written with any earlier version',
  ],
  ['FORWARD', 'the latest version must be able to read data written with a new version'],
  [
    'FORWARD_TRANSITIVE',
    'all earlier versions must be able to read data written with a new version',
  ],
  ['FULL', 'a new version must be backward and forward compatible with the latest version'],
  [
    'FULL_TRANSITIVE',
    'a new version must be backward and forward compatible with all earlier versions',
  ],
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
