/** Reads CI's output from stdin, prints each skip with its reason, and fails on an unlisted one. */
import { text } from 'node:stream/consumers'

const allowed: readonly (readonly [RegExp, string])[] = [
  [/sasl.test.ts: OAUTHBEARER > the broker refuses/, 'a token has no password'],
  [/core\/recorded.test.ts: .* writes the records/, "a client's recording has no topic"],
  [/rollback-kafkajs.test.ts: .* can seek to the beginning/, 'it only applies to one broker'],
  [/disks.test.ts: apache > the best remaining log/, 'it only applies to Jackdaw'],
  [/\((tagged slow|not in the sample|a repeat)\)$/, 'run .ci/run all'],
  [/crash.test.ts: .*the chosen seeds/, 'the thorough tests have run all seeds'],
  [/names.test.ts: before the owner is set/, 'the owner is set'],
  [/powershell.test.ts: PowerShell > /, 'install PowerShell, or micromamba to fetch it'],
  [/alert-rules.test.ts: /, "install Prometheus's promtool"],
  [/graduate.test.ts: .* > (a move goes on|three brokers|a secured)/, 'run .ci/run all'],
  [/kafka-4.4.test.ts: .* an upgraded cluster/, 'run .ci/run all'],
  [/redrive.test.ts: .* a million dead letters/, 'run .ci/run all'],
  [/production-logins.test.ts: signatures equal/, 'run .ci/run all'],
  [/drill-snapshots.test.ts: .* a total across/, 'run .ci/run all'],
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
