/** Lists the differences of a pair of nodes together with those of inner pairs. */
import type { Finding, Step } from './findings.ts'
import type { Pair, Pairs } from './pairs.ts'

export interface PlacedFinding extends Finding {
  /** For people: `address.city`. */
  readonly field: string
}

const findingsMax = 1000
const visitsMax = 10_000
const depthMax = 500

export function listFindings(root: Pair, pairs: Pairs): PlacedFinding[] {
  return new Listing(pairs).all(root) ?? listShortest(root, pairs)
}

/** In Confluent's order, with each way that leads to a difference. */
class Listing {
  readonly #pairs: Pairs
  readonly #found: PlacedFinding[] = []
  /** Recursive schemas lead back to a pair around. It lists its own differences. */
  readonly #around = new Set<Pair>()
  #visits = 0

  constructor(pairs: Pairs) {
    this.#pairs = pairs
  }

  /** Undefined if there are too many ways. */
  all(root: Pair): PlacedFinding[] | undefined {
    return this.#add(root, { path: '' }) ? this.#found : undefined
  }

  #add(pair: Pair, place: Step): boolean {
    if (this.#around.has(pair)) return true
    if (++this.#visits > visitsMax || this.#around.size >= depthMax) return false
    this.#around.add(pair)
    for (const each of pair.findings!.list) {
      if ('kind' in each) this.#found.push(placed(each, place))
      else {
        const inner = this.#pairs.of(each.writer, each.reader)
        if (!this.#add(inner, joined(place, each.step))) return false
      }
    }
    this.#around.delete(pair)
    return this.#found.length <= findingsMax
  }
}

/** What harms, once for each pair, and on the shortest way to it. */
function listShortest(root: Pair, pairs: Pairs): PlacedFinding[] {
  const places = new Map<Pair, Step>([[root, { path: '' }]])
  const found: PlacedFinding[] = []
  for (const [pair, place] of places) {
    for (const each of pair.findings!.list) {
      if (!('kind' in each)) {
        const inner = pairs.of(each.writer, each.reader)
        if (!places.has(inner)) places.set(inner, joined(place, each.step))
      } else if (each.fault !== undefined && found.length < findingsMax) {
        found.push(placed(each, place))
      }
    }
  }
  return found
}

const placed = (finding: Finding, place: Step): PlacedFinding => {
  const { path, field = '' } = joined(place, finding)
  return { ...finding, path, field }
}

function joined(outer: Step, inner: Step): Step {
  const path = outer.path + (outer.path === '' || inner.path === '' ? '' : '/') + inner.path
  const [before = '', after = ''] = [outer.field, inner.field]
  const dot = before === '' || after === '' || after.startsWith('[') ? '' : '.'
  return { path, field: before + dot + after }
}
