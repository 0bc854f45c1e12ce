import type { TopicDescription } from '../../src/client/admin/describe-topics.ts'

/** Each partition as `leader: replicas / ISR`. */
export function topic(name: string, ...partitions: string[]): TopicDescription {
  return {
    name,
    topicId: null,
    isInternal: false,
    partitions: partitions.map((text, partition) => {
      const [, leader, replicas, isr] = /^(-|\d+): ([\d,]+) \/ ([\d,]*)$/.exec(text)!
      const ids = (list: string) => (list === '' ? [] : list.split(',').map(Number))
      return {
        partition,
        leader: leader === '-' ? null : Number(leader),
        leaderEpoch: 0,
        replicas: ids(replicas!),
        isr: ids(isr!),
        offlineReplicas: [],
        elr: null,
        lastKnownElr: null,
      }
    }),
  }
}
