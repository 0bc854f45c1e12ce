/** Publishes what the registries lack. They hold all the progress, so any run can resume. */
import { createCentralSteps } from './central.ts'
import { createGitHubSteps } from './github.ts'
import { createImageSteps } from './image.ts'
import { createNpmStep, createPypiStep } from './packages.ts'
import type { Release, State, Step } from './release.ts'

const pollIntervalMs = { min: 1000, max: 60_000 }
/** Maven Central is the slowest. */
const waitMinutesMax = 60

export async function applyRelease(release: Release): Promise<void> {
  const steps = listSteps(release)
  const problems = findMissingTags(release)
  const remaining: Step[] = []
  for (const step of steps) {
    try {
      const state = await step.read()
      release.log(`${state.padEnd(10)}${step.name}`)
      if (state !== 'done') remaining.push(step)
    } catch (error) {
      const { message, cause } = error as Error
      problems.push(`${step.name}: ${message}${cause ? ` (${cause})` : ''}`)
    }
  }
  if (problems.length > 0) throw new Error(['This run changed nothing.', ...problems].join('\n  '))

  for (const step of remaining) {
    if ((await waitFor(release, step, ['missing', 'done'])) === 'missing') {
      await step.write()
      await waitFor(release, step, ['done'])
    }
    release.log(`confirmed ${step.name}`)
  }
  release.log(`Published ${release.version}.`)
}

/**
 * The private steps come first. npm and PyPI follow, because only a write shows whether they trust
 * the workflow.
 */
function listSteps(release: Release): Step[] {
  const central = release.withMaven ? createCentralSteps(release) : undefined
  const github = createGitHubSteps(release)
  const image = createImageSteps(release)
  return [
    central?.stage,
    github.stage,
    createNpmStep(release),
    createPypiStep(release),
    image.push,
    central?.publish,
    github.publish,
    image.moveLatest,
  ].filter((step) => step !== undefined)
}

/** GitHub can refuse a tag from a workflow's token, so the owner pushes the Go module's tag too. */
function findMissingTags({ version, commit, registries, run }: Release): string[] {
  const lines = run('git', ['ls-remote', '--tags', registries.git]).split('\n')
  const resolve = (tag: string) =>
    lines.find((line) => line.endsWith(`\trefs/tags/${tag}`))?.split('\t')[0]
  return [`v${version}`, `go/v${version}`].flatMap((tag) => {
    const target = resolve(`${tag}^{}`) ?? resolve(tag)
    if (target === commit) return []
    return target === undefined
      ? `The tag ${tag} is missing. Run "git push origin ${commit}:refs/tags/${tag}".`
      : `The tag ${tag} points to another commit. Release a new version.`
  })
}

async function waitFor(release: Release, step: Step, wanted: State[]): Promise<State> {
  for (let waitedMs = 0; waitedMs < waitMinutesMax * 60_000; ) {
    const state = await step.read()
    if (wanted.includes(state)) return state
    const delayMs = Math.min(pollIntervalMs.min + waitedMs, pollIntervalMs.max)
    await release.sleep(delayMs)
    waitedMs += delayMs
  }
  throw new Error(`${step.name}: not confirmed after ${waitMinutesMax} minutes. Try again later.`)
}
