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
