/** npm and PyPI. Their clients log in by themselves, as the workflow that the registry trusts. */
import { readFileSync } from 'node:fs'
import { basename } from 'node:path'
import {
  createConflict,
  digest,
  findNewerVersion,
  type Release,
  request,
  type Step,
} from './release.ts'

export function createNpmStep(release: Release): Step {
  const { names, version, files, registries } = release
  return {
    name: 'npm package',
    async read() {
      // npm's own commands add write=true to bypass the registry's cache.
      const url = `${registries.npm}${names.npm.replace('/', '%2f')}?write=true`
      const { ok, text } = await request(release, url, { expected: [404] })
      if (!ok) {
        throw new Error(
          `npm can't trust the workflow until you create ${names.npm}. See docs/internals/releasing.md.`,
        )
      }
      const { versions = {}, time = {} } = JSON.parse(text)
      const integrity = `sha512-${digest('sha512', readFileSync(files.tarball), 'base64')}`
      if (versions[version]?.dist.integrity === integrity) return 'done'
      if (version in versions) throw createConflict(`${names.npm}@${version}`)
      if (version in time) throw new Error(`${version} was unpublished. Release a new version.`)
      const newer = findNewerVersion(Object.keys(versions), version)
      if (newer) throw new Error(`${newer} is already published. Release a higher version.`)
      return 'missing'
    },
    write() {
      // A scope's own registry would override --registry.
      const scope = /^@[^/]+/.exec(names.npm)?.[0]
      const options = ['registry', ...(scope ? [`${scope}:registry`] : [])]
      const target = options.map((option) => `--${option}=${registries.npm}`)
      release.run('npm', [
        'publish',
        files.tarball,
        '--access=public',
        '--loglevel=warn',
        ...target,
      ])
    },
  }
}

export function createPypiStep(release: Release): Step {
  const { names, files, registries } = release
  return {
    name: 'PyPI wheel',
    async read() {
      const options = { headers: { accept: 'text/html' }, expected: [404] }
      const { text } = await request(release, `${registries.pypiIndex}${names.pypi}/`, options)
      const name = basename(files.wheel)
      // PEP 503 puts a file's hash in the fragment of its link.
      const link = `${name}#sha256=${digest('sha256', readFileSync(files.wheel))}`
      if (text.includes(link)) return 'done'
      if (text.includes(name)) throw createConflict(name)
      return 'missing'
    },
    write: () =>
      release.run('uv', ['publish', '--publish-url', registries.pypiUpload, files.wheel]),
  }
}
