/** Buildah pushes the image. The rest uses https://distribution.github.io/distribution/spec/api/ */
import { join } from 'node:path'
import {
  createConflict,
  findNewerVersion,
  type Release,
  type RequestOptions,
  readSecret,
  request,
  type Step,
} from './release.ts'

const listType = 'application/vnd.docker.distribution.manifest.list.v2+json'
/** A registry answers 404 for a manifest of a type that the client doesn't accept. */
const accept = [
  listType,
  'application/vnd.docker.distribution.manifest.v2+json',
  'application/vnd.oci.image.index.v1+json',
  'application/vnd.oci.image.manifest.v1+json',
].join(', ')

const isLoopback = (image: string) => image.startsWith('127.0.0.1:')

export function createImageSteps(release: Release): { push: Step; moveLatest: Step } {
  const { version, files, registries } = release
  const get = (path: string, ...expected: number[]) =>
    call(release, path, { headers: { accept }, expected })
  return {
    push: {
      name: `image tag ${version}`,
      // Pushing may compress the layers again, but a configuration's digest covers their contents.
      async read() {
        const list = await get(`manifests/${version}`, 404)
        if (!list.ok) return 'missing'
        const found: string[] = []
        for (const { digest } of JSON.parse(list.text).manifests ?? []) {
          found.push(JSON.parse((await get(`manifests/${digest}`)).text).config.digest)
        }
        const built = files.images.map((file) => {
          const [{ Config }] = JSON.parse(release.run('tar', ['-xOf', file, 'manifest.json']))
          return `sha256:${Config.slice(0, 64)}`
        })
        if (found.sort().join() === built.sort().join()) return 'done'
        throw createConflict(`${registries.image}:${version}`)
      },
      write: () => pushImages(release),
    },
    moveLatest: {
      name: 'image tag latest',
      async read() {
        const own = await get(`manifests/${version}`, 404)
        const latest = await get('manifests/latest', 404)
        if (!own.ok || !latest.ok) return 'missing'
        if (own.text === latest.text) return 'done'
        // Resuming an old release must not move the tag back.
        const { tags } = JSON.parse((await get('tags/list?n=1000')).text)
        return findNewerVersion(tags, version) ? 'done' : 'missing'
      },
      async write() {
        const { text: body } = await get(`manifests/${version}`)
        const headers = { 'content-type': listType }
        await call(release, 'manifests/latest', { method: 'PUT', headers, body })
      },
    },
  }
}

function pushImages({ version, files, registries: { image }, run }: Release): void {
  const store = ['--root', join(files.scratch, 'store'), '--runroot', join(files.scratch, 'run')]
  const manifest = (...args: string[]) =>
    run('buildah', [...store, '--storage-driver=vfs', 'manifest', ...args])
  const list = 'localhost/release'
  manifest('create', list)
  for (const file of files.images) manifest('add', list, `docker-archive:${file}`)
  const options = ['--all', '--quiet', '--format=v2s2', `--tls-verify=${!isLoopback(image)}`]
  manifest('push', ...options, list, `docker://${image}:${version}`)
}

async function call(release: Release, path: string, options: RequestOptions) {
  const image = release.registries.image.replace(/^docker\.io\//, 'registry-1.$&')
  const { origin, pathname } = new URL(`${isLoopback(image) ? 'http' : 'https'}://${image}`)
  const headers = { ...options.headers, ...(await logIn(release, origin, pathname.slice(1))) }
  return request(release, `${origin}/v2${pathname}/${path}`, { ...options, headers })
}

/** Tokens can expire in a minute: https://distribution.github.io/distribution/spec/auth/token/ */
async function logIn(
  release: Release,
  origin: string,
  repository: string,
): Promise<Record<string, string>> {
  const probe = await request(release, `${origin}/v2/`, { expected: [401] })
  if (probe.ok) return {}
  const secrets = ['IMAGE_USERNAME', 'IMAGE_PASSWORD'].map((name) => readSecret(release, name))
  const headers = { authorization: `Basic ${btoa(secrets.join(':'))}` }
  const challenge = probe.headers.get('www-authenticate') ?? ''
  if (!/^bearer /i.test(challenge)) return headers
  const readField = (name: string) => new RegExp(`${name}="([^"]*)"`).exec(challenge)?.[1] ?? ''
  const url = new URL(readField('realm'))
  url.searchParams.set('service', readField('service'))
  url.searchParams.set('scope', `repository:${repository}:pull,push`)
  const granted = JSON.parse((await request(release, url.href, { headers })).text)
  return { authorization: `Bearer ${granted.token ?? granted.access_token}` }
}
