/** Reads CI's output from stdin, prints each skip with its reason, and fails on an unlisted one. */
import { text } from 'node:stream/consumers'

const allowed: readonly (readonly [RegExp, string])[] = [
  [/the remaining Windows scenarios/, "Wine's own server crashes at random"],
]

const skips = new Set((await text(process.stdin)).match(/(?<=SKIPPED: ).*/g))
for (const skip of skips) {
  const reason = allowed.find(([pattern]) => pattern.test(skip))?.[1]
  if (reason === undefined) {
    console.log(`FAILED: a skip that .ci/check-skips.ts doesn't allow: ${skip}`)
    process.exitCode = 1
  } else console.log(`${skip}\n  ${reason}`)
}
console.log(`${skips.size} skipped`)
