/** What is wrong with a record, as Confluent's console tools report it and for people. */
import { DataError } from '../../format.ts'
import { locationOf, type Place } from '../model/documents.ts'

export interface Failure {
  /** Where the rule is in the schema. */
  readonly location: Place
  /** Where the value is in the record. */
  readonly place: Step | undefined
  readonly message: string
  /** Missing if this only sums up the causes. */
  readonly keyword?: string
  readonly causes: readonly Failure[]
}

/** A member or element, and what it is in. */
export interface Step {
  readonly key: string
  readonly isElement: boolean
  readonly outer: Step | undefined
}

/** More than a table has columns. Shared references can multiply the causes of a failure. */
const listedFieldsMax = 10_000

/** The record does not fit its schema. */
export class ValidationError extends DataError {
  /** The report of Confluent's console producer, in JSON. */
  readonly report: string
  /** What Confluent's exception says: `#: required key [a] not found`. */
  readonly summary: string
  readonly #failure: Failure

  constructor(failure: Failure) {
    super(messageFor(failure))
    this.report = JSON.stringify(reportOf(failure), null, 2)
    this.summary = `${pointerTo(failure.place)}: ${failure.message}`
    this.#failure = failure
  }

  /** The first of the fields that the message names. */
  override get field(): string | null {
    return pathTo(leavesOf(this.#failure, 1)[0]!.place) || null
  }

  override listFields(): string[] {
    return leavesOf(this.#failure, listedFieldsMax).map(({ place }) => pathTo(place))
  }
}

export function summedUp(location: Place, place: Step | undefined, causes: Failure[]): Failure {
  const count = causes.reduce((sum, cause) => sum + countOf(cause), 0)
  return { location, place, message: `${count} schema violations found`, causes }
}

const countOf = ({ causes }: Failure): number =>
  Math.max(
    1,
    causes.reduce((sum, cause) => sum + countOf(cause), 0),
  )

function reportOf({ location, place, message, keyword, causes }: Failure): object {
  return {
    schemaLocation: locationOf(location),
    pointerToViolation: pointerTo(place),
    causingExceptions: causes.map(reportOf),
    keyword,
    message,
  }
}

const pointerTo = (place: Step | undefined): string =>
  place === undefined
    ? '#'
    : `${pointerTo(place.outer)}/${place.key.replaceAll('~', '~0').replaceAll('/', '~1')}`

const shownMax = 5
const messageMax = 200

const shortened = (message: string): string =>
  message.length > messageMax ? `${message.slice(0, messageMax)}…` : message

function messageFor(failure: Failure): string {
  const leaves = leavesOf(failure, shownMax + 1)
  const shown = leaves
    .slice(0, shownMax)
    .map(({ place, message }) => new DataError(shortened(message), pathTo(place)).message)
  return [...shown, ...(leaves.length > shownMax ? ['…'] : [])].join('; ')
}

function leavesOf(failure: Failure, max: number): Failure[] {
  const causes = explainingCauses(failure)
  if (causes.length === 0) return [failure]
  const leaves: Failure[] = []
  for (const cause of causes) {
    if (leaves.length >= max) break
    leaves.push(...leavesOf(cause, max - leaves.length))
  }
  return leaves
}

/** `anyOf` and `oneOf` have a cause for each schema, which together confuse more than explain. */
function explainingCauses({ keyword, causes }: Failure): readonly Failure[] {
  if (keyword === 'anyOf' || keyword === 'oneOf') return []
  return keyword === 'else' ? causes.slice(-1) : causes
}

/** `items[3].price` */
function pathTo(place: Step | undefined): string {
  if (place === undefined) return ''
  const outer = pathTo(place.outer)
  if (place.isElement) return `${outer}[${place.key}]`
  return outer === '' ? place.key : `${outer}.${place.key}`
}
