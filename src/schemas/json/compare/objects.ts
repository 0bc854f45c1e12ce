/** The rules for objects. What counts most is which other properties the schema allows. */
import { javaHashMapOrder } from '../../../protocol/java-hash-map.ts'
import type { Node, ObjectNode, Others } from '../model/nodes.ts'
import {
  addedNotCovered,
  addedToOpen,
  conditionsAdded,
  ifStrict,
  keywordAdded,
  removedFromClosed,
  removedNotCovered,
  requiredAdded,
  valueChanged,
} from './faults.ts'
import type { Findings, Step } from './findings.ts'
import { compareCounts } from './limits.ts'
import { compareOthers, type OthersRule, ruleForOthers, unevaluatedOf } from './others.ts'

const additional: OthersRule = {
  kind: 'ADDITIONAL_PROPERTIES',
  step: { path: 'additionalProperties', field: '*' },
  policy: ifStrict,
}
const unevaluated: OthersRule = {
  kind: 'UNEVALUATED_PROPERTIES',
  step: { path: 'unevaluatedProperties', field: '*' },
  policy: ifStrict,
}

export function compareObjects(writer: ObjectNode, reader: ObjectNode, findings: Findings): void {
  compareRequired(writer, reader, findings)
  for (const name of allKeys(writer.properties, reader.properties)) {
    compareProperty(name, writer, reader, findings)
  }
  compareDependentNames(writer, reader, findings)
  compareDependentSchemas(writer, reader, findings)
  compareOthers(writer.otherProperties, reader.otherProperties, additional, findings)
  const [before, after] = [writer, reader].map((node) => unevaluatedOf(node, 'properties'))
  compareOthers(before, after, unevaluated, findings)
  compareCounts(['maxProperties', 'minProperties'], writer, reader, findings)
}

/** In the order of the Java set that Confluent's registry makes of them. */
function allKeys(a: ReadonlyMap<string, unknown>, b: ReadonlyMap<string, unknown>): string[] {
  const capacity = Math.max(16, Math.floor(a.size / 0.75) + 1)
  return javaHashMapOrder([...new Set([...a.keys(), ...b.keys()])], { capacity })
}

function compareRequired(writer: ObjectNode, reader: ObjectNode, findings: Findings): void {
  for (const name of writer.properties.keys()) {
    const property = reader.properties.get(name)
    const isRequired = reader.required.has(name)
    if (property === undefined || isRequired === writer.required.has(name)) continue
    const path = `required/${name}`
    if (!isRequired) findings.note('REQUIRED_ATTRIBUTE_REMOVED', path)
    else if (property.default !== undefined) {
      findings.note('REQUIRED_ATTRIBUTE_WITH_DEFAULT_ADDED', path)
    } else findings.refuse('REQUIRED_ATTRIBUTE_ADDED', keywordAdded, { path, field: name })
  }
}

function compareProperty(
  name: string,
  writer: ObjectNode,
  reader: ObjectNode,
  findings: Findings,
): void {
  const step = { path: `properties/${name}`, field: name }
  const [before, after] = [writer.properties.get(name), reader.properties.get(name)]
  if (before === undefined) compareAdded(name, after!, writer, reader, step, findings)
  else if (after === undefined) compareRemoved(name, before, reader, step, findings)
  else findings.include(before, after, step)
}

