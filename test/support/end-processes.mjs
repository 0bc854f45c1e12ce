// node end-processes.mjs VARIABLE: waits for the end of standard input, and then kills every process
// that has this environment variable. Brokers leave their process group, but keep their environment.
import { execFileSync } from 'node:child_process'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { text } from 'node:stream/consumers'
import { setTimeout } from 'node:timers/promises'

const [variable = ''] = process.argv.slice(2)
if (!/^JACKDAW_TEST_RUN_\w+$/.test(variable)) throw new Error(`"${variable}" marks no test run`)

function readEnvironment(pid) {
  try {
    return readFileSync(`/proc/${pid}/environ`, 'latin1')
  } catch {
    // It has ended, or belongs to another user.
    return ''
  }
}

/** Each process's ID, followed by its environment. */
function listProcesses() {
  if (existsSync('/proc/self/environ')) {
    const pids = readdirSync('/proc').filter((name) => /^\d+$/.test(name))
    return pids.map((pid) => `${pid} ${readEnvironment(pid)}`)
  }
  const options = { encoding: 'latin1', env: {}, maxBuffer: Infinity }
  return execFileSync('/bin/ps', ['-axEww', '-o', 'pid=,command='], options).split('\n')
}

await text(process.stdin)
// A process may start another one before it's killed, so look again. A stuck one can't be helped.
for (let round = 0; round < 100; round++) {
  const pids = listProcesses()
    .filter((line) => line.includes(`${variable}=`))
    .map((line) => Number.parseInt(line, 10))
    .filter((pid) => pid > 0 && pid !== process.pid)
  if (pids.length === 0) break
  for (const pid of pids) {
    try {
      process.kill(pid, 'SIGKILL')
    } catch {
      // It has just ended.
    }
  }
  await setTimeout(50)
}
