import { notNumber } from '../../../compat/exceptions.ts'
import type { PooledFile } from '../../../log/segments/open-files.ts'

/** A file that the command line names. */
export type Named = {
  /** The path as the user wrote it. */
  file: string
  /** The file name without its directory. */
  name: string
  /** The absolute path. */
  path: string
  /** Throws if the file does not exist. */
  open(): PooledFile
  /** Another file of the same segment, such as `sibling('.log')`. It may not exist. */
  sibling(suffix: string): { path: string; exists: boolean; open(): PooledFile }
}

/**
 * The offset in a file name. Like Kafka's tool, it takes any number of digits before the first dot.
 */
export function offsetInName(name: string): bigint {
  const text = name.split('.')[0]!
  if (!/^[+-]?\d+$/.test(text)) {
    throw notNumber(text, `the name ${name} does not begin with an offset`)
  }
  return BigInt(text.replace('+', ''))
}
