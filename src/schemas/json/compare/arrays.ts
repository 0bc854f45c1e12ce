/** The rules for arrays. */
import type { ArrayNode, Node } from '../model/nodes.ts'
import {
  addedNotCovered,
  addedToOpen,
  keywordAdded,
  removedFromClosed,
  removedNotCovered,
  schemaAdded,
} from './faults.ts'
import type { Findings, Step } from './findings.ts'
import { compareCounts } from './limits.ts'
import { compareOthers, type OthersRule, ruleForOthers, unevaluatedOf } from './others.ts'

const additional: OthersRule = {
  kind: 'ADDITIONAL_ITEMS',
  step: { path: 'additionalItems', field: '[*]' },
  policy: (fault) => fault,
}
const unevaluated: OthersRule = {
  kind: 'UNEVALUATED_ITEMS',
  step: { path: 'unevaluatedItems', field: '[*]' },
  policy: (fault) => fault,
}

export function compareArrays(writer: ArrayNode, reader: ArrayNode, findings: Findings): void {
  if (writer.items !== undefined && reader.items !== undefined) {
    findings.include(writer.items, reader.items, { path: 'items', field: '[*]' })
  } else if (reader.items !== undefined) findings.refuse('SCHEMA_ADDED', schemaAdded, 'items')
  else if (writer.items !== undefined) findings.note('SCHEMA_REMOVED', 'items')
  compareFirstItems(writer, reader, findings)
  compareOthers(writer.otherItems, reader.otherItems, additional, findings)
  const [before, after] = [writer, reader].map((node) => unevaluatedOf(node, 'items'))
  compareOthers(before, after, unevaluated, findings)
  compareCounts(['maxItems', 'minItems'], writer, reader, findings)
  if (reader.isUnique && !writer.isUnique) {
    findings.refuse('UNIQUE_ITEMS_ADDED', keywordAdded, 'uniqueItems')
  }
  if (writer.isUnique && !reader.isUnique) findings.note('UNIQUE_ITEMS_REMOVED', 'uniqueItems')
  const counts = [writer, reader].map(containedCounts)
  compareCounts(['maxContains', 'minContains'], counts[0]!, counts[1]!, findings)
}

/** `contains` alone requires one match. Without `contains`, the bounds mean nothing. */
function containedCounts({ contains, minContains = 1, maxContains, location }: ArrayNode) {
  return contains === undefined || location.draft < 2019
    ? { minContains: undefined, maxContains: undefined }
    : { minContains, maxContains }
}

function compareFirstItems(writer: ArrayNode, reader: ArrayNode, findings: Findings): void {
  const [before, after] = [writer.firstItems ?? [], reader.firstItems ?? []]
  for (let at = 0; at < Math.max(before.length, after.length); at++) {
    const step = { path: `items/${at}`, field: `[${at}]` }
    const [old, item] = [before[at], after[at]]
    if (old === undefined) compareAdded(item!, writer, step, findings)
    else if (item === undefined) compareRemoved(old, reader, step, findings)
    else findings.include(old, item, step)
  }
}

function compareAdded(item: Node, writer: ArrayNode, step: Step, findings: Findings): void {
  const { path } = step
  const rule = ruleForOthers(writer, writer.otherItems, 'items')
  if (rule === false) findings.note('ITEM_ADDED_TO_CLOSED_CONTENT_MODEL', path)
  else if (rule !== undefined && rule !== true) {
    const isCovered = findings.include(rule, item, step)
    if (isCovered) findings.note('ITEM_ADDED_IS_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL', path)
    else {
      const kind = 'ITEM_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL'
      findings.refuse(kind, addedNotCovered, step)
    }
  } else if (item.kind === 'any') {
    findings.note('ITEM_WITH_EMPTY_SCHEMA_ADDED_TO_OPEN_CONTENT_MODEL', path)
  } else findings.refuse('ITEM_ADDED_TO_OPEN_CONTENT_MODEL', addedToOpen, step)
}

function compareRemoved(item: Node, reader: ArrayNode, step: Step, findings: Findings): void {
  const { path } = step
  const rule = ruleForOthers(reader, reader.otherItems, 'items')
  if (rule === undefined || rule === true) {
    findings.note('ITEM_REMOVED_FROM_OPEN_CONTENT_MODEL', path)
  } else if (rule !== false) {
    const isCovered = findings.include(item, rule, step)
    if (isCovered) findings.note('ITEM_REMOVED_IS_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL', path)
    else {
      const kind = 'ITEM_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL'
      findings.refuse(kind, removedNotCovered, step)
    }
  } else if (item.kind === 'never') {
    findings.note('ITEM_WITH_FALSE_REMOVED_FROM_CLOSED_CONTENT_MODEL', path)
  } else findings.refuse('ITEM_REMOVED_FROM_CLOSED_CONTENT_MODEL', removedFromClosed, step)
}
