/** `--schema`: writes values with a schema of the registry. */

import { basename } from 'node:path'
import { UserError } from '../../../base/user-error.ts'
import type { Input } from '../../../host/stdio.ts'
import { parseContent } from '../../../registry/client/parse-schema.ts'
import { registerContent } from '../../../registry/client/register.ts'
import { readSchema } from '../../../registry/client/schema-file.ts'
import {
  RegistryError,
  type SchemaRegistry,
  subjectMissing,
  versionMissing,
} from '../../../registry/client/schema-registry.ts'
import { SchemaError } from '../../../schemas/format.ts'
import { findRegistryOfRecords, type RecordsOptions } from '../../connect/find-registry.ts'
import { refused } from '../../errors/tool-error.ts'
import type { Machine } from '../../run/machine.ts'
import type { CutLines, Cutter } from './reader/parts.ts'
import { kafkaException } from './reader/reader.ts'
import type { ValueSchema } from './reader/schema-cutter.ts'

/** The records wait in memory until all are known to fit. */
const heldBytesMax = 1024 ** 3

/** `name` is a file, or `latest` for the newest schema of the topic. */
export async function findValueSchema(
  name: string,
  topic: string,
  options: RecordsOptions,
  machine: Machine,
): Promise<ValueSchema> {
  const registry = await findRegistryOfRecords(options, machine)
  if (registry === null) throw refused('--schema needs the address of a registry: --registry URL')
  const subject = `${topic}-value`
  try {
    return name === 'latest'
      ? await findLatest(registry, subject)
      : await registerFile(registry, subject, name)
  } catch (error) {
    if (error instanceof SchemaError) throw refused(`${name} cannot be used: ${error.message}`)
    throw error
  }
}

async function findLatest(registry: SchemaRegistry, subject: string): Promise<ValueSchema> {
  const found = await registry.getVersion(subject, 'latest').catch((error) => {
    const isMissing =
      error instanceof RegistryError &&
      [subjectMissing, versionMissing].includes(error.errorCode ?? 0)
    if (!isMissing) throw error
    throw refused(`${subject} has no schema yet: name a file, as in --schema order.avsc`, error)
  })
  const { codec } = await parseContent(registry, found)
  return { id: found.id, codec, title: `version ${found.version} of ${subject}` }
}

async function registerFile(
  registry: SchemaRegistry,
  subject: string,
  file: string,
): Promise<ValueSchema> {
  const content = readSchema(file)
  const { codec } = await parseContent(registry, { ...content, subject }, { isNew: true })
  const registered = await registerContent(registry, subject, content)
  if ('id' in registered) return { id: registered.id, codec, title: basename(file) }
  const faults = registered.faults.join('; ')
  throw refused(`${basename(file)} cannot become a version of ${subject}: ${faults}`)
}

/** Reads the whole input, so that nothing is sent if a record does not fit. */
export async function checkedInput(input: Input, cutter: Cutter): Promise<Input> {
  const held: Uint8Array[] = []
  let size = 0
  let line = 1
  const hold = ({ source, bounds, count, numbers }: CutLines) => {
    const pieces: Uint8Array[] = []
    for (let i = 0; i < count; i++) {
      // Empty lines keep the numbers of the lines.
      const gap = Math.max(0, (numbers?.[i] ?? line) - line)
      if (gap > 0) pieces.push(Buffer.alloc(gap, '\n'))
      pieces.push(source.subarray(bounds[i * 2], bounds[i * 2 + 1]! + 1))
      line += gap + 1
    }
    const lines = Buffer.concat(pieces)
    held.push(lines)
    size += lines.length
    if (size > heldBytesMax) {
      throw kafkaException(
        `The input needs more than ${heldBytesMax} bytes of memory: split it, or use --sync`,
      )
    }
  }
  await new Promise<void>((resolve, reject) => {
    let isOver = false
    const attempt = (work: () => void) => {
      if (isOver) return
      try {
        work()
      } catch (error) {
        isOver = true
        input.pause()
        const isFault = error instanceof UserError
        reject(isFault ? kafkaException(`${error.message}. Nothing was sent.`) : error)
      }
    }
    input.start({
      chunk: (bytes) =>
        attempt(() => {
          for (const lines of cutter.push(bytes)) hold(lines)
        }),
      end: () =>
        attempt(() => {
          const last = cutter.finish()
          if (last !== null) hold(last)
          resolve()
        }),
    })
  })
  return {
    isTerminal: false,
    start({ chunk, end }) {
      for (const bytes of held.splice(0)) chunk(bytes)
      end()
    },
    pause() {},
    resume() {},
  }
}
