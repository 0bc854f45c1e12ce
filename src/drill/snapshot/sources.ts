/** Finds the input record behind each output record. It explains changes, but never hides one. */
import { groupBy } from '../../base/group-by.ts'
import { murmur2 } from '../../base/murmur2.ts'
import { formatPath, generalize } from '../field-path.ts'
import { isSmallNumber, listPaths } from '../judge/fields.ts'
import { type Content, partitionName, type Sent } from '../judge/recording.ts'
import { type InputIndex, indexInput, traceOutput } from '../judge/trace.ts'
import { formatContent, formatJson, type Node, walk } from '../record-tree.ts'

export interface Input extends Sent {
  readonly tree: Node
  /** Its file and line. */
  readonly origin: string
}

/** The texts of a record's leaves, by their paths without indexes. */
type Leaves = ReadonlyMap<string, ReadonlySet<string>>

/** The share of an output field's values that must occur in an input field. */
const coverageMin = 0.9
/** Only so many of a record's rarest values are looked up. */
const lookUpsMax = 3

export class Tracer {
  readonly #inputs: readonly Input[]
  readonly index: InputIndex
  /** By text, then by path. */
  #holders: Map<string, Map<string, Set<Input>>> | null = null

  /** The inputs are in the order of their files. */
  constructor(inputs: readonly Input[]) {
    this.#inputs = inputs
    this.index = indexInput(inputs)
  }

  /** By an ID that only one input has. The result doesn't depend on the order of the output. */
  traceIds(records: readonly Node[]): { sources: (Input | null)[]; idPath: string | null } {
    const shuffled = records
      .map((record, at) => ({
        at,
        hash: murmur2(Buffer.from(formatJson(record))),
        ...toContent(record),
      }))
      .sort((a, b) => a.hash - b.hash)
    const trace = traceOutput(this.#inputs, this.index, shuffled, listPaths(shuffled), [])
    const sources = records.map((): Input | null => null)
    if (trace.idPath !== null)
      for (const [i, { at }] of shuffled.entries()) sources[at] = trace.sources[i] as Input | null
    return { sources, idPath: trace.idPath }
  }

  /**
   * Where IDs repeat or are absent, the fields that the service copies narrow the inputs down, and
   * `isOrdered` pairs the rest by position.
   */
  trace(records: readonly Node[], { isOrdered }: { isOrdered: boolean }): (Input | null)[] {
    const { sources } = this.traceIds(records)
    if (!sources.includes(null)) return sources
    const leaves = records.map(listLeaves)
    const copies = this.#findCopies(leaves)
    const known = new Map<string, Input[]>()
    const untraced = [...records.keys()].filter((at) => sources[at] === null)
    const groups = groupBy(untraced, (at) => {
      const values = copies.flatMap(([to, from]) =>
        [...(leaves[at]!.get(to) ?? [])].map((text) => [text, from] as const),
      )
      const name = JSON.stringify(values)
      if (!known.has(name)) known.set(name, this.#findHolders(values))
      return known.get(name)!
    })
    const merged = groupBy(groups, ([inputs]) => inputs.map(({ index }) => index).join())
    const taken = new Set(sources)
    for (const group of merged.values()) {
      const holders = group[0]![0]
      const inputs = holders.length > 1 ? holders.filter((input) => !taken.has(input)) : holders
      const outputs = group.flatMap(([, positions]) => positions).sort((a, b) => a - b)
      const choose = assign(
        inputs,
        outputs.map((at) => records[at]!),
        isOrdered,
      )
      for (const [i, at] of outputs.entries()) sources[at] = choose(i) ?? null
    }
    return sources
  }

  #indexLeaves(): Map<string, Map<string, Set<Input>>> {
    const holders = new Map<string, Map<string, Set<Input>>>()
    for (const input of this.#inputs) {
      for (const [path, texts] of listLeaves(input.tree)) {
        for (const text of texts) {
          const paths = holders.get(text) ?? new Map<string, Set<Input>>()
          holders.set(text, paths.set(path, (paths.get(path) ?? new Set()).add(input)))
        }
      }
    }
    return holders
  }

  /** Pairs of an output path and the input path that it repeats. */
  #findCopies(records: readonly Leaves[]): (readonly [to: string, from: string])[] {
    this.#holders ??= this.#indexLeaves()
    const holders = this.#holders
    const leaves = records.flatMap((record) => [...record])
    return [...groupBy(leaves, ([path]) => path)].flatMap(([to, column]) => {
      const texts = column.flatMap(([, own]) => [...own])
      const found = texts.flatMap((text) => [...(holders.get(text)?.keys() ?? [])])
      // Small numbers agree by coincidence, unless the fields have the same name.
      const isTelling = !texts.every(isSmallNumber)
      return [...groupBy(found, (from) => from)]
        .filter(([, { length }]) => length >= texts.length * coverageMin)
        .filter(([from]) => isTelling || from.split('.').at(-1) === to.split('.').at(-1))
        .map(([from]) => [to, from] as const)
    })
  }

  /** The inputs that have the most of these values, in their order. */
  #findHolders(values: readonly (readonly [text: string, path: string])[]): Input[] {
    const sets = values
      .flatMap(([text, path]) => this.#holders!.get(text)?.get(path) ?? [])
      .sort((a, b) => a.size - b.size)
    const near = sets.slice(0, lookUpsMax).filter(({ size }) => size <= 10 * sets[0]!.size)
    const candidates = new Set(near.flatMap((set) => [...set]))
    const byVotes = groupBy(candidates, (input) => sets.filter((set) => set.has(input)).length)
    return (byVotes.get(Math.max(...byVotes.keys())) ?? []).sort((a, b) => a.index - b.index)
  }
}

/** Distributes outputs that may come from any of the inputs. */
function assign(
  inputs: readonly Input[],
  outputs: readonly Node[],
  isOrdered: boolean,
): (position: number) => Input | undefined {
  const areEqual = (trees: readonly Node[]) => new Set(trees.map(formatJson)).size === 1
  if (inputs.length <= 1) return () => inputs[0]
  const areDuplicates = areEqual(inputs.map(({ tree }) => tree))
  const share = outputs.length / inputs.length
  const hasOrder = (isOrdered && new Set(inputs.map(partitionName)).size === 1) || areEqual(outputs)
  if (hasOrder && (share === 1 || (areDuplicates && Number.isInteger(share))))
    return (position) => inputs[Math.floor(position / share)]
  // A service that drops duplicates keeps the first.
  return () => (areDuplicates ? inputs[0] : undefined)
}

function listLeaves(record: Node): Leaves {
  const leaves = new Map<string, Set<string>>()
  walk(record, ({ children, type, text }, steps) => {
    if (children !== undefined || type === 'null' || text === '') return
    const path = formatPath(type === 'text' ? steps : generalize(steps))
    leaves.set(path, (leaves.get(path) ?? new Set()).add(text))
  })
  return leaves
}

export function toContent({ children }: Node): Content {
  const read = (node: Node | undefined) =>
    node === undefined || node.type === 'null' ? null : formatContent(node)
  return { key: read(children!.get('key')), value: read(children!.get('value')) }
}
