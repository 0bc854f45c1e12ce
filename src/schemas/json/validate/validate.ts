/**
 * Whether a value fits a JSON schema. The same rules run in two ways: for a verdict, which ends at
 * the first failure, and then, only where a value doesn't fit, for a report of all failures.
 */
import { LimitError } from '../../format.ts'
import { isJsonArray, isJsonObject, type JsonObject, type JsonValue } from '../../json-value.ts'
import { javaType } from '../model/keywords.ts'
import {
  type CombinedNode,
  type ConditionNode,
  type ConstNode,
  type EnumNode,
  followed,
  type Node,
  type Unevaluated,
} from '../model/nodes.ts'
import { canonicalText, valueKey } from '../value-text.ts'
import { checkArray, checkObject } from './containers.ts'
import { Evaluated } from './evaluated.ts'
import { type Failure, type Step, summedUp, ValidationError } from './failure.ts'
import { checkNumber, checkString } from './scalars.ts'
import { listCandidates } from './tags.ts'
import { type Validation, Visit } from './visit.ts'

/**
 * Throws a ValidationError if the value does not fit. Returns the defaults of missing members, if
 * `needsDefaults`. `length` is that of the value's text.
 */
export function validate(
  node: Node,
  value: JsonValue,
  length: number,
  needsDefaults = false,
): readonly MissingMember[] {
  const validation = new RecordValidation(length, needsDefaults)
  if (validation.fits(node, value)) return validation.listDefaults()
  throw new ValidationError(new RecordValidation(length, false).explain(node, value, undefined))
}

export interface MissingMember {
  readonly object: JsonObject
  readonly name: string
  readonly value: JsonValue
}

/** An inner list belongs to a `Verdict`, and can be part of several others. */
type Defaults = readonly (MissingMember | Defaults)[]

interface Verdict {
  readonly fits: boolean
  readonly evaluated: Evaluated | undefined
  readonly defaults: Defaults
}

/**
 * A step compares one value with one node. A record may take this number, and some more for each of
 * its characters: enough to try hundreds of alternatives on each of its objects.
 */
const stepsMax = 1_000_000
const stepsPerCharacter = 100
/** A quicker verdict is found again, so that a record doesn't need memory for every step. */
const rememberedStepsMin = 32
/** Then one reason for each value is enough. */
const failuresMax = 1000

class RecordValidation implements Validation {
  readonly #defaults: (MissingMember | Defaults)[] = []
  readonly #needsDefaults: boolean
  /** References lead to a node on many paths, whose number can double with each level. */
  #verdicts: Map<Node, Map<JsonValue, Verdict>> | undefined
  /** Only a report has these. It asks about the path to a fault again at each level. */
  #misfits: Map<JsonValue, Set<Node>> | undefined
  #stepsLeft: number
  #failureCount = 0

  constructor(length: number, needsDefaults: boolean) {
    this.#stepsLeft = stepsMax + length * stepsPerCharacter
    this.#needsDefaults = needsDefaults
  }

  get isFull(): boolean {
    return this.#failureCount >= failuresMax
  }

  get isCollecting(): boolean {
    return this.#needsDefaults
  }

