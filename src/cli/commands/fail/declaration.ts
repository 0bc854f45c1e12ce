import { defineCommand } from '../../options/command.ts'
import { localOptions } from '../../options/shared-options.ts'

export const failCommand = defineCommand({
  name: 'fail',
  group: 'Testing',
  summary: 'Inject errors, delays and network partitions',
  arguments: [
    { syntax: '[api]', description: 'Request type, such as Produce or Fetch' },
    { syntax: '[error]', description: 'Kafka error code to return' },
  ],
  options: [
    {
      flags: '--times <count>',
      description: 'Number of requests to fail on each broker',
      default: '1, or all with --hold',
      conflicts: ['--cut-off', '--slow', '--end'],
    },
    {
      flags: '--delay <duration>',
      description: 'Handle the requests late, for example by 2s',
      conflicts: ['--cut-off', '--slow', '--end'],
    },
    {
      flags: '--hold',
      description: 'Keep requests waiting, and discard them if the client disconnects',
      conflicts: ['--cut-off', '--slow', '--end', '--delay', '--drop-response'],
    },
    {
      flags: '--drop-response',
      description: 'Process the request, then close the connection without responding',
      conflicts: ['--cut-off', '--slow', '--end'],
    },
    {
      flags: '--disconnect <client>',
      description: 'Close the connections of this client.id',
      conflicts: ['--cut-off', '--slow', '--end', 'api'],
    },
    {
      flags: '--topic <name>',
      description: 'Only affect requests for this topic',
      completes: 'topic',
      conflicts: ['--cut-off', '--slow', '--end'],
    },
    {
      flags: '--client <id>',
      description: 'Only affect requests with this client.id',
      conflicts: ['--cut-off', '--slow', '--end'],
    },
    {
      flags: '--cut-off <broker>',
      description: 'Disconnect this broker from the network',
      completes: 'broker',
    },
    {
      flags: '--from <peers>',
      description: 'What --cut-off disconnects it from: brokers or everybody',
      default: 'brokers',
      completes: ['brokers', 'everybody'],
      needs: ['--cut-off'],
    },
    {
      flags: '--slow <duration>',
      description: 'Delay everything that the brokers send, for example by 100ms',
    },
    {
      flags: '--broker <id>',
      description: 'Apply --slow to this broker only',
      completes: 'broker',
      needs: ['--slow'],
    },
    {
      flags: '--for <duration>',
      description: 'How long --hold, --cut-off or --slow lasts',
      default: 'until --end',
      needs: ['--hold', '--cut-off', '--slow'],
    },
    { flags: '--end', description: 'Remove all faults', conflicts: ['--cut-off', '--slow', 'api'] },
  ],
  shared: localOptions,
  main: {
    '--times': 'Number of requests to fail on each broker',
    '--delay': 'Handle the requests late, for example by 2s',
    '--drop-response': 'Process the request, but never respond',
    '--topic': 'Only affect requests for this topic',
    '--client': 'Only affect requests with this client.id',
    '--cut-off': 'Disconnect this broker from the network',
    '--slow': 'Delay everything that the brokers send',
    '--for': 'How long --cut-off or --slow lasts',
    '--end': 'Remove all faults',
  },
  sections: {
    Requests: '--times --delay --hold --drop-response --topic --client',
    Network: '--disconnect --cut-off --from --slow --broker',
    Duration: '--for --end',
  },
  examples: [
    {
      does: 'Fail the next three produce requests',
      command: 'jackdaw fail Produce NOT_ENOUGH_REPLICAS --times 3 --topic orders',
    },
    {
      does: 'Hold produce requests for 5 seconds',
      command: 'jackdaw fail Produce --hold --for 5s',
    },
    { does: 'Isolate broker 2 for 10 seconds', command: 'jackdaw fail --cut-off 2 --for 10s' },
    { does: 'Remove all faults', command: 'jackdaw fail --end' },
  ],
  run: async (context, values) => (await import('./fail.ts')).fail(context, values),
})
