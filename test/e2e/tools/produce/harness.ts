/** Runs `jackdaw produce` in this process against a real broker, with full control of its input. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll } from 'vitest'
import { findShorthand, translateShorthand } from '../../../../src/cli/program/shorthands.ts'
import { parseBootstrap } from '../../../../src/client/bootstrap.ts'
import { Cluster } from '../../../../src/client/cluster.ts'
import { ToolError } from '../../../../src/compat/tool-error.ts'
import { systemClock } from '../../../../src/host/clock.ts'
import type { Input } from '../../../../src/host/stdio.ts'
import { messageOf } from '../../../../src/inspect/messages/scan.ts'
import { searchMatches } from '../../../../src/inspect/messages/search.ts'
import { scriptedMachine } from '../../../cli/machine.ts'
import { newSession, type Session } from '../../session.ts'

export type Stored = { key: string | null; value: string | null; headers: string[] }

type Run = {
  /** The sizes of a pipe's chunks, used in turn. Without them, the input is a redirected file. */
  chunkSizes?: readonly number[] | undefined
  /** Whether stderr is a terminal. */
  isWatched?: boolean
  /** What a file contains when it's read again, given how often that has happened. */
  reread?: (count: number) => Buffer
}

/** Like standard input, it reuses the memory of a chunk once two more have arrived. */
function createInput(bytes: Buffer, { chunkSizes, reread }: Run): Input {
  let rereadCount = 0
  const sent: Buffer[] = []
  let [at, isPaused, isPending] = [0, false, false]
  let deliver = () => {}
  const read = () => {
    if (isPaused || isPending) return
    isPending = true
    setImmediate(deliver)
  }
  return {
    isTerminal: false,
    ...(chunkSizes === undefined ? { sizeBytes: bytes.length } : { drain() {} }),
    bookmark: () => (reread ? (into, at) => reread(rereadCount++).subarray(at).copy(into) : null),
    start({ chunk, end }) {
      deliver = () => {
        if (at >= bytes.length) return end()
        isPending = false
        const size = chunkSizes?.[sent.length % chunkSizes.length] ?? 512 * 1024
        sent.at(-3)?.fill('?')
        sent.push(Buffer.from(bytes.subarray(at, at + size)))
        at += size
        chunk(sent.at(-1)!)
        read()
      }
      read()
    },
    pause() {
      isPaused = true
    },
    resume() {
      isPaused = false
      read()
    },
  }
}

export function useProducer() {
  let session: Session
  let cluster: Cluster
  let address: string
  let topicCount = 0
  beforeAll(async () => {
    session = newSession()
    await session.sh('jackdaw start')
    address = (await session.status()).brokers[0]!.address
    cluster = new Cluster({ bootstrap: parseBootstrap(address) })
  })
  afterAll(() => {
    cluster.close()
    return session.end()
  })

  /** Empty if the topic doesn't exist. */
  async function read(topic: string, encoding: BufferEncoding = 'utf8'): Promise<Stored[]> {
    const records: Stored[] = []
    if ((await cluster.metadata([topic])).topics[0]!.partitions.length === 0) return records
    const show = (part: Uint8Array | null) => part && Buffer.from(part).toString(encoding)
    const onMatches = (matches: readonly Parameters<typeof messageOf>[1][]) => {
      for (const { key, value, headers } of matches.map((match) => messageOf(topic, match))) {
        const pairs = headers.map((header) => `${header.key}=${show(header.value)}`)
        records.push({ key: show(key), value: show(value), headers: pairs })
      }
    }
    await searchMatches(cluster, { topic, from: 'oldest' }, { onMatches })
    return records
  }

  async function produce(words: readonly string[], input: string | Buffer, run: Run = {}) {
    const topic = `topic-${++topicCount}`
    const scripted = scriptedMachine({ argv: [topic, '--home', session.home, ...words] })
    const machine = {
      ...scripted,
      verb: 'produce',
      clock: systemClock,
      stdin: createInput(Buffer.from(input), run),
      stderr: { ...scripted.stderr, isTerminal: run.isWatched ?? false },
    }
    const shorthand = findShorthand('produce')!
    const tool = await shorthand.load()
    let [code, error] = [1, '']
    try {
      const { argv } = translateShorthand(shorthand, tool.declaration, machine)
      code = await tool.run({ ...machine, argv })
    } catch (thrown) {
      if (!(thrown instanceof ToolError)) throw thrown
      error = `${thrown.message}\n${thrown.hint ?? ''}`
    }
    const said = scripted.err().replace(/.*did not exist and was created\n/, '') + error
    return { topic, code, said: said.replaceAll(topic, 'T'), records: await read(topic) }
  }

  function writeFile(name: string, content: string | Buffer): string {
    const path = join(session.folder, name)
    writeFileSync(path, content)
    return path
  }

  return { produce, read, writeFile, sh: (line: string) => session.sh(line) }
}
