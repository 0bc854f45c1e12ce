/**
 * A broker's resident memory while thirty consumers don't read their responses, and the speed of
 * another consumer meanwhile.
 *
 *   npm run bench -- stalled-consumers        ALONE=1 as the environment: without Apache Kafka
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { newTopic } from '../test/support/sample-records.ts'
import { stallConsumer, writeBacklog } from '../test/support/stalled-consumers.ts'
import { kinds } from './support/contestants.ts'
import { ended, killAll, mib, readAll, started, write } from './support/log-jobs.ts'
import { residentMb } from './support/measure.ts'
import { type Figures, row } from './support/table.ts'

const consumers = 30
const readMb = 200
const folder = mkdtempSync(join(process.env.BENCH_FOLDER ?? tmpdir(), 'bench-stalled-'))
try {
  await measure()
} finally {
  await killAll()
  rmSync(folder, { recursive: true, force: true })
}

async function measure(): Promise<void> {
  const [before, stalled, alone, beside]: [Figures, Figures, Figures, Figures] = [{}, {}, {}, {}]
  for (const kind of kinds) {
    const broker = await started(join(folder, kind), kind)
    await writeBacklog(broker.connection)
    await newTopic(broker.connection, 'other')
    await write(broker, 'other', 64 * 1024, readMb)
    await readAll(broker, 'other', mib)
    alone[kind] = readMb / (await readAll(broker, 'other', mib))
    before[kind] = residentMb(broker.pid()!)
    const stalls = await Promise.all(
      Array.from({ length: consumers }, () => stallConsumer(broker.address)),
    )
    beside[kind] = readMb / (await readAll(broker, 'other', mib))
    stalled[kind] = residentMb(broker.pid()!)
    for (const { socket } of stalls) socket.destroy()
    await ended(broker, 'kill')
  }
  row('memory before, MB', before, 0)
  row(`memory with ${consumers} stalled consumers, MB`, stalled, 0)
  row('another consumer before, MiB/s', alone, 0)
  row('another consumer meanwhile, MiB/s', beside, 0)
}
