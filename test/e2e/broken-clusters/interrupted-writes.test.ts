/** Interrupts writes under every fault, and holds their closing lines against the topic. */
import { afterAll, expect, test } from 'vitest'
import { end, type Running } from '../../support/processes.ts'
import { until } from '../../support/until.ts'
import { type Breakage, splitBreakages } from './breakages.ts'
import { canMount, type Scene, Stage } from './stage.ts'

const clientId = 'writer'
const timeoutMs = 240_000
const lineCount = 200

type Claim = ReturnType<typeof parseClaim>

/**
 * The count that proves that a write has met the row's fault. These rows run in CI. During a
 * shortage of replicas, a batch is unknown while it's being repeated and refused in between, so the
 * proof is the write's warning.
 */
const proofs: Record<string, keyof Claim | 'shortage'> = {
  'nothing is broken': 'acknowledged',
  'writes get an error': 'shortage',
  'writes are held': 'unknown',
  'writes get no response': 'unknown',
  'the leader is killed': 'acknowledged',
  'the leader is cut off': 'acknowledged',
  'the only replica is stopped': 'unsent',
  'too few replicas are in sync': 'shortage',
  'the majority is killed': 'unknown',
  'the disk is full': 'refused',
}

const stage = new Stage()
afterAll(() => stage.close())

for (const { rows, tags } of splitBreakages(Object.keys(proofs))) {
  for (const row of rows) {
    test.skipIf(row.needsSmallDisk && !canMount)(
      `an interrupted write counts its records truthfully when ${row.name}`,
      { tags, timeout: timeoutMs },
      () => stage.play(row, clientId, (scene) => interruptWrites(row, scene)),
    )
  }
}

/**
 * The steady write runs into the fault, and is ended in mid-flight. The bulk write has many batches
 * queued, and is only ended once it says that it's still waiting.
 */
async function interruptWrites(row: Breakage, scene: Scene): Promise<void> {
  const { session, topic } = scene
  const proof = proofs[row.name]
  const start = (options: string) =>
    session.start(
      `exec jackdaw produce ${topic} --input plain --command-property client.id=${clientId} ${options}`,
      { keepStdinOpen: true, timeoutMs },
    )
  await session.sh("seq -f 'steady %g' 99999 > lines")
  const steady = start('--rate 200 < lines')
  const bulk = start('--batch-size 1000 --timeout 5')
  try {
    bulk.child.stdin!.write('bulk 1\n')
    await until(async () => expect(Object.values(await countStored(scene))).not.toContain(0))
    await scene.begin()
    await scene.settle()
    // A broker only measures its free space again after some writes.
    const probe = `printf %0900000d 1 | jackdaw produce ${topic} 2>&1`
    if (row.needsSmallDisk) await session.until(probe, (said) => said.includes('is full'))
    for (let line = 2; line <= lineCount; line++) bulk.child.stdin!.write(`bulk ${line}\n`)
    bulk.child.kill('SIGTERM')
    bulk.child.stdin!.end()
    steady.child.kill('SIGTERM')
    steady.child.kill('SIGINT')
    await until(() => expect(hasEnded(bulk) || /Still waiting/.test(`${bulk.stderr()}`)).toBe(true))
    if (proof === 'shortage')
      await until(() => expect(`${bulk.stderr()}`).toContain('too few in-sync replicas'))
    bulk.child.kill('SIGINT')
    await Promise.all([steady.finished, bulk.finished])
  } finally {
    await Promise.all([end(steady, 'SIGKILL'), end(bulk, 'SIGKILL')])
  }
  await scene.mend()

  for (const [name, writer] of [
    ['steady', steady],
    ['bulk', bulk],
  ] as const) {
    const said = String(writer.stderr())
    const claim = parseClaim(said)
    const stored = await until(async () => {
      const count = (await countStored(scene))[name]
      // A new leader's high watermark can be behind for a moment.
      if (!row.losesRecords) expect(count, said).toBeGreaterThanOrEqual(claim.acknowledged)
      return count
    })
    expect(stored, said).toBeLessThanOrEqual(claim.acknowledged + claim.unknown)
    if (name === 'steady') continue
    const total = Object.values(claim).reduce((sum, count) => sum + count)
    expect(total, said).toBe(lineCount)
    // The first line was written before the fault.
    if (proof === 'shortage') expect(claim.refused + claim.unknown, said).toBeGreaterThan(0)
    else if (proof) expect(claim[proof], said).toBeGreaterThan(proof === 'acknowledged' ? 1 : 0)
  }
}

const hasEnded = ({ child }: Running) => child.exitCode !== null || child.signalCode !== null

/** Reads the last line. A write that says nothing claims that all went well. */
function parseClaim(said: string) {
  const line = said.trimEnd().split('\n').at(-1)!.replaceAll(',', '')
  const find = (pattern: RegExp) => Number(pattern.exec(line)?.[1] ?? 0)
  return {
    acknowledged: said === '' ? lineCount : find(/Wrote (?:at least )?(\d+)/),
    unknown: find(/(\d+) (?:more|(?:of \d+ )?records?) may have been stored/),
    refused: find(/(\d+) (?:was|were) refused/),
    unsent: find(/(\d+) (?:was|were) not sent/),
  }
}

/** The distinct records of each write. */
async function countStored({ session, topic }: Scene) {
  const { code, stdout, stderr } = await session.sh(
    `jackdaw consume ${topic} --to end --output plain`,
  )
  expect(code, stderr).toBe(0)
  const count = (name: string) => new Set(stdout.match(new RegExp(`^${name} \\d+$`, 'gm'))).size
  return { steady: count('steady'), bulk: count('bulk') }
}
