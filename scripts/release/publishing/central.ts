/** Maven Central's Publisher API: https://central.sonatype.org/publish/publish-portal-api/ */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { createZip } from '../../package/zip.ts'
import {
  createConflict,
  digest,
  type Release,
  readSecret,
  request,
  type State,
  type Step,
} from './release.ts'

export interface Deployment {
  readonly deploymentId: string
  readonly deploymentName: string
  deploymentState: keyof typeof progress | 'FAILED'
  readonly errors?: unknown
}

const progress = {
  PENDING: { stage: 'pending', publish: 'missing' },
  VALIDATING: { stage: 'pending', publish: 'missing' },
  VALIDATED: { stage: 'done', publish: 'missing' },
  PUBLISHING: { stage: 'done', publish: 'pending' },
  PUBLISHED: { stage: 'done', publish: 'done' },
} as const

export function createCentralSteps(release: Release): { stage: Step; publish: Step } {
  const checksums = readChecksums(release.files.maven)
  const prefix = `jackdaw-${release.version}-`
  // The name tells a later run whether a deployment has these files.
  const name = prefix + digest('sha256', [...checksums].join()).slice(0, 16)
  let id: string | undefined

  async function listAttempts(): Promise<Deployment[]> {
    const query = `namespace=${release.names.mavenGroup}&deploymentName=${prefix}&page=0&size=100`
    const all: Deployment[] = JSON.parse(
      await call(release, 'GET', `deployments?${query}`),
    ).deployments
    return all.filter(({ deploymentName }) => deploymentName.startsWith(prefix))
  }

  async function findDeployment(): Promise<string | undefined> {
    const attempts = (await listAttempts()).filter(
      (attempt) => attempt.deploymentState !== 'FAILED',
    )
    const published = attempts.find((attempt) => attempt.deploymentState.startsWith('PUBLISH'))
    if (published && published.deploymentName !== name) throw createConflict(release.version)
    return (published ?? attempts.find((attempt) => attempt.deploymentName === name))?.deploymentId
  }

  async function read(step: 'stage' | 'publish'): Promise<State> {
    if (id === undefined && (await isInRepository(release, checksums))) return 'done'
    id ??= await findDeployment()
    if (id === undefined) return 'missing'
    const status: Deployment = JSON.parse(await call(release, 'POST', `status?id=${id}`))
    if (status.deploymentState === 'FAILED') {
      throw new Error(`Maven Central rejected the jars: ${JSON.stringify(status.errors, null, 2)}`)
    }
    return progress[status.deploymentState][step]
  }

  async function upload(): Promise<void> {
    const form = new FormData()
    form.set('bundle', createSignedBundle(release, [...checksums.keys()]), `${name}.zip`)
    for (const { deploymentId, deploymentState } of await listAttempts()) {
      const canDrop = deploymentState === 'FAILED' || deploymentState === 'VALIDATED'
      if (canDrop) await call(release, 'DELETE', `deployment/${deploymentId}`)
    }
    id = (
      await call(release, 'POST', `upload?name=${name}&publishingType=USER_MANAGED`, form)
    ).trim()
  }

  return {
    stage: { name: 'Maven Central validation', read: () => read('stage'), write: upload },
    publish: {
      name: 'Maven Central jars',
      read: () => read('publish'),
      write: () => call(release, 'POST', `deployment/${id}`),
    },
  }
}

async function call(
  release: Release,
  method: string,
  path: string,
  body: FormData | null = null,
): Promise<string> {
  const token = ['CENTRAL_USERNAME', 'CENTRAL_PASSWORD'].map((name) => readSecret(release, name))
  const headers = { authorization: `Bearer ${btoa(token.join(':'))}` }
  const url = `${release.registries.central}/api/v1/publisher/${path}`
  return (await request(release, url, { method, headers, body })).text
}

/** The SHA-1 of each jar and POM, by its path. */
function readChecksums(directory: string): Map<string, string> {
  const paths = readdirSync(directory, { recursive: true, encoding: 'utf8' })
  const artifacts = paths.filter((path) => /\.(jar|pom)$/.test(path)).sort()
  return new Map(
    artifacts.map((path) => [path, readFileSync(join(directory, `${path}.sha1`), 'utf8').trim()]),
  )
}

async function isInRepository(release: Release, checksums: Map<string, string>): Promise<boolean> {
  let isComplete = true
  for (const [path, checksum] of checksums) {
    const url = `${release.registries.mavenRepository}/${path}.sha1`
    const { ok, text } = await request(release, url, { expected: [404] })
    if (ok && text.trim() !== checksum) throw createConflict(path)
    isComplete &&= ok
  }
  return isComplete
}

function createSignedBundle({ files, env, run }: Release, artifacts: string[]): Blob {
  const options = ['--batch', '--pinentry-mode=loopback', '--passphrase-fd=0', '--armor']
  const read = (path: string) => ({ path, bytes: readFileSync(join(files.maven, path)) })
  const entries = artifacts.flatMap((path) => {
    const args = [...options, '--output=-', '--detach-sign', join(files.maven, path)]
    const bytes = Buffer.from(run('gpg', args, `${env.SIGNING_PASSPHRASE ?? ''}\n`))
    return [read(path), read(`${path}.md5`), read(`${path}.sha1`), { path: `${path}.asc`, bytes }]
  })
  return new Blob([createZip(entries)], { type: 'application/octet-stream' })
}
