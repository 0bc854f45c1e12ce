/** Aliases can refer to other aliases, so a small file can describe more than fits into memory. */
import { type Alias, type Document, isAlias, isCollection, isNode, isPair, isScalar } from 'yaml'

/** What aliases may add to a file: enough for 20,000 topics that share 100 configs. */
const addedMax: Size = { values: 5_000_000, characters: 250_000_000 }

interface Size {
  values: number
  characters: number
}

export interface AliasFault {
  readonly offset: number
  readonly message: string
}

/** Finds the first alias that can't be expanded, without expanding any. */
export function findAliasFault(documents: readonly Document[]): AliasFault | null {
  const added: Size = { values: 0, characters: 0 }
  /** Null while the anchor's own value is being measured. */
  const anchors = new Map<string, Size | null>()
  let fault: AliasFault | null = null

  function measureAlias({ source, range }: Alias): Size {
    const size = anchors.get(source)
    if (size) addSize(added, size)
    const problem = describeProblem(size, added)
    if (problem !== null)
      fault ??= { offset: range?.[0] ?? 0, message: `the alias *${source} ${problem}` }
    return size ?? { values: 0, characters: 0 }
  }

  function measure(node: unknown): Size {
    if (isAlias(node)) return measureAlias(node)
    const anchor = isNode(node) ? node.anchor : undefined
    if (anchor !== undefined) anchors.set(anchor, null)
    const size = {
      values: isPair(node) ? 0 : 1,
      characters: isScalar(node) ? (node.source?.length ?? 0) : 0,
    }
    for (const child of listChildren(node)) addSize(size, measure(child))
    // An inner anchor of the same name comes later in the text, so it takes precedence.
    if (anchor !== undefined && anchors.get(anchor) === null) anchors.set(anchor, size)
    return size
  }

  for (const { contents } of documents) {
    anchors.clear()
    measure(contents)
  }
  return fault
}

function listChildren(node: unknown): readonly unknown[] {
  if (isPair(node)) return [node.key, node.value]
  return isCollection(node) ? node.items : []
}

function addSize(sum: Size, { values, characters }: Size): void {
  sum.values += values
  sum.characters += characters
}

function describeProblem(size: Size | null | undefined, added: Size): string | null {
  if (size === undefined) return 'has no anchor before it'
  if (size === null) return 'is inside its own anchor'
  const unit = (['values', 'characters'] as const).find((name) => added[name] > addedMax[name])
  return unit === undefined
    ? null
    : `exceeds the ${addedMax[unit] / 1e6} million ${unit} that aliases may add; split the file`
}
