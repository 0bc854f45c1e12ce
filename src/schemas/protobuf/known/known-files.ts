import { getOrCreate } from '../../../base/get-or-create.ts'
import { parseProtoFile } from '../syntax/parse-file.ts'
import type { ProtoFile } from '../syntax/tree.ts'
import { confluentFiles } from './confluent.ts'
import { descriptorFile } from './descriptor.ts'
import { googleProtobufFiles } from './google-protobuf.ts'
import { googleTypeFiles } from './google-type.ts'

const texts: ReadonlyMap<string, string> = new Map([
  ...Object.entries(googleProtobufFiles),
  ['google/protobuf/descriptor.proto', descriptorFile],
  ...Object.entries(googleTypeFiles),
  ...Object.entries(confluentFiles),
])

export const knownPaths: readonly string[] = [...texts.keys()]

const parsed = new Map<string, ProtoFile>()

/** A file that every schema can import without a reference. */
export function knownFile(path: string): ProtoFile | undefined {
  const text = texts.get(path)
  if (text === undefined) return undefined
  return getOrCreate(parsed, path, () => parseProtoFile(text))
}
