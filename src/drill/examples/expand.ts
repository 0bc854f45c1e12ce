/** Expands a few example records into an input with unique IDs and repeated keys. */
import { plural } from '../../base/format.ts'
import { groupBy } from '../../base/group-by.ts'
import { UserError } from '../../base/user-error.ts'
import { formatPath, isWithin, joinPaths, type Pattern } from '../field-path.ts'
import { type Encoder, type InputRecord, recordsMin } from '../input.ts'
import { Example, type Field } from './example.ts'
import { looksLikeId, numberName } from './ids.ts'
import { type Embedded, Relations } from './relations.ts'
import { Variants } from './variants.ts'

const recordCount = 200
const keyCount = 20
const shownPathsMax = 12
/** Each candidate costs a trial of the whole input against the schema. */
const candidatesMax = 32

/** The fields that are new in every copy, and those that go with the key and repeat. */
interface Choice {
  readonly unique: ReadonlySet<Field>
  readonly repeated: ReadonlySet<Field>
}

/** The records aren't encoded yet, but `encode` accepts all of them. */
export function expandExamples(
  records: readonly InputRecord[],
  wanted: readonly Pattern[],
  encode: Encoder,
): { input: InputRecord[]; notes: string[] } {
  const examples = records.map((record) => new Example(record))
  const fields = examples.flatMap((example) => example.fields)
  const relations = new Relations(examples)
  const findFault = (unique: readonly Field[], repeated: readonly Field[] = []) => {
    const choice = { unique: new Set(unique), repeated: new Set(repeated) }
    for (const record of makeCopies(examples, relations, choice)) {
      const encoded = encode(record)
      if (typeof encoded === 'string') return encoded
    }
    return null
  }
  const faultOfExamples = findFault([])
  if (faultOfExamples !== null) throw new UserError(faultOfExamples)

  const keys = examples.flatMap((example) =>
    chooseKeyFields(example, (field) => findFault([], relations.listGroup([field])) === null),
  )
  const withKeys = relations.listGroup(keys)
  const inKeys = keys.flatMap((key) => relations.split(key).ids)
  const fits = (field: Field) => findFault(relations.listGroup([field])) === null
  const ids =
    wanted.length > 0
      ? wanted.flatMap((pattern) => selectWanted(pattern, fields))
      : examples.flatMap((example) => chooseIds(example, { withKeys, inKeys }, fits))
  const unique = relations.listGroup(ids)
  if (unique.length === 0) {
    throw new UserError(
      `the example has no string or number that can be varied; write at least ${recordsMin} records`,
    )
  }
  const repeated = withKeys.filter((field) => !unique.includes(field))
  const fault = findFault(unique, repeated)
  if (fault !== null) {
    throw new UserError(
      `the schema rejects other values of ${listPaths(unique)} (${fault}); choose the fields with --vary, or write at least ${recordsMin} records`,
    )
  }
  const input = makeCopies(examples, relations, {
    unique: new Set(unique),
    repeated: new Set(repeated),
  })
  const renewed = relations.addHolders(unique)
  const following = relations.addHolders(repeated).filter((field) => !renewed.includes(field))
  return { input, notes: describe(examples, input, renewed, following) }
}

/** Each ID that could be varied alone instead, the likeliest first. Equal fields count once. */
export function listSingleIds(records: readonly InputRecord[]): Pattern[] {
  const examples = records.map((record) => new Example(record))
  const relations = new Relations(examples)
  const rank = ({ steps }: Field) =>
    /^id$/i.test(`${steps.at(-1)}`) ? 0 : steps[0] === 'key' ? 1 : 2
  const ids = examples.flatMap(({ fields }) => fields.filter(looksLikeId).slice(0, candidatesMax))
  const groups = groupBy(
    ids.sort((a, b) => rank(a) - rank(b)),
    (field) => listPaths(relations.listGroup([field])),
  )
  return [...new Map([...groups.values()].map(([id]) => [id!.path, id!.steps])).values()]
}

