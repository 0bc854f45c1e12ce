import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { projectRoot } from '../support/project.ts'
import { buildFiles, Registries } from './registries.ts'

const privateWrites = ['POST upload', 'POST releases', 'POST bird.tgz', 'POST bird.whl']
const publicWrites = ['npm', 'uv', 'buildah', 'POST deployment', 'PATCH releases', 'PUT latest']
const allWrites = [...privateWrites, ...publicWrites]

async function interruptAfter(write: string): Promise<Registries> {
  const registries = new Registries()
  registries.interruptAfter = write
  await expect(registries.publish()).rejects.toThrow('interrupted')
  return registries
}

test.each(allWrites)(
  'a release that is interrupted after %s resumes, and repeats no write',
  async (write) => {
    const registries = await interruptAfter(write)
    await registries.publish()
    expect(registries.writes).toEqual(allWrites)
    expect(registries.central.repository).toBe(registries.files.maven)
    expect(registries.github.releases).toMatchObject([{ draft: false, body: 'Notes' }])
    expect(registries.manifests.get('latest')).toBe(registries.manifests.get('1.9.0'))
  },
)

test('a finished release writes nothing, even once Central has forgotten its deployment', async () => {
  const registries = new Registries()
  await registries.publish()
  registries.central.deployments.clear()
  await registries.publish()
  expect(registries.writes).toEqual(allWrites)
})

test.each<[string, Partial<Registries>]>([
  ['until you create @owner/bird', { npm: null }],
  ['1.10.0 is already published', { npm: { versions: { '1.10.0': {} } } }],
  ['1.9.0 was unpublished', { npm: { versions: {}, time: { '1.9.0': '2026-01-01' } } }],
  ['bird.whl is already published', { pypi: '<a href="/bird.whl#sha256=00">' }],
  ['git push origin c0:refs/tags/go/v1.9.0', { tags: { 'v1.9.0': 'c0' } }],
  ['v1.9.0 points to another commit', { tags: { 'v1.9.0': 'c1', 'go/v1.9.0': 'c0' } }],
])('a release stops before its first write, and says "%s"', async (message, state) => {
  const registries = Object.assign(new Registries(), state)
  await expect(registries.publish()).rejects.toThrow(message)
  expect(registries.writes).toEqual([])
})

test.each(['npm', 'pypi', 'central', 'github', 'image'])(
  'a release writes nothing while %s is unreadable',
  async (name) => {
    const registries = new Registries()
    registries.brokenHost = `${name}.test`
    await expect(registries.publish()).rejects.toThrow('answered 503')
    expect(registries.writes).toEqual([])
  },
)

test.each(['CENTRAL_PASSWORD', 'GH_TOKEN', 'IMAGE_PASSWORD'] as const)(
  'a release writes nothing with a wrong %s',
  async (name) => {
    const registries = new Registries()
    registries.env[name] = 'wrong'
    await expect(registries.publish()).rejects.toThrow('answered 401')
    expect(registries.writes).toEqual([])
  },
)

test.each([
  ['npm', 'npm package: @owner/bird@1.9.0'],
  ['buildah', 'image.test/owner/bird:1.9.0'],
  ['POST deployment', 'Maven Central jars: 1.9.0'],
  ['PATCH releases', 'Maven Central jars: bird.jar'],
  ['PATCH releases', 'GitHub files: bird.tgz'],
])('after %s, another build conflicts with "%s"', async (write, subject) => {
  const registries = await interruptAfter(write)
  registries.files = buildFiles('second build')
  await expect(registries.publish()).rejects.toThrow(`${subject} is already published with other`)
  expect(registries.writes.at(-1)).toBe(write)
})

test('another build replaces what is still private', async () => {
  const registries = await interruptAfter('POST bird.whl')
  registries.files = buildFiles('second build')
  await registries.publish()
  expect(registries.central.repository).toBe(registries.files.maven)
  expect(registries.central.deployments.size).toBe(1)
  expect(registries.writes.filter((write) => write === 'DELETE assets')).toHaveLength(2)
})

test('a release replaces the asset that a failed upload left on GitHub', async () => {
  const registries = await interruptAfter('POST bird.whl')
  registries.github.releases[0]!.assets[1]!.digest = null
  await registries.publish()
  expect(registries.writes).toEqual([
    ...privateWrites,
    'DELETE assets',
    'POST bird.whl',
    ...publicWrites,
  ])
})

test('rejected jars stop the release, and the next run drops their deployment', async () => {
  const registries = new Registries()
  registries.centralErrors.push('unknown public key')
  await expect(registries.publish()).rejects.toThrow('unknown public key')
  await registries.publish()
  expect(registries.writes).toEqual(['POST upload', 'DELETE deployment', ...allWrites])
})

test.each(publicWrites)('a release stops if %s succeeds without an effect', async (write) => {
  const registries = new Registries()
  registries.lostWrite = write
  await expect(registries.publish()).rejects.toThrow('not confirmed')
  expect(registries.writes).toEqual(allWrites.slice(0, allWrites.indexOf(write)))
})

test('an old release that resumes leaves latest at the newer image', async () => {
  const registries = await interruptAfter('uv')
  registries.manifests.set('1.10.0', 'newer').set('latest', 'newer')
  await registries.publish()
  expect(registries.manifests.get('latest')).toBe('newer')
})

test('a release without Maven needs no Central, and a later run adds the jars', async () => {
  const registries = new Registries()
  registries.brokenHost = 'central.test'
  await registries.publish(false)
  registries.brokenHost = ''
  await registries.publish()
  expect(registries.writes.slice(-3)).toEqual(['PUT latest', 'POST upload', 'POST deployment'])
})

test('the workflow publishes after the tests, and without an npm token', () => {
  const read = (path: string) => readFileSync(join(projectRoot, path), 'utf8')
  const workflow = read('.github/workflows/release.yml')
  const { jobs } = parse(workflow)
  expect(jobs.publish.needs).toEqual(expect.arrayContaining(['test', 'compare', 'audit']))
  expect(workflow).not.toMatch(/NPM_TOKEN|NODE_AUTH_TOKEN/)
  for (const check of ['test:ci', 'java/check.sh', 'go/check.sh', 'python/try.sh']) {
    expect(read(jobs.test.uses)).toContain(check)
  }
  for (const check of ['JACKDAW_FETCH', '--broker apache', 'run kafka-tests', 'run compare']) {
    expect(read(jobs.compare.uses)).toContain(check)
  }
})
