/**
 * Sessions that Apache Kafka's own tools or broker don't always reproduce. Only these get a second
 * try, and only when that part is Apache's.
 */
interface Flakiness {
  readonly part: 'tools' | 'broker'
  readonly reason: string
}

const shortTimeout = (option: string): Flakiness => ({
  part: 'tools',
  reason: `${option} can expire before the Java client has connected`,
})

const sessions: { readonly [name: string]: Flakiness } = {
  'kafka-console-consumer/mixed': shortTimeout('--timeout-ms 4000'),
  'kafka-console-consumer/odd-uses': shortTimeout('--timeout-ms 2000'),
  'kafka-console-consumer/unread': shortTimeout('--timeout-ms 3000'),
  'kafka-delete-records/life': shortTimeout('--timeout-ms 4000'),
}

export function findFlakiness(
  name: string,
  makers: { readonly [Part in Flakiness['part']]: string },
): string | undefined {
  const found = sessions[name]
  return found !== undefined && makers[found.part] === 'apache' ? found.reason : undefined
}