  spend(steps: number): void {
    this.#stepsLeft -= steps
    if (this.#stepsLeft < 0) throw new LimitError('the schema needs too many steps')
  }

  addDefault(object: JsonObject, name: string, value: JsonValue): void {
    if (this.#needsDefaults) this.#defaults.push({ object, name, value })
  }

  listDefaults(list: Defaults = this.#defaults, seen = new Set<Defaults>()): MissingMember[] {
    if (list.length === 0 || seen.has(list)) return []
    seen.add(list)
    return list.flatMap((entry) => ('name' in entry ? entry : this.listDefaults(entry, seen)))
  }

  fits(node: Node, value: JsonValue, evaluated?: Evaluated): boolean {
    if (node.kind === 'reference' && node.unevaluated === undefined)
      return this.#fitsTarget(node.target, value, evaluated)
    if (this.#misfits?.get(value)?.has(node)) return false
    const own = (evaluated ?? node.unevaluated) && new Evaluated()
    const defaultCount = this.#defaults.length
    const visit = new Visit(this, own)
    checkAll(node, value, visit)
    if (!visit.hasFailed) evaluated?.addAll(own!)
    else if (this.#needsDefaults) this.#defaults.length = defaultCount
    else if (this.#misfits !== undefined && isContainer(value))
      this.#misfits.set(value, (this.#misfits.get(value) ?? new Set<Node>()).add(node))
    return !visit.hasFailed
  }

  #fitsTarget(target: Node, value: JsonValue, evaluated: Evaluated | undefined): boolean {
    let verdict = this.#verdicts?.get(target)?.get(value)
    if (verdict === undefined || (evaluated !== undefined && verdict.evaluated === undefined)) {
      const [stepsLeft, defaultCount] = [this.#stepsLeft, this.#defaults.length]
      const own = evaluated && new Evaluated()
      const fits = this.fits(target, value, own)
      verdict = { fits, evaluated: own, defaults: this.#defaults.splice(defaultCount) }
      if (stepsLeft - this.#stepsLeft >= rememberedStepsMin) this.#remember(target, value, verdict)
    } else this.spend(1)
    if (verdict.defaults.length > 0) this.#defaults.push(verdict.defaults)
    evaluated?.addAll(verdict.evaluated!)
    return verdict.fits
  }

  #remember(target: Node, value: JsonValue, verdict: Verdict): void {
    this.#verdicts ??= new Map()
    const byValue = this.#verdicts.get(target) ?? new Map<JsonValue, Verdict>()
    this.#verdicts.set(target, byValue.set(value, verdict))
  }

  explain(schema: Node, value: JsonValue, place: Step | undefined): Failure {
    const node = schema.unevaluated === undefined ? followed(schema) : schema
    const { location, unevaluated } = node
    const failures: Failure[] = []
    const evaluated = unevaluated && new Evaluated()
    const visit = new Visit(this, evaluated, { location, place, failures })
    this.#misfits ??= new Map()
    try {
      checkAll(node, value, visit)
    } catch (error) {
      if (!(error instanceof LimitError)) throw error
      // The value is known not to fit, so a limit only ends the report.
      this.#failureCount = failuresMax
      visit.fail(`Jackdaw can't name the reason, because ${error.message}`, 'limit')
    }
    this.#failureCount++
    return failures.length === 1 ? failures[0]! : summedUp(location, place, failures)
  }
}

function checkAll(node: Node, value: JsonValue, visit: Visit): void {
  visit.validation.spend(1)
  checkNode(node, value, visit)
  if (node.unevaluated !== undefined && !visit.isDone)
    checkUnevaluated(node.unevaluated, value, visit)
}

function checkNode(node: Node, value: JsonValue, visit: Visit): void {
  switch (node.kind) {
    case 'any':
      return
    case 'never':
      return visit.fail('false schema always fails', 'false')
    case 'null':
      if (value !== null) visit.fail(`expected: null, found: ${javaType(value)}`, 'type')
      return
    case 'boolean':
      if (typeof value !== 'boolean') visit.failType('Boolean', value)
      return
    case 'string':
      return checkString(node, value, visit)
    case 'number':
      return checkNumber(node, value, visit)
    case 'array':
      return checkArray(node, value, visit)
    case 'object':
      return checkObject(node, value, visit)
    case 'enum':
      return checkEnum(node, value, visit)
    case 'const':
      return checkConst(node, value, visit)
    case 'not':
      if (visit.validation.fits(node.schema, value)) {
        visit.fail('subject must not be valid against the schema', 'not')
      }
      return
    case 'condition':
      return checkCondition(node, value, visit)
    case 'combined':
      return checkCombined(node, value, visit)
    case 'reference':
      return visit.same(node.target, value)
  }
}

/** The key of an object or array takes as long as all that it contains, so it's made last. */
const isContainer = (value: JsonValue): boolean => isJsonObject(value) || isJsonArray(value)

function checkEnum({ values }: EnumNode, value: JsonValue, visit: Visit): void {
  const isPossible = !isContainer(value) || [...values.values()].some(isContainer)
  if (isPossible && values.has(valueKey(value))) return
  visit.fail(visit.isExplaining ? `${shown(value)} is not a valid enum value` : '', 'enum')
}

function checkConst(node: ConstNode, value: JsonValue, visit: Visit): void {
  const isSame =
    typeof value === 'string'
      ? value === node.value
      : isContainer(value) === isContainer(node.value) && valueKey(value) === node.key
  if (isSame) return
  visit.fail(visit.isExplaining ? `${shown(value)} is not ${shown(node.value)}` : '', 'const')
}

const shownMax = 100

function shown(value: JsonValue): string {
  const text = typeof value === 'string' ? value : canonicalText(value)
  return text.length > shownMax ? `${text.slice(0, shownMax)}…` : text
}

function checkCondition(node: ConditionNode, value: JsonValue, visit: Visit): void {
  if (node.if === undefined) return
  const holds = visit.fits(node.if, value)
  const next = holds ? node.then : node.else
  if (next === undefined || visit.fits(next, value)) return
  if (holds) {
    visit.fail(
      'input is invalid against the "then" schema',
      'then',
      visit.listCauses([next], value),
    )
  } else {
    const message = 'input is invalid against both the "if" and "else" schema'
    visit.fail(message, 'else', visit.listCauses([node.if, next], value))
  }
}

function checkCombined(node: CombinedNode, value: JsonValue, visit: Visit): void {
  if (visit.isExplaining) explainCombined(node, value, visit)
  else if (!fitsCombined(node, value, visit)) visit.hasFailed = true
}

function fitsCombined(node: CombinedNode, value: JsonValue, visit: Visit): boolean {
  const { criterion, schemas } = node
  if (criterion === 'allOf') return schemas.every((schema) => visit.fits(schema, value))
  const isOneEnough = visit.evaluated === undefined && !visit.validation.isCollecting
  let count = 0
  for (const schema of listCandidates(node, value)) {
    if (visit.fits(schema, value)) count++
    if (criterion === 'oneOf' ? count > 1 : count > 0 && isOneEnough) break
  }
  return criterion === 'oneOf' ? count === 1 : count > 0
}

function explainCombined(node: CombinedNode, value: JsonValue, visit: Visit): void {
  const { criterion, schemas } = node
  const misfits = schemas.filter((schema) => !visit.fits(schema, value))
  const count = schemas.length - misfits.length
  const fail = (message: string) => visit.fail(message, criterion, visit.listCauses(misfits, value))
  if (criterion === 'allOf' && misfits.length > 0)
    fail(`only ${count} subschema matches out of ${schemas.length}`)
  if (criterion === 'anyOf' && count === 0)
    fail(`no subschema matched out of the total ${schemas.length} subschemas`)
  if (criterion === 'oneOf' && count !== 1) fail(`${count} subschemas matched instead of one`)
}

function checkUnevaluated(rule: Unevaluated, value: JsonValue, visit: Visit): void {
  const { evaluated } = visit
  if (rule.properties !== undefined && isJsonObject(value)) {
    for (const [name, member] of value) {
      if (!evaluated!.hasName(name)) visit.member(rule.properties, member, name)
    }
  }
  if (rule.items !== undefined && isJsonArray(value)) {
    for (const [at, item] of value.entries()) {
      if (!evaluated!.hasIndex(at)) visit.element(rule.items, item, at)
    }
  }
}
