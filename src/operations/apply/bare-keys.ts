/**
 * Finds typos such as `{partitions:3}`. YAML requires a blank after the colon, so it reads that as
 * the key "partitions:3" with a null value, and reports no error.
 */
import { type Document, isPair, isScalar, visit } from 'yaml'

/** The parts of a Kubernetes manifest that may hold anything. */
const foreignKeys = ['labels', 'annotations', 'status']

/** Finds the first key without a value in each mapping that is written in braces. */
export function findBareKeys(
  document: Document,
  { isManifest }: { isManifest: boolean },
): { offset: number; message: string }[] {
  const faults: { offset: number; message: string }[] = []
  visit(document, {
    Map(_, { flow, items }, ancestors) {
      const bare = items.find(({ value }) => value === null)?.key
      if (!flow || !isScalar(bare)) return
      const keys = ancestors.filter(isPair).map(({ key }) => String(key))
      const namesTopics = keys.join() === 'topics' && isPair(ancestors.at(-1))
      if (isManifest ? keys.some((key) => foreignKeys.includes(key)) : namesTopics) return
      faults.push({
        offset: bare.range?.[0] ?? 0,
        message: `"${bare.source}" is a key without a value; write "name: value" with a blank after the colon, and put quotes around a value with commas`,
      })
    },
  })
  return faults
}
