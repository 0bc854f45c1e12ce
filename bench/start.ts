/**
 * The start of a broker and of tools, beside the last release: what few need must not cost all.
 *
 *   npm run bench -- start     ROUNDS=15 RELEASE=<commit> as the environment
 */
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freePorts } from '../test/support/ports.ts'
import { cacheFolder, projectRoot } from '../test/support/project.ts'
import { measure, median, residentMb, secondsToFirstAnswer, sideBySide } from './support/measure.ts'
import { print, row } from './support/table.ts'

const rounds = Number(process.env.ROUNDS ?? 15)
const release = process.env.RELEASE ?? '894207ad'
const roots = { now: projectRoot, release: builtRelease() }

const tools = {
  'topics --list': ['topics', '--list'],
  'console-producer without input': ['console-producer', '--topic', 't'],
  'consumer-groups --list': ['consumer-groups', '--list'],
}

const folder = mkdtempSync(join(tmpdir(), 'bench-start-'))
try {
  // The first round saves the compiled code of each build, whatever has run before.
  for (const root of Object.values(roots)) {
    rmSync(join(root, 'dist', 'compiled'), { recursive: true, force: true })
  }
  const runs = await sideBySide(['now', 'release'], rounds + 1, (build) => startAll(roots[build]))
  for (const job of Object.keys(runs.now![0]!)) {
    const [now, before] = [runs.now!, runs.release!].map((all) => all.slice(1).map((r) => r[job]!))
    row(job, { jackdaw: now! }, 0)
    row(`   ${release}`, { jackdaw: before! }, 0)
    row(`   ${release} ÷ now`, { jackdaw: median(before!) / median(now!) }, 2)
  }
} finally {
  rmSync(folder, { recursive: true, force: true })
}
print([`medians of ${rounds} rounds`])

async function startAll(root: string): Promise<Record<string, number>> {
  const [port] = (await freePorts(1)) as [number]
  const address = `127.0.0.1:${port}`
  const home = mkdtempSync(join(folder, 'home-'))
  const env = { ...process.env, JACKDAW_HOME: home, XDG_STATE_HOME: join(home, 'state') }
  const args = ['broker', '--override', `listeners=PLAINTEXT://${address}`]
  let broker!: ReturnType<typeof spawn>
  const launch = () => {
    broker = spawn(process.execPath, [join(root, 'bin/jackdaw'), ...args], { env, stdio: 'ignore' })
  }
  try {
    const figures: Record<string, number> = {
      'broker, launch to first answer, ms': 1000 * (await secondsToFirstAnswer(launch, port)),
      'broker, MB': residentMb(broker.pid!),
    }
    for (const [job, [tool, ...words]] of Object.entries(tools)) {
      const args = [join(root, 'bin', tool!), '--bootstrap-server', address, ...words]
      figures[`${job}, ms`] = 1000 * (await measure({ command: process.execPath, args })).seconds
    }
    return figures
  } finally {
    broker.kill()
    await once(broker, 'exit')
  }
}

/** Builds the release from the history of this clone, with today's packages. */
function builtRelease(): string {
  const root = cacheFolder(`release-${release}`)
  if (existsSync(join(root, 'dist', 'index.d.ts'))) return root
  const files = execFileSync('git', ['archive', release], { cwd: projectRoot, maxBuffer: 2 ** 30 })
  execFileSync('tar', ['-x'], { cwd: root, input: files })
  rmSync(join(root, 'node_modules'), { force: true })
  symlinkSync(join(projectRoot, 'node_modules'), join(root, 'node_modules'))
  execFileSync(process.execPath, ['scripts/build.mjs'], { cwd: root })
  return root
}
