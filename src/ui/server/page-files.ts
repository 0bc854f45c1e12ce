import { dirname, extname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { systemDisk } from '../../host/disk.ts'
import type { PageFile } from './web-server.ts'

const types: { readonly [ending: string]: string } = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.txt': 'text/plain; charset=utf-8',
}

/** The files of the page by their paths. `npm run build` writes them beside the commands. */
export function readPageFiles(): Map<string, PageFile> {
  const here = dirname(fileURLToPath(import.meta.url))
  const isBundled = systemDisk.stat(join(here, 'page.html')) !== null
  const folder = isBundled ? here : join(here, '..', '..', '..', 'dist')
  const names = systemDisk.names(folder).filter((name) => /^page[-.]/.test(name))
  return new Map(
    names.map((name) => [
      name === 'page.html' ? '/' : `/${name}`,
      { type: types[extname(name)]!, bytes: systemDisk.readFile(join(folder, name)) },
    ]),
  )
}
