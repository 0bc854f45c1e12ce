/** The rules for arrays and objects. */
import { isJsonArray, isJsonObject, type JsonObject, type JsonValue } from '../../json-value.ts'
import type { ArrayNode, ObjectNode } from '../model/nodes.ts'
import { valueKey } from '../value-text.ts'
import type { Visit } from './visit.ts'

export function checkArray(node: ArrayNode, value: JsonValue, visit: Visit): void {
  if (!isJsonArray(value)) {
    if (node.isRequired) visit.failType('JSONArray', value)
    return
  }
  const { length } = value
  const { minItems, maxItems, items, otherItems } = node
  if (length < (minItems ?? 0)) {
    visit.fail(`expected minimum item count: ${minItems}, found: ${length}`, 'minItems')
  }
  if (length > (maxItems ?? length)) {
    visit.fail(`expected maximum item count: ${maxItems}, found: ${length}`, 'maxItems')
  }
  if (visit.isDone) return
  if (node.isUnique && new Set(value.map(valueKey)).size < length) {
    visit.fail('array items are not unique', 'uniqueItems')
  }
  for (let at = 0; items !== undefined && at < length && !visit.isDone; at++) {
    visit.element(items, value[at]!, at)
  }
  const first = node.firstItems ?? []
  if (node.firstItems !== undefined && otherItems === false && length > first.length) {
    visit.fail(`expected: [${first.length}] array items, found: [${length}]`, 'items')
  }
  for (const [at, item] of value.slice(0, first.length).entries()) {
    visit.element(first[at]!, item, at)
  }
  if (node.firstItems !== undefined && otherItems !== undefined && otherItems !== false) {
    for (let at = first.length; at < length && !visit.isDone; at++)
      visit.element(otherItems, value[at]!, at)
  }
  checkContained(node, value, visit)
}

function checkContained(node: ArrayNode, value: readonly JsonValue[], visit: Visit): void {
  const { contains, minContains = 1, maxContains } = node
  if (contains === undefined || visit.isDone) return
  let count = 0
  for (const [at, item] of value.entries()) {
    if (!visit.validation.fits(contains, item)) continue
    count++
    visit.evaluated?.addIndex(at)
  }
  if (count < minContains) {
    const least = minContains === 1 ? 'one array item' : `${minContains} array items`
    visit.fail(`expected at least ${least} to match 'contains' schema`, 'contains')
  }
  if (count > (maxContains ?? count)) {
    const message = `expected at most ${maxContains} array items to match 'contains' schema`
    visit.fail(message, 'maxContains')
  }
}

export function checkObject(node: ObjectNode, value: JsonValue, visit: Visit): void {
  if (!isJsonObject(value)) {
    if (node.isRequired) visit.failType('JSONObject', value)
    return
  }
  const { minProperties, maxProperties, names, dependentNames, dependentSchemas } = node
  for (const name of node.required) {
    if (!value.has(name)) visit.fail(`required key [${name}] not found`, 'required')
    if (visit.isDone) return
  }
  if (names !== undefined) {
    for (const name of value.keys()) visit.inner(names, name, name)
  }
  if (value.size < (minProperties ?? 0)) {
    visit.fail(`minimum size: [${minProperties}], found: [${value.size}]`, 'minProperties')
  }
  if (value.size > (maxProperties ?? value.size)) {
    visit.fail(`maximum size: [${maxProperties}], found: [${value.size}]`, 'maxProperties')
  }
  for (const [name, needed] of dependentNames) {
    for (const each of value.has(name) ? needed : []) {
      if (!value.has(each)) visit.fail(`property [${each}] is required`, 'dependencies')
    }
  }
  checkOtherMembers(node, value, visit)
  checkProperties(node, value, visit)
  for (const [name, schema] of dependentSchemas) if (value.has(name)) visit.same(schema, value)
}

/** The rules that apply to a member because of a pattern, or because no other rule does. */
function checkOtherMembers(node: ObjectNode, value: JsonObject, visit: Visit): void {
  const { properties, patterns, otherProperties } = node
  if (patterns.length === 0 && otherProperties === undefined) return
  for (const [name, member] of value) {
    if (visit.isDone) return
    visit.validation.spend(patterns.length)
    const fitting = patterns.filter(([pattern]) => pattern.occursIn(name))
    for (const [, schema] of fitting) visit.member(schema, member, name)
    if (fitting.length > 0 || properties.has(name)) continue
    if (otherProperties === false) {
      visit.fail(`extraneous key [${name}] is not permitted`, 'additionalProperties')
    } else if (otherProperties !== undefined) {
      visit.member(otherProperties, member, name)
    }
  }
}

function checkProperties({ properties }: ObjectNode, value: JsonObject, visit: Visit): void {
  for (const [name, schema] of properties) {
    if (visit.isDone) return
    const member = value.get(name)
    if (member !== undefined) visit.member(schema, member, name)
    else if (schema.default !== undefined) visit.validation.addDefault(value, name, schema.default)
  }
}
