/** Two unrelated containers get the same default cluster ID, but not each other's schemas. */
import { join } from 'node:path'
import { test } from 'vitest'
import { ComposeNetwork, composeObstacle, sh } from '../../support/compose-network.ts'
import { projectRoot } from '../../support/project.ts'
import type { Node } from './blocks.ts'
import { awaitStart, createProject } from './project.ts'

const createNode = (n: number): Node => ({
  service: `kafka-${n}`,
  ports: [`${n}9092:${n}9092`, `${n}8081:8081`],
  environment: `KAFKA_NODE_ID=1 KAFKA_PROCESS_ROLES=broker,controller KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER
    KAFKA_LISTENERS=PLAINTEXT://:${n}9092,CONTROLLER://:9093 KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:${n}9092
    KAFKA_CONTROLLER_QUORUM_VOTERS=1@localhost:9093 KAFKA_ALLOW_EVERYONE_IF_NO_ACL_FOUND=true
    KAFKA_AUTHORIZER_CLASS_NAME=org.apache.kafka.metadata.authorizer.StandardAuthorizer`,
})

test("a write refuses another container's registry, even before its first schema", async ({
  expect,
  skip,
  onTestFinished,
}) => {
  if (composeObstacle !== null) skip(composeObstacle)
  const network = new ComposeNetwork()
  onTestFinished(() => network.close())
  const project = await createProject([1, 2].map(createNode), network)
  await Promise.all([0, 1].map((index) => awaitStart(project.up(index))))
  const bin = process.env.JACKDAW_BIN ?? join(projectRoot, 'bin')
  const produceWith = (registryPort: number) =>
    sh(
      project.places.host,
      `cd '${network.volume}'; echo '"string"' > name.avsc
      export JACKDAW_HOME=$PWD/home XDG_CONFIG_HOME=$PWD SCHEMA_REGISTRY_URL=http://127.0.0.1:${registryPort}
      '${bin}/jackdaw' produce names '"ann"' --schema name.avsc -b localhost:29092`,
    )

  await expect(produceWith(18081)).rejects.toThrow('belongs to another cluster with the same ID')
  for (const index of [0, 1])
    expect(String((await project.exec(index, 'topics', '--list')).stdout).trim()).toBe('')
  await produceWith(28081)

  // Without DescribeConfigs on the cluster, nothing proves a difference.
  const onlyOthers =
    '--add --cluster --allow-principal User:* --operation ClusterAction --operation Describe'
  expect((await project.exec(1, 'acls', ...onlyOthers.split(' '))).code).toBe(0)
  await produceWith(28081)
  await produceWith(18081)
})