/** The examples stay in their order within each copy, so a sequence of events stays valid. */
function makeCopies(
  examples: readonly Example[],
  relations: Relations,
  { unique, repeated }: Choice,
): InputRecord[] {
  const variants = new Variants(relations.listTexts())
  const keyCopies = Math.ceil(keyCount / examples.length)
  return Array.from({ length: Math.ceil(recordCount / examples.length) }, (_, copy) => {
    const edit = (field: Field): string => {
      const { pieces, ids, own } = relations.split(field)
      const number = unique.has(field) ? copy : repeated.has(field) ? copy % keyCopies : 0
      const needsOwn = !ids.some((id) => unique.has(id))
      const editPiece = (piece: string | Embedded, at: number) =>
        typeof piece !== 'string'
          ? edit(piece.id).padStart(piece.width, '0')
          : variants.get(piece, needsOwn && at === own ? number : 0)
      return pieces.map(editPiece).join('')
    }
    return examples.map((example) => example.copy(edit, copy % keyCopies))
  }).flat()
}

function chooseKeyFields({ fields }: Example, fits: (field: Field) => boolean): Field[] {
  const own = fields.filter(({ steps }) => steps[0] === 'key').slice(0, candidatesMax)
  const field = own.filter(looksLikeId).find(fits) ?? own.find(fits)
  return field === undefined ? [] : [field]
}

function chooseIds(
  { fields, record }: Example,
  { withKeys, inKeys }: Record<'withKeys' | 'inKeys', readonly Field[]>,
  fits: (field: Field) => boolean,
): Field[] {
  const own = fields.filter(({ steps }) => steps[0] !== 'key')
  const select = (candidates: readonly Field[]) => candidates.slice(0, candidatesMax).filter(fits)
  const ids = select(own.filter((field) => looksLikeId(field) && !withKeys.includes(field)))
  // The output may not repeat the headers, so the value needs an ID too.
  if (ids.some(({ steps }) => steps[0] === 'value')) return ids
  const values = own.filter(({ steps }) => steps[0] === 'value')
  const others = values.filter((field) => !withKeys.includes(field))
  const fallbacks = [
    others.filter(({ steps }) => `${steps.at(-1)}s` === record.topic),
    others.filter(({ steps }) => numberName.test(`${steps.at(-1)}`)),
    values.filter((field) => looksLikeId(field) || inKeys.includes(field)),
    others.filter(({ text }) => /\d/.test(text) && !/^-?[\d.]+$/.test(text)),
    others.filter(({ text }) => /^\d+$/.test(text)),
    others,
    values,
  ]
  const fallback = fallbacks.flat().slice(0, candidatesMax).find(fits)
  return fallback === undefined ? ids : [...ids, fallback]
}

function selectWanted(pattern: Pattern, fields: readonly Field[]): Field[] {
  const selected = fields.filter(({ steps }) => isWithin(steps, pattern))
  if (selected.length > 0) return selected
  const choices = fields.length > 0 ? `; choose from ${listPaths(fields)}` : ''
  throw new UserError(
    `--vary ${formatPath(pattern)} matches no string or number in the example, other than a date${choices}`,
  )
}

function listPaths(fields: readonly Field[]): string {
  return joinPaths([...new Set(fields.map(({ path }) => path))], shownPathsMax)
}

function describe(
  examples: readonly Example[],
  input: readonly InputRecord[],
  unique: readonly Field[],
  repeated: readonly Field[],
): string[] {
  const { size } = new Set(input.flatMap(({ key }) => key ?? []))
  const isKey = ({ steps }: Field) => steps[0] === 'key'
  const followers = repeated.filter((field) => !isKey(field))
  const also = followers.length > 0 ? ` (also in ${listPaths(followers)})` : ''
  const keys =
    size === 0 || unique.some(isKey) ? '' : `, and ${plural(size, 'repeating key')}${also}`
  return [
    `Expanded ${plural(examples.length, 'example')} into ${input.length} records with new values in ${listPaths(unique)}${keys}. To choose other fields, use --vary.`,
  ]
}
