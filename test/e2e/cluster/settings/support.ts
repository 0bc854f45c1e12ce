import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import type { BrokerProcess } from '../../../../src/cluster/brokers.ts'
import type { Running } from '../../../support/processes.ts'
import { newSession } from '../../session.ts'

export const authorizer =
  'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer'

export const asOverrides = (lines: readonly string[]) =>
  lines.map((line) => `--override '${line}'`).join(' ')

const [alterConfigs, reassign, addVoter, removeVoter] = [44, 45, 80, 81].map(
  (apiKey) => `request:${apiKey}`,
)

/** What a command has just done, as a pattern for `interrupt.cjs`. */
const points = {
  'the stop': 'sent:SIGCONT',
  'its overrides': 'wrote:..overrides',
  'its file': 'wrote:broker-..properties',
  'the launch': 'launched',
  'one other file': 'wrote:broker-1.properties',
  'all files': alterConfigs,
  'the configs': addVoter,
  'one voter': `${addVoter}.*${addVoter}`,
  'the voters': reassign,
  'one voter fewer': `${removeVoter}.*${removeVoter}`,
  'the replicas': `${reassign}.*${alterConfigs}`,
}

export type Point = keyof typeof points

/** The start of a shell command that gets this signal after that point. */
export const interruptAt = (point: Point, signal: NodeJS.Signals) =>
  `exec env INTERRUPT='${signal} ${points[point]}' NODE_OPTIONS='--require "${join(import.meta.dirname, 'interrupt.cjs')}"'`

export type Home = ReturnType<typeof openHome>

/** A session that ends with its test, and whose commands must succeed. */
export function openHome() {
  const session = newSession()
  let owner: Running | undefined
  const read = (name: string) => readFileSync(join(session.env.JACKDAW_HOME!, name), 'utf8')
  const stop = async () => {
    owner?.child.stdin?.end()
    await (owner?.finished ?? session.sh('jackdaw kill --hard'))
  }
  onTestFinished(() => stop().then(session.end))
  /** Returns both outputs. */
  const run = async (script: string) => {
    const { code, stdout } = await session.sh(`exec 2>&1; set -e; ${script}`, 240_000)
    expect(code, `${script}\n${stdout}`).toBe(0)
    return stdout
  }
  return {
    ...{ ...session, read, run, stop },
    /** Fails unless the command reaches the point and ends by the signal. Returns its stderr. */
    async interrupt(command: string, point: Point, signal: NodeJS.Signals = 'SIGKILL') {
      const { child, finished } = session.start(`${interruptAt(point, signal)} jackdaw ${command}`)
      const stderr = String((await finished).stderr)
      expect(child.signalCode, `${command}, after ${point}\n${stderr}`).toBe(signal)
      return stderr
    },
    readStatus: (id: number): BrokerProcess => JSON.parse(read(`run/${id}.json`)),
    /** Later commands reach this cluster, as inside `jackdaw run`. */
    async startTemporary(options: string) {
      owner = session.start(`exec jackdaw start --attached ${options}`, { keepStdinOpen: true })
      await owner.outputs((output) => output.includes('}\n'), 100_000)
      session.env.JACKDAW_HOME = JSON.parse(String(owner.stdout())).home
      return owner
    },
    async describe(id: number): Promise<Record<string, string>> {
      const text = await run(`jackdaw configs --describe --all --broker ${id}`)
      return Object.fromEntries(
        [...text.matchAll(/^ {2}([^=]+)=(.*) sensitive=/gm)].map((found) => found.slice(1)),
      )
    },
    /** `replicas/min.insync.replicas` of each topic whose name starts with an underscore. */
    async describeOwnTopics(): Promise<Record<string, string>> {
      const text = await run('jackdaw topics --describe')
      const rows = text.matchAll(/^Topic: (_\S+).*Factor: (\d).*min.insync.replicas=(\d)/gm)
      return Object.fromEntries([...rows].map(([, name, count, min]) => [name, `${count}/${min}`]))
    },
  }
}

/** Asking for a coordinator creates its topic. */
export const createCoordinatorTopics = `jackdaw consumer-groups --describe --group none || true
  jackdaw transactions describe --transactional-id none || true`
