/** Notices printed records that start with a schema ID, to say once which option decodes them. */

import { int32At } from '../../base/bytes.ts'
import { UserError } from '../../base/user-error.ts'
import { recordKey, recordValue } from '../../protocol/batch/reader.ts'
import { type RecordView, withParts } from '../../record-json/record-view.ts'
import type { RegistryServer } from '../../registry/client/schema-registry.ts'
import type { TargetOptions } from '../connect/target.ts'
import { type Machine, silent } from '../run/machine.ts'

interface Printing {
  readonly target: TargetOptions
  readonly machine: Machine
  /** Whether the output is `plain`, which can't show decoded records. */
  readonly isPlain: boolean
  readonly warn: (text: string) => void
}

/** A zero and an ID of four bytes. */
const prefixBytes = 5
/** A `long` of more than 2^24, such as a timestamp, begins like a prefix. */
const longBytes = 8
const probeTimeoutMs = 2000

export class SchemaIdWatch {
  readonly #printing: Printing
  #report: Promise<void> | null = null
  #hasCheckedLong = false
  #isReported = false

  constructor(printing: Printing) {
    this.#printing = printing
  }

  get isDone(): boolean {
    return this.#isReported
  }

  inspect(record: RecordView): void {
    if (this.#isReported) return
    const { bytes, keyStart, keyEnd, valueStart, valueEnd } = record.cursor
    const measure = (start: number, end: number) =>
      start >= 0 &&
      end - start >= prefixBytes &&
      bytes[start] === 0 &&
      int32At(bytes, start + 1) > 0
        ? end - start
        : 0
    const sizes = [measure(keyStart, keyEnd), measure(valueStart, valueEnd)]
    if (sizes.some((size) => size > 0 && size !== longBytes)) {
      this.#isReported = true
      this.#report = this.#explain()
    } else if (sizes.includes(longBytes) && !this.#hasCheckedLong) {
      this.#hasCheckedLong = true
      this.#report = this.#explainIfKnown(copyRecord(record))
    }
  }

  /** Waits until the hint is printed, if there is one. */
  async settle(): Promise<void> {
    await this.#report
  }

  /** Only a registry can tell a short record from a number. */
  async #explainIfKnown(record: RecordView): Promise<void> {
    const { target, machine } = this.#printing
    const { openDecoder } = await import('../connect/record-decoder.ts')
    const decoder = await openDecoder(target, silent(machine), () => {})
    if ((await decoder.decode(record)) === record || this.#isReported) return
    this.#isReported = true
    await this.#explain()
  }

  async #explain(): Promise<void> {
    const { target, machine, isPlain, warn } = this.#printing
    const { findServersOfRecords, isRegistryNamed } = await import('../connect/find-registry.ts')
    const problem = 'records that start with a schema ID are printed as bytes'
    let servers: RegistryServer[] | null = null
    try {
      servers = await findServersOfRecords(target, machine, { isRead: true, isTentative: true })
      // The usual port is only a guess, and any program may have it.
      const [guess] = isRegistryNamed(target, machine) ? [] : (servers ?? [])
      const { isRegistry } = await import('../../registry/client/probe.ts')
      if (guess !== undefined && !(await isRegistry(guess, { timeoutMs: probeTimeoutMs }))) {
        servers = null
        const { findLostPort } = await import('../connect/local-registry.ts')
        const lost = await findLostPort(target, machine)
        if (lost !== null) return warn(`${problem}, and ${lost.note}`)
      }
    } catch (error) {
      const { LostRegistry } = await import('../../registry/client/lost-registry.ts')
      if (error instanceof LostRegistry) return warn(`${problem}, and ${error.message}`)
      // A mistake in the registry's settings is no reason to fail a read that doesn't use them.
      if (!(error instanceof UserError)) throw error
    }
    const option = `--registry ${servers?.map(({ url }) => url).join(',') ?? 'URL'}`
    const doubt = servers?.some(({ isBorrowed }) => isBorrowed)
      ? ", if they use that registry, which is another cluster's"
      : ''
    warn(`${problem}; to decode them, ${isPlain ? 'use --output jsonl' : 'add'} ${option}${doubt}`)
  }
}

const copyRecord = (record: RecordView): RecordView =>
  withParts(record, {
    key: recordKey(record.cursor),
    value: recordValue(record.cursor),
    schema: undefined,
    keySchema: undefined,
  })
