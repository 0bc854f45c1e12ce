/** A small release, and all its registries and their clients in memory. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { onTestFinished } from 'vitest'
import { deriveNames } from '../../scripts/release/names.ts'
import { applyRelease } from '../../scripts/release/publishing/apply.ts'
import { digest, type Release } from '../../scripts/release/publishing/release.ts'
import { FakeCentral, FakeGitHub, reply, secrets } from '../../scripts/release/stand-ins.ts'

const names = deriveNames({
  repository: 'https://git.test/owner/bird',
  npm: '@owner/bird',
  pypi: 'bird',
  image: 'image.test/owner/bird',
})
const registries = {
  npm: 'https://npm.test/',
  pypiUpload: 'https://pypi.test/',
  pypiIndex: 'https://pypi.test/simple/',
  central: 'https://central.test',
  mavenRepository: 'https://central.test/maven2',
  github: 'https://github.test',
  image: names.image,
  git: 'origin',
}

/** Files that have this text as their contents. */
export function buildFiles(text: string): Release['files'] {
  const scratch = mkdtempSync(join(tmpdir(), 'publishing-'))
  onTestFinished(() => rmSync(scratch, { recursive: true }))
  const write = (name: string, content = text) => {
    const path = join(scratch, name)
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, content)
    return path
  }
  write('maven/bird.jar')
  for (const kind of ['md5', 'sha1']) write(`maven/bird.jar.${kind}`, digest(kind, text))
  const [tarball, wheel, images] = [write('bird.tgz'), write('bird.whl'), [write('image.tar')]]
  return { all: [tarball, wheel], tarball, wheel, images, maven: join(scratch, 'maven'), scratch }
}

export class Registries {
  files = buildFiles('first build')
  env = { ...secrets, IMAGE_USERNAME: 'user', IMAGE_PASSWORD: 'secret' }
  tags: Record<string, string> = { 'v1.9.0': 'annotated', 'v1.9.0^{}': 'c0', 'go/v1.9.0': 'c0' }
  npm: { versions: Record<string, object>; time?: object } | null = { versions: { '0.0.0': {} } }
  pypi: string | null = null
  readonly manifests = new Map([
    ['latest', 'older'],
    ['1.8.0', 'older'],
  ])
  readonly github = new FakeGitHub()
  readonly centralErrors: string[] = []
  readonly central = new FakeCentral(async () => ({
    directory: this.files.maven,
    errors: this.centralErrors.splice(0),
  }))

  readonly writes: string[] = []
  /** A write that takes effect, but whose response never arrives. */
  interruptAfter = ''
  /** A write that reports success without taking effect. */
  lostWrite = ''
  brokenHost = ''

  publish(withMaven = true): Promise<void> {
    return applyRelease({
      version: '1.9.0',
      commit: 'c0',
      notes: 'Notes',
      names,
      registries,
      withMaven,
      files: this.files,
      env: this.env,
      run: (command, args) => this.#run(command, args),
      fetch: (url, init) => this.#fetch(new Request(url, init)),
      sleep: async () => this.central.advance(),
      log: () => {},
    })
  }

  #record(write: string): void {
    this.writes.push(write)
    if (write !== this.interruptAfter) return
    this.interruptAfter = ''
    throw new Error('interrupted')
  }

  #run(command: string, args: string[]): string {
    const { tarball, wheel, images } = this.files
    const config = digest('sha256', readFileSync(images[0]!))
    if (command === 'tar') return JSON.stringify([{ Config: `${config}.json` }])
    if (command === 'git') {
      return Object.entries(this.tags)
        .map(([tag, id]) => `${id}\trefs/tags/${tag}\n`)
        .join('')
    }
    if (command === this.lostWrite) return ''
    if (command === 'npm') {
      const integrity = `sha512-${digest('sha512', readFileSync(tarball), 'base64')}`
      this.npm!.versions['1.9.0'] = { dist: { integrity } }
    } else if (command === 'uv') {
      this.pypi = `<a href="/${basename(wheel)}#sha256=${digest('sha256', readFileSync(wheel))}">`
    } else if (args.includes('push')) {
      this.manifests.set('x64', JSON.stringify({ config: { digest: `sha256:${config}` } }))
      this.manifests.set(args.at(-1)!.split(':').at(-1)!, '{"manifests":[{"digest":"x64"}]}')
    } else return ''
    this.#record(command)
    return ''
  }

  async #fetch(request: Request): Promise<Response> {
    const { host, pathname, searchParams } = new URL(request.url)
    if (host === this.brokenHost) return reply(503)
    const resource = pathname.endsWith('/assets')
      ? searchParams.get('name')
      : basename(pathname.replace(/\/\d+$/, ''))
    const write = `${request.method} ${resource}`
    if (write === this.lostWrite) return reply(204)
    const response = await this.#route(host, request)
    if (request.method !== 'GET' && resource !== 'status') this.#record(write)
    return response
  }

  async #route(host: string, request: Request): Promise<Response> {
    if (host === 'central.test') return this.central.handle(request)
    if (host === 'github.test') return this.github.handle(request)
    if (host === 'npm.test') return this.npm ? Response.json(this.npm) : reply(404)
    if (host === 'pypi.test') return this.pypi ? new Response(this.pypi) : reply(404)
    return this.#handleImage(request)
  }

  async #handleImage(request: Request): Promise<Response> {
    const { pathname, searchParams } = new URL(request.url)
    const authorization = request.headers.get('authorization')
    if (pathname === '/token' && authorization === `Basic ${btoa('user:secret')}`) {
      return Response.json({ token: `${searchParams.get('service')}/${searchParams.get('scope')}` })
    }
    if (authorization !== 'Bearer images/repository:owner/bird:pull,push') {
      const challenge = 'Bearer realm="https://image.test/token",service="images"'
      return new Response(null, { status: 401, headers: { 'www-authenticate': challenge } })
    }
    const name = basename(pathname)
    if (name === 'list') return Response.json({ tags: [...this.manifests.keys()] })
    if (request.method === 'PUT') this.manifests.set(name, await request.text())
    return this.manifests.has(name) ? new Response(this.manifests.get(name)) : reply(404)
  }
}
