// Publishes the files that have passed their trial. After a failure, it's safe to run this again.
import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { git, hasPassedTrial, names, output, root, version } from './workspace.mjs'

const { applyRelease } = await import('./publishing/apply.ts')

export const publicRegistries = {
  npm: 'https://registry.npmjs.org/',
  pypiUpload: 'https://upload.pypi.org/legacy/',
  pypiIndex: 'https://pypi.org/simple/',
  central: 'https://central.sonatype.com',
  mavenRepository: 'https://repo.maven.apache.org/maven2',
  github: 'https://api.github.com',
  image: names.image,
  git: 'origin',
}

export async function publish(registries, { withMaven }) {
  const obstacle = findObstacle(registries)
  if (obstacle !== null) throw new Error(`Nothing was published. ${obstacle}`)
  const scratch = mkdtempSync(join(tmpdir(), 'jackdaw-publish-'))
  try {
    const maven = join(scratch, 'maven')
    mkdirSync(maven)
    if (withMaven) run('tar', ['-xf', output.maven, '-C', maven])
    const all = readdirSync(output.files).map((name) => join(output.files, name))
    const { tarball, wheel, images } = output
    await applyRelease({
      version,
      commit: git('rev-parse', 'HEAD'),
      notes: readFileSync(output.notes, 'utf8'),
      names,
      registries,
      withMaven,
      files: { all, tarball, wheel, images, maven, scratch },
      env: process.env,
      run,
      fetch,
      sleep,
      log: console.log,
    })
  } finally {
    rmSync(scratch, { recursive: true, force: true })
  }
}

function findObstacle(registries) {
  if (names.repository === null) return 'Jackdaw has no owner yet. Run "npm run set-owner" first.'
  const missing = Object.keys(publicRegistries).filter((kind) => !registries[kind])
  if (missing.length > 0) return `The file of --to lacks ${missing.join(', ')}.`
  if (
    registries === publicRegistries &&
    /\/\/([^/]+\.)?example\.(com|org|net)\//.test(names.repository)
  ) {
    return `${names.repository} is only an example, so it can't go to the public registries.`
  }
  if (registries === publicRegistries && !process.env.GITHUB_ACTIONS) {
    return `Only the release workflow publishes, after the tests pass. Push the tag v${version}.`
  }
  if (
    !existsSync(output.commit) ||
    readFileSync(output.commit, 'utf8') !== git('rev-parse', 'HEAD')
  ) {
    return 'The files weren\'t built from a clean checkout of this commit. Run "npm run release".'
  }
  if (!hasPassedTrial()) return 'These files haven\'t passed their trial. Run "npm run release".'
  return null
}

function run(command, args, input = '') {
  const stdio = ['pipe', 'pipe', 'inherit']
  return execFileSync(command, args, { cwd: root, encoding: 'utf8', input, stdio })
}
