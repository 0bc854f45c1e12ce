/** Finds the nodes that a path names. Each part of the path may be a glob. */

import { orNull } from '../../../base/or-null.ts'
import type { Node } from './nodes.ts'

export type Found = { readonly path: readonly string[]; readonly node: Node }

export function findNodes(root: Node, directory: readonly string[], path: string): Found[] {
  const parts: string[] = path.startsWith('/') ? [] : [...directory]
  for (const part of path.split('/')) {
    if (part === '..') parts.pop()
    else if (part !== '' && part !== '.') parts.push(part)
  }
  let found: Found[] = [{ path: [], node: root }]
  for (const part of parts) {
    const glob = globPattern(part)
    found = found.flatMap(({ path, node }) => {
      if (typeof node === 'string') return []
      const names = node.has(part) ? [part] : namesIn(node).filter((name) => glob?.test(name))
      return names.map((name) => ({ path: [...path, name], node: node.get(name)!() }))
    })
  }
  return found
}

export const namesIn = (folder: Exclude<Node, string>): string[] => [...folder.keys()].sort()

/** Understands `*`, `?`, `[a-c]`, `[!a]` and `{a,b}`. Null for a text that is no valid glob. */
function globPattern(glob: string): RegExp | null {
  return orNull(() => new RegExp(`^${sourceOf(glob)}$`, 's'))
}

function sourceOf(glob: string): string {
  return glob.replace(/\\.|\[[^\]]+\]|\{[^{}]*\}|\*+|[^\w\s]/g, (token) => {
    if (token.startsWith('*')) return '.*'
    if (token === '?') return '.'
    if (/^\[./.test(token)) return token.replace(/^\[!/, '[^')
    if (/^\{./.test(token)) return `(?:${token.slice(1, -1).split(',').map(sourceOf).join('|')})`
    return token.at(-1)!.replace(/\W/, '\\$&')
  })
}
