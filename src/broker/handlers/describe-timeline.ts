import { describeTimeline } from '../../protocol/apis/describe-timeline.ts'
import { principalText } from '../../protocol/principal.ts'
import { handler } from './handler.ts'

export default handler(describeTimeline, (broker, { afterSequence, topics, includeClients }) => {
  const { timeline, clock, image, id } = broker
  const wanted = topics && new Set(['', ...topics])
  const isNew = ({ lastSequence }: { lastSequence: number }) => lastSequence > afterSequence
  const connections = includeClients ? timeline.connections : []
  return {
    errorCode: 0,
    now: clock.now(),
    startedAt: timeline.startedAt,
    sequence: timeline.sequence,
    listeners: image.brokers.get(id)?.endpoints ?? [],
    connections: connections
      .filter(({ hasWorked, origin }) => hasWorked || !origin.isUnixSocket)
      .map((connection) => ({
        ...connection,
        ...connection.origin,
        clientId: connection.clientId ?? '',
        principal: principalText(connection.principal),
        activities: connection.activities
          .filter(({ key }) => wanted?.has(key.topic) !== false)
          .map(({ key, firstAt, lastAt, steps }) => ({
            ...key,
            firstAt,
            lastAt,
            steps: steps.filter(isNew),
          })),
      })),
    refusals: includeClients ? timeline.refusals.list().filter(isNew) : [],
    metadataAt: timeline.metadataAt,
    missingTopics: includeClients ? [...timeline.missingTopics] : [],
  }
})
