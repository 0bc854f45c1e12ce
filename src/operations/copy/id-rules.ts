/**
 * Decides what happens to bytes that look like a schema ID. Any key or value that starts with a
 * zero byte does, so they only change if a subject or the user says that there is a schema.
 */

export type Part = 'key' | 'value'

/** What is known about one ID in the keys or the values of one topic. */
export type Evidence = {
  readonly part: Part
  /** From `--translate-ids` or `--keep-ids`. */
  readonly choice: 'translate' | 'keep' | null
  /** The source has the subject `TOPIC-key` or `TOPIC-value`. */
  readonly hasSubject: boolean
  /** The number of schemas that the ID can refer to in the source's contexts. */
  readonly candidates: number
  /** In the target, the ID won't mean what it means in the source. */
  readonly conflicts: boolean
  /** The bytes after the ID aren't valid for the source's schema, in at least one record. */
  readonly hasMisfit: boolean
  /** All of these keys or values have the size of a serialized long or double. */
  readonly areNumbers: boolean
}

export type Refusal = 'missing' | 'ambiguous' | 'misfit' | 'undeclared' | 'foreign' | 'key'

/** `plain`: the bytes are probably not an ID, and stay as they are. */
export type Verdict = 'keep' | 'translate' | 'plain' | Refusal

export function judgeId(evidence: Evidence): Verdict {
  const { part, choice, hasSubject, candidates, conflicts, hasMisfit, areNumbers } = evidence
  if (choice === 'keep') return 'keep'
  const isDeclared = choice === 'translate' || hasSubject
  if (candidates === 0) {
    if (isDeclared) return 'missing'
    return conflicts && !areNumbers ? 'foreign' : 'plain'
  }
  if (!conflicts) return 'keep'
  if (!isDeclared) return areNumbers && hasMisfit ? 'plain' : 'undeclared'
  if (candidates > 1) return 'ambiguous'
  if (hasMisfit) return 'misfit'
  return part === 'key' && choice === null ? 'key' : 'translate'
}

/** `name` is `TOPIC-key` or `TOPIC-value`, and `place` says where such a record is. */
export function explainRefusal(
  refusal: Refusal,
  { id, name, place }: { id: number; name: string; place: string },
): string {
  const keep = `--keep-ids ${name} to copy the bytes unchanged`
  const translate = `--translate-ids ${name} to rewrite the IDs`
  const moved = `${place} has schema ID ${id}, which won't refer to the same schema in the target`
  return {
    missing:
      `${place} has schema ID ${id}, which the source's registry doesn't have, so it can't be ` +
      `translated\nUse --from-registry URL if that's the wrong registry, or ${keep}.`,
    ambiguous: `${moved}, and several contexts of the source use that ID\nUse ${keep}.`,
    misfit: `${moved}, and it can't be translated because it isn't valid for its schema\nUse ${keep}.`,
    undeclared:
      `${place} seems to have schema ID ${id}, which won't refer to the same schema in the ` +
      `target, but no subject ${name} confirms that it has a schema\nUse ${translate}, or ${keep}.`,
    foreign:
      `${place} seems to have schema ID ${id}, which the target's registry uses for a schema ` +
      `that the source isn't known to have\nSpecify the source's registry with --from-registry URL, or use ${keep}.`,
    key:
      `${moved}. Rewriting a key changes its hash, so producers would write it to a different ` +
      `partition than its copied records.\nUse ${translate} anyway, or ${keep}.`,
  }[refusal]
}
