import { defineCommand } from '../../options/command.ts'
import { localOptions, overrideOption } from '../../options/shared-options.ts'

export const startCommand = defineCommand({
  name: 'start',
  keepsHangUp: true,
  group: 'Cluster',
  summary: 'Start the local cluster in the background',
  details: [
    'Brokers listen only on localhost. An app in a container needs a second listener, as in the last example, and connects to host.docker.internal:19092. On Linux, also pass --add-host=host.docker.internal:host-gateway to "docker run". Anyone who can reach that port has full access.',
  ],
  arguments: [
    { syntax: '[ids...]', description: 'Brokers to start (default: all)', completes: 'broker' },
  ],
  options: [
    {
      flags: '--brokers <count>',
      description: 'Number of brokers in a new cluster',
      default: '1, or as many as --apply needs',
    },
    {
      flags: '--port <number>',
      description:
        'Port of the first broker (persists across restarts). With --attached, also a list with one port for each broker',
      default: '9092, or the next free port; with --attached, any free port',
    },
    {
      flags: '--secure',
      description: 'Add a listener with TLS and SASL authentication (persists across restarts)',
    },
    {
      flags: '--registry',
      description:
        'Enable the schema registry, as new clusters do by default (persists across restarts)',
    },
    {
      flags: '--no-registry',
      description: 'Disable the schema registry (persists across restarts)',
    },
    {
      flags: '--foreground',
      description: "Print the brokers' logs, and run the cluster until Ctrl-C or SIGTERM",
      conflicts: ['--attached', '--existing'],
    },
    {
      flags: '--restart',
      description: 'Restart brokers that crash, but not those that you stop or kill',
      conflicts: ['--attached'],
    },
    {
      flags: '--force-quorum',
      description:
        "If no majority of the metadata quorum can vote, go on without the brokers that aren't running, which may lose metadata",
      conflicts: ['--attached'],
    },
    overrideOption,
    {
      flags: '--apply <file>',
      description: 'Create the topics in this file, as "jackdaw apply" does',
      completes: 'file',
    },
    {
      flags: '--attached',
      description:
        'Start a temporary cluster for another program: print its addresses as JSON, and stop it when stdin closes',
    },
    {
      flags: '--registry-port <number>',
      description: 'With --attached, the port of the schema registry',
      default: 'a free port',
    },
    {
      flags: '--existing <addresses>',
      description: 'With --attached, use this running cluster instead of starting one',
    },
  ],
  shared: localOptions,
  main: {
    '--brokers': 'Number of brokers in a new cluster',
    '--port': 'Port of the first broker',
    '--secure': 'Add a listener with TLS and SASL',
    '--no-registry': 'Disable the schema registry',
    '--override': 'Override a broker config until it stops',
    '--apply': 'Create the topics in this file',
    '--foreground': 'Print the logs, and run until Ctrl-C',
  },
  sections: {
    Cluster: '--brokers --port --secure --registry --no-registry --override --apply',
    Running: '--foreground --restart --force-quorum --attached --registry-port --existing',
  },
  examples: [
    { does: 'Start a three-broker cluster', command: 'jackdaw start --brokers 3' },
    { does: 'Restart a broker that you stopped', command: 'jackdaw start 2' },
    { does: 'Add TLS and SASL authentication', command: 'jackdaw start --secure' },
    {
      does: 'Let containers connect (run "jackdaw stop" first)',
      command:
        'jackdaw start --override listeners=PLAINTEXT://127.0.0.1:9092,DOCKER://0.0.0.0:19092 --override advertised.listeners=DOCKER://host.docker.internal:19092',
    },
  ],
  async run(context, { ids, ...options }) {
    if (options.attached || (options.existing ?? options.registryPort) !== undefined)
      return (await import('./start-attached.ts')).startAttached(context, options, ids)
    if (options.foreground)
      return (await import('./start-foreground.ts')).startForeground(context, options, ids)
    return (await import('../../local/start.ts')).start(context, options, ids)
  },
})

export const superviseCommand = defineCommand({
  name: 'supervise',
  summary: 'Restart a broker when it crashes',
  arguments: [{ syntax: '<id>', description: 'Broker ID' }],
  options: [{ flags: '--foreground', description: 'End with the foreground process' }],
  shared: localOptions,
  examples: [],
  run: async (context, values) =>
    (await import('./supervise.ts')).superviseBroker(context, values.id, values),
})