/** Old data may have the property already, if the old schema allowed others. */
function compareAdded(
  name: string,
  property: Node,
  writer: ObjectNode,
  reader: ObjectNode,
  step: Step,
  findings: Findings,
): void {
  const { path } = step
  const isRequired = reader.required.has(name)
  const hasDefault = property.default !== undefined
  const prefix = `${isRequired ? 'REQUIRED' : 'OPTIONAL'}_PROPERTY`
  const addition = isRequired && hasDefault ? '_WITH_DEFAULT' : ''
  const rule = ruleFor(name, writer, findings)
  if (rule === undefined || rule === true) {
    if (property.kind === 'any') {
      findings.note('PROPERTY_WITH_EMPTY_SCHEMA_ADDED_TO_OPEN_CONTENT_MODEL', path)
      return
    }
    const fault = isRequired && !hasDefault ? addedToOpen : ifStrict(addedToOpen)
    findings.refuse(`${prefix}${addition}_ADDED_TO_OPEN_CONTENT_MODEL`, fault, step)
    return
  }
  if (rule !== false) {
    const isCovered = findings.include(rule, property, step)
    if (isCovered) findings.note('PROPERTY_ADDED_IS_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL', path)
    else {
      const kind = 'PROPERTY_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL'
      findings.refuse(kind, ifStrict(addedNotCovered), step)
    }
  }
  const kind = `${prefix}${addition}_ADDED_TO_UNOPEN_CONTENT_MODEL`
  if (isRequired && !hasDefault) findings.refuse(kind, requiredAdded, step)
  else findings.note(kind, path)
}

function compareRemoved(
  name: string,
  property: Node,
  reader: ObjectNode,
  step: Step,
  findings: Findings,
): void {
  const { path } = step
  const rule = ruleFor(name, reader, findings)
  if (rule === undefined || rule === true) {
    findings.note('PROPERTY_REMOVED_FROM_OPEN_CONTENT_MODEL', path)
  } else if (rule !== false) {
    const isCovered = findings.include(property, rule, step)
    if (isCovered) {
      findings.note('PROPERTY_REMOVED_IS_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL', path)
    } else {
      const kind = 'PROPERTY_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL'
      findings.refuse(kind, ifStrict(removedNotCovered), step)
    }
  } else if (property.kind === 'never') {
    findings.note('PROPERTY_WITH_FALSE_REMOVED_FROM_CLOSED_CONTENT_MODEL', path)
  } else {
    const kind = 'PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL'
    findings.refuse(kind, ifStrict(removedFromClosed), step)
  }
}

/** What the schema says about a property that it does not name. */
function ruleFor(name: string, node: ObjectNode, findings: Findings): Others {
  findings.spend(node.patterns.length)
  const fitting = node.patterns.find(([pattern]) => pattern.occursIn(name))
  if (fitting !== undefined) return fitting[1]
  const others = ruleForOthers(node, node.otherProperties, 'properties')
  // Confluent's registry takes a schema with patterns for closed, unless it says what else fits.
  return node.patterns.length > 0 && (others === undefined || others === true) ? false : others
}

function compareDependentNames(writer: ObjectNode, reader: ObjectNode, findings: Findings): void {
  for (const name of allKeys(writer.dependentNames, reader.dependentNames)) {
    const path = `dependencies/${name}`
    const before = writer.dependentNames.get(name)
    const after = reader.dependentNames.get(name)
    if (after === undefined) findings.note('DEPENDENCY_ARRAY_REMOVED', path)
    else if (before === undefined) findings.refuse('DEPENDENCY_ARRAY_ADDED', keywordAdded, path)
    else {
      const isKept = [...before].every((each) => after.has(each))
      const isNew = [...after].some((each) => !before.has(each))
      if (isKept && isNew) findings.refuse('DEPENDENCY_ARRAY_EXTENDED', conditionsAdded, path)
      else if (!isKept && !isNew) findings.note('DEPENDENCY_ARRAY_NARROWED', path)
      else if (!isKept) findings.refuse('DEPENDENCY_ARRAY_CHANGED', valueChanged, path)
    }
  }
}

function compareDependentSchemas(writer: ObjectNode, reader: ObjectNode, findings: Findings): void {
  for (const name of allKeys(writer.dependentSchemas, reader.dependentSchemas)) {
    const path = `dependencies/${name}`
    const before = writer.dependentSchemas.get(name)
    const after = reader.dependentSchemas.get(name)
    if (after === undefined) findings.note('DEPENDENCY_SCHEMA_REMOVED', path)
    else if (before === undefined) findings.refuse('DEPENDENCY_SCHEMA_ADDED', keywordAdded, path)
    else findings.include(before, after, { path })
  }
}
