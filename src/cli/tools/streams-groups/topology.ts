/** `--describe --topology`, in the layout of Kafka Streams' `Topology#describe` (KIP-1331). */
import type { TopologyDescription } from '../../../client/admin/streams-groups.ts'
import { descriptionStatuses } from '../../../protocol/apis/streams-group-describe.ts'
import { selectGroups } from '../../groups/list-by-type.ts'
import type { Run } from '../../groups/requests.ts'
import { chosenForm } from '../../output/form.ts'
import { jsonLine } from '../../output/json.ts'
import { describeGroup } from './requests.ts'

type Node = TopologyDescription['globalStores'][number]['source']

export async function describeTopologies(run: Run): Promise<number> {
  const { options, admin, machine } = run
  const groups = []
  for (const groupId of await selectGroups(run, 'streams')) {
    groups.push(await describeGroup(admin, groupId, { includeTopology: true }))
  }
  const texts = groups.map(({ groupId, topologyDescription, topologyDescriptionStatus }) => {
    if (topologyDescription !== null) return `${formatTopology(topologyDescription)}\n`
    return topologyDescriptionStatus === descriptionStatuses.error
      ? `\nError: The broker failed to fetch the topology description for streams group '${groupId}'. See the broker logs for details.\n`
      : `\nError: No topology description is stored for streams group '${groupId}'.\n`
  })
  const objects = groups.map((group) => ({
    group: group.groupId,
    topology: group.topologyDescription,
  }))
  machine.stdout.write(chosenForm(options, machine) === 'json' ? jsonLine(objects) : texts.join(''))
  return objects.some(({ topology }) => topology === null) ? 1 : 0
}

export function formatTopology({ subtopologies, globalStores }: TopologyDescription): string {
  const sections = [
    ...subtopologies.map(({ subtopologyId, nodes }) => formatSection(subtopologyId, nodes)),
    ...globalStores.map(({ source, processor }, index) =>
      formatSection(`${subtopologies.length + index} for global store (will not generate tasks)`, [
        source,
        processor,
      ]),
    ),
  ]
  return `Topologies:\n${sections.join('')}`
}

const formatSection = (title: string, nodes: readonly Node[]): string =>
  `   Sub-topology: ${title}\n${nodes.map((node) => `    ${formatNode(node, nodes)}\n`).join('')}\n`

const nodeTypes = { source: 1, processor: 2 }

function formatNode(
  { name, nodeType, sourceTopics, sinkTopic, stores, successors }: Node,
  nodes: readonly Node[],
): string {
  const list = (names: readonly string[]) => names.toSorted().join(', ')
  const predecessors = nodes
    .filter((node) => node.successors.includes(name))
    .map((node) => node.name)
  const to = `\n      --> ${list(successors) || 'none'}`
  const from = `\n      <-- ${list(predecessors) || 'none'}`
  if (nodeType === nodeTypes.source) return `Source: ${name} (topics: [${list(sourceTopics)}])${to}`
  if (nodeType === nodeTypes.processor)
    return `Processor: ${name} (stores: [${list(stores)}])${to}${from}`
  return `Sink: ${name} (topic: ${sinkTopic})${from}`
}
