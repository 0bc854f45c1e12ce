/** The GitHub release is a draft until it has every file: https://docs.github.com/rest/releases */
import { readFileSync } from 'node:fs'
import { basename } from 'node:path'
import { createConflict, digest, type Release, readSecret, request, type Step } from './release.ts'

export interface GitHubRelease {
  readonly id: number
  readonly tag_name: string
  readonly upload_url: string
  draft: boolean
  assets: { id: number; name: string; digest: string | null }[]
}

export function createGitHubSteps(release: Release): { stage: Step; publish: Step } {
  const tag = `v${release.version}`
  const url = `${release.registries.github}/repos${new URL(release.names.repository).pathname}/releases`
  const files = release.files.all.map((path) => ({
    path,
    name: basename(path),
    digest: `sha256:${digest('sha256', readFileSync(path))}`,
  }))

  /** Only the list includes drafts. */
  async function find(): Promise<GitHubRelease | undefined> {
    const newest: GitHubRelease[] = await call(release, 'GET', `${url}?per_page=100`)
    return newest.find((found) => found.tag_name === tag)
  }

  /** A failed upload can leave an asset without a digest, and a draft may be of another build. */
  function listUploads({ draft, assets }: GitHubRelease) {
    return files.flatMap((file) => {
      const stale = assets.find((asset) => asset.name === file.name)
      if (stale?.digest === file.digest) return []
      if (stale?.digest && !draft) throw createConflict(file.name)
      return { ...file, stale }
    })
  }

  return {
    stage: {
      name: 'GitHub files',
      async read() {
        const found = await find()
        return found && listUploads(found).length === 0 ? 'done' : 'missing'
      },
      async write() {
        const draft = JSON.stringify({ tag_name: tag, name: tag, body: release.notes, draft: true })
        const found: GitHubRelease = (await find()) ?? (await call(release, 'POST', url, draft))
        for (const { name, path, stale } of listUploads(found)) {
          if (stale) await call(release, 'DELETE', `${url}/assets/${stale.id}`)
          const target = found.upload_url.replace(/\{.*/, `?name=${name}`)
          await call(release, 'POST', target, readFileSync(path))
        }
      },
    },
    publish: {
      name: 'GitHub release',
      read: async () => ((await find())?.draft === false ? 'done' : 'missing'),
      async write() {
        // With "legacy", resuming an old release doesn't make it the latest.
        const change = JSON.stringify({ tag_name: tag, draft: false, make_latest: 'legacy' })
        await call(release, 'PATCH', `${url}/${(await find())!.id}`, change)
      },
    },
  }
}

async function call(
  release: Release,
  method: string,
  url: string,
  body: string | Buffer | null = null,
) {
  const headers = {
    accept: 'application/vnd.github+json',
    authorization: `Bearer ${readSecret(release, 'GH_TOKEN')}`,
    'content-type': Buffer.isBuffer(body) ? 'application/octet-stream' : 'application/json',
  }
  return JSON.parse((await request(release, url, { method, headers, body })).text || 'null')
}
