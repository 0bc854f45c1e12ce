/** Maven Central and GitHub for the rehearsal and the tests. Both remember what they have. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Deployment } from './publishing/central.ts'
import type { GitHubRelease } from './publishing/github.ts'
import { digest } from './publishing/release.ts'

export const secrets = {
  CENTRAL_USERNAME: 'user',
  CENTRAL_PASSWORD: 'secret',
  GH_TOKEN: 'throwaway',
}

export const reply = (status: number) => new Response(null, { status })

/** Unpacks and validates a bundle. */
type Receive = (zip: Buffer) => Promise<{ directory: string; errors: string[] }>

export class FakeCentral {
  readonly deployments = new Map<string, Deployment & { directory: string; errors: string[] }>()
  uploads = 0
  /** The directory with the published files. */
  repository: string | null = null
  readonly #receive: Receive

  constructor(receive: Receive) {
    this.#receive = receive
  }

  async handle(request: Request): Promise<Response> {
    const { pathname, searchParams } = new URL(request.url)
    if (pathname.startsWith('/maven2/')) {
      const file = this.repository && join(this.repository, pathname.slice('/maven2/'.length))
      return file && existsSync(file) ? new Response(readFileSync(file)) : reply(404)
    }
    const token = btoa(`${secrets.CENTRAL_USERNAME}:${secrets.CENTRAL_PASSWORD}`)
    if (request.headers.get('authorization') !== `Bearer ${token}`) return reply(401)
    const [action, id = searchParams.get('id') ?? ''] = pathname.split('/').slice(4)
    const route = `${request.method} ${action}`
    if (route === 'GET deployments')
      return Response.json({ deployments: [...this.deployments.values()] })
    if (route === 'POST upload') return this.#upload(searchParams.get('name')!, request)
    const deployment = this.deployments.get(id)
    if (deployment === undefined) return reply(404)
    const state = deployment.deploymentState
    if (route === 'POST status') return Response.json(deployment)
    if (route === 'POST deployment' && state === 'VALIDATED') {
      deployment.deploymentState = 'PUBLISHING'
    } else if (route === 'DELETE deployment' && (state === 'VALIDATED' || state === 'FAILED')) {
      this.deployments.delete(id)
    } else return reply(400)
    return reply(204)
  }

  /** Finishes the work that Central does in the background. */
  advance(): void {
    for (const deployment of this.deployments.values()) {
      if (deployment.deploymentState === 'VALIDATING') {
        if (this.repository !== null) deployment.errors.push('the component already exists')
        deployment.deploymentState = deployment.errors.length > 0 ? 'FAILED' : 'VALIDATED'
      } else if (deployment.deploymentState === 'PUBLISHING') {
        deployment.deploymentState = 'PUBLISHED'
        this.repository = deployment.directory
      }
    }
  }

  async #upload(deploymentName: string, request: Request): Promise<Response> {
    const bundle = (await request.formData()).get('bundle') as Blob
    const received = await this.#receive(Buffer.from(await bundle.arrayBuffer()))
    const deploymentId = `${++this.uploads}`
    this.deployments.set(deploymentId, {
      ...received,
      deploymentId,
      deploymentName,
      deploymentState: 'VALIDATING',
    })
    return new Response(deploymentId, { status: 201 })
  }
}

/** Like GitHub, it accepts several drafts for one tag, but only one asset for each name. */
export class FakeGitHub {
  readonly releases: GitHubRelease[] = []
  #lastId = 0

  async handle(request: Request): Promise<Response> {
    if (request.headers.get('authorization') !== `Bearer ${secrets.GH_TOKEN}`) return reply(401)
    const { pathname, searchParams } = new URL(request.url)
    const path = pathname.split('/').slice(4).join('/')
    const id = Number(/\d+/.exec(path)?.[0] ?? ++this.#lastId)
    const release = this.releases.find((found) => found.id === id)!
    const body = Buffer.from(await request.arrayBuffer())
    switch (`${request.method} ${path.replace(/\d+/, 'ID')}`) {
      case 'GET releases':
        return Response.json(this.releases)
      case 'POST releases': {
        const own = { id, assets: [], upload_url: `${request.url}/${id}/assets{?name,label}` }
        this.releases.unshift({ draft: false, ...JSON.parse(`${body}`), ...own })
        return Response.json(this.releases[0], { status: 201 })
      }
      case 'PATCH releases/ID':
        return Response.json(Object.assign(release, JSON.parse(`${body}`)))
      case 'POST releases/ID/assets': {
        const name = searchParams.get('name')!
        if (release.assets.some((asset) => asset.name === name)) return reply(422)
        release.assets.push({
          id: ++this.#lastId,
          name,
          digest: `sha256:${digest('sha256', body)}`,
        })
        return reply(201)
      }
      case 'DELETE releases/assets/ID':
        for (const found of this.releases)
          found.assets = found.assets.filter((asset) => asset.id !== id)
        return reply(204)
      default:
        return reply(404)
    }
  }
}
