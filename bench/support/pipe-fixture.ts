/** A temporary cluster, with the input files and the topics that the benchmarks of pipes share. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createTopics, deleteTopics } from '../../src/client/admin/topics.ts'
import { parseBootstrap } from '../../src/client/bootstrap.ts'
import { Cluster } from '../../src/client/cluster.ts'
import { orThrow } from '../../src/client/result.ts'
import { startKafka } from '../../src/library/kafka.ts'
import { writeOrderSchemas } from './order-schemas.ts'
import { contents, schema, writeContent } from './pipe-jobs.ts'

export type ContentName = keyof typeof contents

export const partitions = [0, 1, 2]

export async function startPipeFixture() {
  const kafka = await startKafka()
  const admin = new Cluster({ bootstrap: parseBootstrap(kafka.bootstrapServers) })
  const folder = mkdtempSync(join(tmpdir(), 'bench-'))
  const schemaFile = join(folder, 'request.avsc')
  writeFileSync(schemaFile, JSON.stringify(schema))
  writeOrderSchemas(folder)
  const files = new Map<ContentName, string>()
  const filledTopics = new Map<ContentName, string>()
  let topicCount = 0

  async function createTopic(): Promise<string> {
    const name = `pipes-${++topicCount}`
    const results = await createTopics(admin, [{ name, partitions: partitions.length }])
    for (const result of results.values()) orThrow(result)
    return name
  }

  /** Runs `use` with an empty topic, which is deleted afterwards. */
  async function withTopic<T>(use: (topic: string) => Promise<T>): Promise<T> {
    const topic = await createTopic()
    try {
      return await use(topic)
    } finally {
      for (const result of (await deleteTopics(admin, [topic])).values()) orThrow(result)
    }
  }

  /** The topic with this content. `fill` writes it the first time. */
  async function findTopic(
    content: ContentName,
    fill: (topic: string) => Promise<unknown>,
  ): Promise<string> {
    const known = filledTopics.get(content)
    if (known !== undefined) return known
    const topic = await createTopic()
    await fill(topic)
    filledTopics.set(content, topic)
    return topic
  }

  /** The file with this content. It's written the first time. */
  function findFile(content: ContentName, lineCount: number): string {
    const path =
      files.get(content) ??
      writeContent(contents[content], lineCount, join(folder, `${files.size}.txt`))
    files.set(content, path)
    return path
  }

  async function stop(): Promise<void> {
    admin.close()
    await kafka.stop()
    rmSync(folder, { recursive: true, force: true })
  }

  return { kafka, admin, folder, schemaFile, withTopic, findTopic, findFile, stop }
}
