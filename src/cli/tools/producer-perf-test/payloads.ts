import { resolve } from 'node:path'
import { byteOrderMark, decodeText } from '../../../base/text.ts'
import { illegalArgument } from '../../../compat/exceptions.ts'
import { javaPattern } from '../../../compat/java/regex/pattern.ts'
import { SplittableRandom } from '../../../compat/java/splittable-random.ts'
import { readBinaryFile } from '../../../host/files.ts'
import { readNamed } from '../../connect/settings/file.ts'
import type { Options } from '../../options/options.ts'
import type { ProducerPerfTestOption } from './declaration.ts'

/** Returns the key or the value of a record by its number. A record's value is asked for first. */
export interface Payloads {
  value(number: number): Uint8Array
  key(number: number): Uint8Array | null
}

export function createPayloads(
  options: Options<ProducerPerfTestOption>,
  write: (text: string) => void,
): Payloads {
  // Kafka's tool draws values and keys from one generator, so a seed gives the same records.
  const random = new SplittableRandom(options.long('random-seed') ?? 0n)
  const keyCount = options.integer('record-key-range')
  const isRandom = options.text('key-distribution') === 'random'
  return {
    value: createValues(options, random, write),
    key: (number) =>
      keyCount === undefined
        ? null
        : Buffer.from(String(isRandom ? random.nextInt(keyCount) : number % keyCount)),
  }
}

function createValues(
  options: Options<ProducerPerfTestOption>,
  random: SplittableRandom,
  write: (text: string) => void,
): Payloads['value'] {
  const file = options.text('payload-file')
  if (file !== undefined)
    return fromFile(file, options.text('payload-delimiter') ?? '\n', { random, write })
  if (options.has('payload-monotonic')) return (number) => Buffer.from(String(number))
  return letters(options.integer('record-size')!, random)
}

const letterFirst = 65
const letterCount = 26
const poolSize = 1024 * 1024

/**
 * Generates random letters, as Kafka's tool does. Each record has others, so compression hardly
 * reduces them. The first mebibyte is identical to that of Kafka's tool. Later records are random
 * parts of it, because generating more letters would be the slowest part of the test.
 */
function letters(size: number, random: SplittableRandom): Payloads['value'] {
  const pool = Buffer.alloc(poolSize + size)
  let made = 0
  return () => {
    if (made >= poolSize) {
      const start = random.nextInt(poolSize)
      return pool.subarray(start, start + size)
    }
    const start = made
    for (; made < start + size; made++) pool[made] = letterFirst + random.nextInt(letterCount)
    return pool.subarray(start, made)
  }
}

function fromFile(
  path: string,
  delimiter: string,
  { random, write }: { random: SplittableRandom; write: (text: string) => void },
): Payloads['value'] {
  write(`Reading payloads from: ${resolve(path)}\n`)
  const values = javaPattern(delimiter)
    .tokens(readPayloads(path))
    .map((each) => Buffer.from(each))
  if (values.length === 0) throw noFile()
  write(`Number of records read: ${values.length}\n`)
  return () => values[random.nextInt(values.length)]!
}

/** Payloads can be any bytes. The file is only decoded as UTF-16 if it has a byte-order mark. */
function readPayloads(path: string): string {
  let bytes: Uint8Array
  try {
    bytes = readNamed(path, readBinaryFile)
  } catch {
    throw noFile()
  }
  return byteOrderMark(bytes) ? decodeText(bytes, path) : Buffer.from(bytes).toString()
}

const noFile = () => illegalArgument('File does not exist or empty file provided.')
