// Signs the jars and sends them through Maven Central's Publisher API:
// https://central.sonatype.org/publish/publish-portal-api/
import { execFileSync } from 'node:child_process'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { filesIn } from '../package/contents.mjs'
import { output, version } from './workspace.mjs'

const { createZip } = await import('../package/zip.ts')

const pollIntervalMs = 5000
const validationTimeoutMs = 30 * 60_000

/** Uploads the jars, waits until they're valid, and returns the function that publishes them. */
export async function stageJars(url, scratch) {
  const { CENTRAL_USERNAME: user, CENTRAL_PASSWORD: password } = process.env
  if (!user || !password) {
    throw new Error('Set CENTRAL_USERNAME and CENTRAL_PASSWORD to a user token of Maven Central.')
  }
  // The other registries' commands block this process, so it wouldn't notice that the server has
  // closed an idle connection before the last request.
  const headers = { authorization: `Bearer ${btoa(`${user}:${password}`)}`, connection: 'close' }
  async function post(path, body) {
    const response = await fetch(`${url}/api/v1/publisher/${path}`, {
      method: 'POST',
      headers,
      body,
    })
    const text = await response.text()
    if (!response.ok) throw new Error(`Maven Central answered ${response.status}: ${text}`)
    return text
  }

  const form = new FormData()
  const bundle = new Blob([createSignedBundle(scratch)], { type: 'application/octet-stream' })
  form.set('bundle', bundle, `jackdaw-${version}.zip`)
  const id = (await post('upload?publishingType=USER_MANAGED', form)).trim()
  for (const deadline = Date.now() + validationTimeoutMs; Date.now() < deadline; ) {
    const { deploymentState, errors } = JSON.parse(await post(`status?id=${id}`))
    if (deploymentState === 'VALIDATED') return () => post(`deployment/${id}`)
    if (deploymentState === 'FAILED') {
      throw new Error(`Maven Central rejected the jars: ${JSON.stringify(errors, null, 2)}`)
    }
    await sleep(pollIntervalMs)
  }
  throw new Error(`Maven Central hasn't validated deployment ${id} in time. Try again later.`)
}

function createSignedBundle(scratch) {
  const directory = join(scratch, 'maven')
  mkdirSync(directory)
  execFileSync('tar', ['-xf', output.maven, '-C', directory])
  const files = filesIn(directory)
  const sign = ['--batch', '--pinentry-mode=loopback', '--passphrase-fd=0', '--armor', '--output=-']
  const signatures = files
    .filter(({ path }) => /\.(jar|pom)$/.test(path))
    .map(({ path }) => ({
      path: `${path}.asc`,
      bytes: execFileSync('gpg', [...sign, '--detach-sign', join(directory, path)], {
        input: `${process.env.SIGNING_PASSPHRASE ?? ''}\n`,
      }),
    }))
  return createZip([...files, ...signatures])
}
