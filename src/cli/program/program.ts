/** Declares the verbs of `jackdaw`, and runs one. Each verb loads its code when it runs. */

import { Command } from 'commander'
import type { Verb } from './complete.ts'
import { type Context, context } from '../run/context.ts'
import type { Machine } from '../run/machine.ts'
import { runToEnd } from '../run/run-tool.ts'
import { firstScreen, helpHead, introduction, toolGroups, versions } from './help.ts'
import { reportError } from './report-error.ts'
import { short } from './shorthands.ts'

/** These verbs may print without end, so they end when nobody reads their output. */
const endless = ['find', 'given-up', 'logs', 'status']

/** Returns the exit code. */
export async function runVerb(machine: Machine): Promise<number> {
  if (machine.argv.length === 0 && machine.stdout.isTerminal) {
    machine.stdout.write(firstScreen)
    return 0
  }
  if (endless.includes(machine.argv[0] ?? '')) return parseAndRun(machine)
  const { code, failure } = await runToEnd(machine, parseAndRun)
  return code === 0 && failure !== null ? reportError(failure, machine) : code
}

async function parseAndRun(machine: Machine): Promise<number> {
  let code = 0
  const program = declare(machine, (result) => {
    code = result
  })
  try {
    await program.parseAsync(['node', 'jackdaw', ...machine.argv])
    return code
  } catch (error) {
    return reportError(error, machine)
  }
}

function declare(machine: Machine, exit: (code: number) => void): Command {
  const program = new Command('jackdaw')
    .enablePositionalOptions()
    .usage('<command> [options]')
    .addHelpText('before', introduction)
    .addHelpText(
      'after',
      '\n"jackdaw <command> --help" shows the options and examples of a command.',
    )
    .version(versions, '-v, --version', 'print the versions of Jackdaw, Node and Kafka')
    .configureHelp({ commandDescription: helpHead })
    .exitOverride()
    .configureOutput({
      writeOut: (text) => machine.stdout.write(text),
      writeErr: (text) => machine.stderr.write(text),
    })
    .option('--debug', 'show the stack trace of errors')
  const verb = (name: string, description: string) =>
    program
      .command(name)
      .description(description)
      .option('--home <folder>', 'the folder of the cluster (JACKDAW_HOME, or your own)')
      .option('--debug', 'show the stack trace of errors')
  const collect = (value: string, all: string[] = []) => [...all, value]

  program.commandsGroup('The local cluster:')
  verb('start [ids...]', 'start the local cluster, or some of its brokers, in the background')
    .option('--brokers <count>', 'how many brokers a new cluster gets (1)')
    .option(
      '--port <number>',
      'the port of the first broker, from now on (9092, or the next free one)',
    )
    .option('--secure', 'add a listener with TLS and a login, from now on')
    .option('--registry', 'have a schema registry, from now on; new clusters have one anyway')
    .option('--no-registry', 'have no schema registry, from now on')
    .option('--restart', 'restart brokers that crash, but not those that you stop or kill')
    .option('--override <name=value>', 'a broker configuration, for this start', collect)
    .option('--apply <file>', 'create the topics in a file, as "jackdaw apply" does')
    .option(
      '--attached',
      'a private cluster for a program: prints one line of JSON, and ends with its standard input',
    )
    .action(async (ids, options) => {
      if (options.attached) {
        const { startAttached } = await import('../commands/start/start-attached.ts')
        return exit(await startAttached(at(options), options, ids))
      }
      return (await import('../local/start.ts')).start(at(options), options, ids)
    })
  program
    .command('run <command> [arguments...]')
    .description('run a command, such as your tests, with a private cluster that ends with it')
    .usage('[options] -- <command> [arguments...]')
    .passThroughOptions()
    .option('--brokers <count>', 'how many brokers (1)')
    .option('--override <name=value>', 'a broker configuration', collect)
    .option(
      '--env <name[=text]>',
      'another variable for the address, which replaces {address} in the text',
      collect,
    )
    .option('--apply <file>', 'create the topics in a file before the command starts')
    .option('--secure', 'use listeners with TLS and a login; further variables have the login')
    .option('--no-registry', 'without a schema registry')
    .option('--debug', 'show the stack trace of errors')
    .action(async (command, args, options) =>
      exit(await (await import('../commands/run/run.ts')).run(at({}), [command, ...args], options)),
    )
  verb('stop [ids...]', 'stop the local cluster, or some of its brokers, in an orderly way').action(
    async (ids, options) => (await import('../commands/stop/stop.ts')).stop(at(options), ids),
  )
  verb('kill <ids...>', 'stop brokers, or kill them with --hard')
    .option('--hard', 'as a crash would (SIGKILL)')
    .action(async (ids, options) =>
      (await import('../commands/signals/signals.ts')).kill(at(options), ids, options),
    )
  verb(
    'pause <ids...>',
    'pause brokers (SIGSTOP): they keep their connections, but do not answer',
  ).action(async (ids, options) =>
    (await import('../commands/signals/signals.ts')).pauseBrokers(at(options), ids),
  )
  verb('resume <ids...>', 'resume paused brokers').action(async (ids, options) =>
    (await import('../commands/signals/signals.ts')).resumeBrokers(at(options), ids),
  )
  verb('fail [api] [error]', 'make requests fail, disconnect brokers, or slow them down')
    .usage('Produce NOT_ENOUGH_REPLICAS --times 3')
    .option('--times <count>', 'how many requests fail on each broker (1)')
    .option('--delay <duration>', 'delay the answers, for example by 2s')
    .option('--topic <name>', 'only requests that name this topic')
    .option('--client <id>', 'only requests of this client.id')
    .option('--cut-off <broker>', 'disconnect this broker from the others')
    .option(
      '--from <whom>',
      'with --cut-off: disconnect it from brokers (the default) or everybody',
    )
    .option('--slow <duration>', 'delay everything that the brokers send, for example by 100ms')
    .option('--broker <id>', 'with --slow: only this broker')
    .option('--for <duration>', 'with --cut-off and --slow: how long it lasts')
    .option('--end', 'end all of these failures')
    .action(async (api, error, options) =>
      (await import('../commands/fail/fail.ts')).fail(at(options), { api, error, ...options }),
    )
  verb('checkpoint', 'save the topics, records and offsets for "jackdaw rollback"').action(
    async (options) =>
      (await import('../commands/checkpoint/checkpoint.ts')).checkpoint(at(options)),
  )
  verb('rollback', 'go back to the last checkpoint, while clients stay connected').action(
    async (options) => (await import('../commands/checkpoint/checkpoint.ts')).rollback(at(options)),
  )
  verb('add-broker', 'add a broker to the running cluster').action(async (options) =>
    (await import('../commands/add-remove-broker/add-remove-broker.ts')).addBroker(at(options)),
  )
  verb(
    'remove-broker <id>',
    'move the partitions of a broker to the others, and remove it for good',
  ).action(async (id, options) =>
    (await import('../commands/add-remove-broker/add-remove-broker.ts')).removeBroker(
      at(options),
      id,
    ),
  )
  verb('graduate', 'move the running cluster to other nodes, such as those of Apache Kafka')
    .option('--to <files...>', 'the properties file of each new node')
    .option('--from', 'bring back a cluster that has moved away from here')
    .option('--back', 'turn back a move that is not complete')
    .option('--host <address>', 'the address at which other machines reach this one')
    .option('--port <number>', 'the first of the ports that are opened for the new nodes')
    .option('--secure', 'TLS between the nodes, which a secured cluster gets anyway')
    .option('--throttle <size>', 'how much each broker may copy in a second, such as 50MB')
    .option('--replication-factor <count>', 'give each partition at least so many replicas')
    .option('--yes', 'take the last step without asking')
    .addHelpText(
      'after',
      `
Clients go on meanwhile. Ctrl-C is safe at any time, and "jackdaw graduate" continues.
Exit code 2: everything is ready, and the last step waits for --yes.

  jackdaw graduate --to node2.properties
  jackdaw graduate --to node4.properties node5.properties node6.properties --host 10.0.0.5`,
    )
    .action(async (options) =>
      exit(await (await import('../commands/graduate/graduate.ts')).graduate(at(options), options)),
    )
  verb('restart', 'stop the running brokers, and start them again').action(async (options) =>
    (await import('../commands/stop/stop.ts')).restart(at(options)),
  )
  verb('status', 'print the health of the cluster, and the state and addresses of its brokers')
    .option('--json', 'for programs')
    .option('--watch', 'update every second, until Ctrl-C')
    .action(async (options) =>
      exit(await (await import('../commands/status/status.ts')).status(at(options), options)),
    )
  verb('logs [ids...]', 'print the logs of the brokers, or of some of them')
    .option('-f, --follow', 'print the last lines and all new ones, until Ctrl-C')
    .option('--text', 'readable lines, which a terminal gets anyway, instead of JSON')
    .action(async (ids, options) =>
      exit(await (await import('../commands/logs/logs.ts')).logs(at(options), ids, options)),
    )
  verb('reset', 'stop the cluster and delete all its data')
    .option('--yes', 'do not ask')
    .action(async (options) =>
      (await import('../commands/reset/reset.ts')).reset(at(options), options),
    )
  const cluster = (name: string, description: string) =>
    verb(name, description)
      .option('--cluster <name>', 'the name of another cluster ("jackdaw clusters")')
      .option('--bootstrap-server <addresses>', 'or its address')
      .option('--command-config <file>', 'settings of the client, such as its login')
  cluster('top', 'show brokers, topics, records and groups on the whole screen')
    .option('--registry <url>', 'the schema registry of the records')
    .action(async (options) =>
      exit(await (await import('../commands/top/top.ts')).top(at(options), options)),
    )
  cluster('ui', 'show brokers, topics, records and groups in a page of your browser')
    .option('--registry <url>', 'the schema registry of the records')
    .option('--port <number>', 'the port of the page (9900, or a free one)')
    .option('--host <address>', 'listen on this address instead of 127.0.0.1')
    .option('--read-only', 'allow no changes of the cluster')
    .option('--no-open', 'only print the address')
    .action(async (options) =>
      exit(await (await import('../commands/ui/ui.ts')).ui(at(options), options)),
    )
  cluster(
    'why [topic-or-group] [partition:offset]',
    'explain why no records arrive, and how to mend it',
  )
    .option('--json', 'for programs')
    .addHelpText(
      'after',
      `
Exit code 0: nothing is wrong. Exit code 1: a cause was found.

  jackdaw why orders          a topic, and the groups that read it
  jackdaw why orders 0:17     which groups have read past offset 17 of partition 0`,
    )
    .action(async (name, place, options) =>
      exit(
        place === undefined
          ? await (await import('../commands/why/why.ts')).why(at(options), name, options)
          : await (await import('../commands/why/record.ts')).whyRecord(
              at(options),
              { name, place },
              options,
            ),
      ),
    )
  cluster('registry', 'serve Avro, Protobuf and JSON schemas as a schema registry, until Ctrl-C')
    .option('--port <number>', 'the port of the registry (8081, or the next free one)')
    .option('--host <address>', 'listen on this address instead of 127.0.0.1')
    .option('--read-only', 'allow no changes')
    .addHelpText(
      'after',
      '\nSeveral registries of a cluster choose one that writes. The others pass changes on to it.',
    )
    .action(async (options) =>
      exit(await (await import('../commands/registry/registry.ts')).registry(at(options), options)),
    )
  cluster('apply <file>', 'create and change topics to match a YAML or JSON file')
    .option('--plan', 'only show what would change; exit code 2 if something would')
    .option('--prune', 'delete topics that this file created and no longer names')
    .option('--recreate', 'delete topics with too many partitions, and create them again')
    .option('--registry <url>', 'a schema registry other than that of the cluster')
    .action(async (file, options) =>
      exit(await (await import('../commands/apply/apply.ts')).apply(at(options), file, options)),
    )
  cluster('export', 'print the topics of a running cluster as a file for "jackdaw apply"')
    .option('--all', 'also configurations of brokers and groups, quotas, ACLs and names of users')
    .option('--registry <url>', 'a schema registry other than that of the cluster')
    .action(async (options) =>
      (await import('../commands/export/export.ts')).exportTopics(at(options), options),
    )
  verb('broker', 'run one broker in the foreground')
    .option('--config <file>', "a configuration file such as Apache Kafka's server.properties")
    .option(
      '--override <name=value>',
      'a configuration, which takes precedence over the file',
      collect,
    )
    .option(
      '--container',
      'serve other machines, too: clients on port 9092, schemas on 8081 and "jackdaw ui" on 9900',
    )
    .action(async (options) =>
      exit(await (await import('../commands/broker/broker.ts')).broker(at(options), options)),
    )
  const user = program
    .command('user')
    .description('manage the users of a cluster that was started with --secure')
  const userVerb = (name: string, description: string) =>
    user
      .command(name)
      .description(description)
      .option('--home <folder>', 'the folder of the cluster (JACKDAW_HOME, or your own)')
      .option('--debug', 'show the stack trace of errors')
  userVerb('add <name>', 'create a user, or change the password of one')
    .option('--password <text>', 'the password (else a random one, which is printed)')
    .option('--password-file <file>', 'or a file that contains it')
    .action(async (name, options) =>
      (await import('../commands/user/users.ts')).addUser(at(options), name, options),
    )
  userVerb('list', 'print all users').action(async (options) =>
    (await import('../commands/user/users.ts')).listUsers(at(options)),
  )
  userVerb('remove <name>', 'remove a user').action(async (name, options) =>
    (await import('../commands/user/users.ts')).removeUser(at(options), name),
  )
  verb('client-config <user>', 'print the settings with which a client logs in as this user')
    .option(
      '--for <client>',
      'java, librdkafka, kafkajs, python, confluent-kafka, go, env or registry',
    )
    .action(async (name, options) =>
      (await import('../commands/client-config/client-config.ts')).clientConfig(
        at(options),
        name,
        options,
      ),
    )
  program.commandsGroup('Topics and records:')
  for (const [name, { summary }] of Object.entries(short)) {
    program.command(name).description(summary)
  }
  cluster('find <topic> [text]', 'search the records of a topic, the newest first')
    .addHelpText(
      'after',
      `
The text may be a condition, as --where takes it:
  jackdaw find orders order-17
  jackdaw find orders '$.total>=100'
  jackdaw find orders key=anna --from 1d`,
    )
    .option('--key <key>', 'records with exactly this key')
    .option(
      '--all-partitions',
      'with --key: search all partitions, not only the usual one for this key',
    )
    .option(
      '--where <condition>',
      'only records that also meet this condition; may be repeated',
      collect,
    )
    .option('--from <time>', 'records from this time on: 2026-11-25T09:00, or how long ago')
    .option('--to <time>', 'records before this time')
    .option('--oldest', 'begin with the oldest record')
    .option('--limit <count>', 'stop after this number of records', '20')
    .option('--output <form>', 'pretty, jsonl or objects, as for "jackdaw consume"')
    .option('--registry <url>', 'the schema registry; jsonl and objects then print decoded records')
    .action(async (topic, text, options) =>
      exit(
        await (await import('../commands/find/find.ts')).find(
          at(options),
          { topic, text },
          options,
        ),
      ),
    )
  cluster('deliveries <group>', 'show which records of a share group are in work, or were given up')
    .option('--json', 'for programs')
    .action(async (group, options) =>
      exit(
        await (await import('../commands/deliveries/deliveries.ts')).deliveries(
          at(options),
          group,
          options,
        ),
      ),
    )
  cluster(
    'given-up <group> [partition:offset...]',
    'print the records that a share group has given up, or send them to a topic',
  )
    .option('--topic <name>', 'only the records of this topic')
    .option('--send-to <topic>', 'write the records to this topic, and take them off the list')
    .option(
      '--same-topic',
      'with --send-to: allow their own topic, where all groups get them again',
    )
    .option('--forget', 'only take them off the list')
    .option('--output <form>', 'pretty, jsonl or objects, as for "jackdaw consume"')
    .option('--registry <url>', 'the schema registry; jsonl and objects then print decoded records')
    .option('--json', 'for programs')
    .addHelpText(
      'after',
      `
A share group gives up a record that a member rejects, or that was delivered too often.

  jackdaw given-up jobs
  jackdaw given-up jobs --send-to jobs-failed
  jackdaw given-up jobs 0:17 --forget`,
    )
    .action(async (group, places, options) =>
      exit(
        await (await import('../commands/given-up/given-up.ts')).givenUp(
          at(options),
          { group, places },
          options,
        ),
      ),
    )
  const withRegistry = (command: Command) =>
    command
      .option('--registry <url>', 'the address of the registry (SCHEMA_REGISTRY_URL, or port 8081)')
      .option('--cluster <name>', 'or the cluster whose schema.registry.url names it')
      .option('--debug', 'show the stack trace of errors')
  const schemas = withRegistry(program.command('schemas'))
    .description('list the schemas of a registry; show, check, register, compare or delete them')
    .option('--json', 'for programs')
    .action(async (options) =>
      (await import('../commands/schemas/list.ts')).listSchemas(machine, options),
    )
  const schemaVerb = (name: string, description: string) =>
    withRegistry(schemas.command(name)).description(description)
  const withFile = (name: string, description: string) =>
    schemaVerb(`${name} <file>`, description)
      .requiredOption('--subject <name>', 'the subject, such as orders-value')
      .option(
        '--reference <name=subject:version>',
        'a schema that the file refers to; may be repeated',
        collect,
      )
  schemaVerb('show <subject> [version]', 'print a schema, by default the latest version').action(
    async (subject, version, _, command: Command) =>
      (await import('../commands/schemas/show.ts')).showSchema(
        machine,
        { subject, version },
        command.optsWithGlobals(),
      ),
  )
  withFile('check', 'say whether a file fits the versions of a subject; exit code 1 if not').action(
    async (file, _, command: Command) =>
      exit(
        await (await import('../commands/schemas/check.ts')).checkSchema(
          machine,
          file,
          command.optsWithGlobals(),
        ),
      ),
  )
  withFile('register', 'add a file to a subject: .avsc, .proto or .json').action(
    async (file, _, command: Command) =>
      exit(
        await (await import('../commands/schemas/check.ts')).registerSchema(
          machine,
          file,
          command.optsWithGlobals(),
        ),
      ),
  )
  schemaVerb(
    'compare <subject> <version> <other>',
    'show what has changed between two versions, and which one can read the other',
  ).action(async (subject, version, other, _, command: Command) =>
    (await import('../commands/schemas/compare.ts')).compareSchemas(
      machine,
      { subject, versions: [version, other] },
      command.optsWithGlobals(),
    ),
  )
  schemaVerb('delete <subject> [version]', 'delete a subject, or one version')
    .option('--permanent', 'remove the schemas for good, so that their records become unreadable')
    .action(async (subject, version, _, command: Command) =>
      (await import('../commands/schemas/delete.ts')).deleteSchemas(
        machine,
        { subject, version },
        command.optsWithGlobals(),
      ),
    )
  for (const [heading, tools] of Object.entries(toolGroups)) {
    program.commandsGroup(heading)
    for (const [name, does] of Object.entries(tools)) program.command(name).description(does)
  }
  const setUp = 'Help and set-up:'
  program.commandsGroup(setUp)
  program.addHelpCommand(
    new Command('help')
      .argument('[command]')
      .description('the same as <command> --help')
      .helpGroup(setUp),
  )
  program
    .command('shims [folder]')
    .description("write Apache's names (kafka-topics, kafka-topics.sh, …) for our tools")
    .option('--short', 'write jackdaw and the short names (topics, console-producer, …) instead')
    .option('--kafka-home <folder>', 'write a folder that looks like an installed Kafka')
    .action(async (folder, options, command: Command) => {
      const { kafkaHome } = options
      if (kafkaHome !== undefined) {
        const { writeKafkaHome } = await import('../commands/shims/kafka-home/write-home.ts')
        return writeKafkaHome(at({}), kafkaHome)
      }
      if (folder === undefined) command.error("error: missing required argument 'folder'")
      return (await import('../commands/shims/shims.ts')).shims(at({}), folder, options)
    })
  program
    .command('kafka-run-class [words...]', { hidden: true })
    .requiredOption('--kafka-home <folder>')
    .helpOption(false)
    .passThroughOptions()
    .allowUnknownOption()
    .action(async (words, { kafkaHome }) => {
      const { runClass } = await import('../commands/shims/kafka-home/run-class.ts')
      exit(await runClass({ ...at({}), folder: kafkaHome }, words))
    })
  verb('doctor [address]', 'check step by step whether a client can use a cluster')
    .option('--command-config <file>', 'try the login and the certificates of these settings')
    .action(async (address, options) =>
      exit(await (await import('../commands/doctor/doctor.ts')).doctor(machine, address, options)),
    )
  verb('copy [topic]', 'copy a topic, or everything, from or to another cluster')
    .option('--all', 'all topics, with offsets of groups, ACLs, quotas and schemas')
    .option('--from-cluster <name>', 'the source ("jackdaw clusters"); else the local cluster')
    .option('--from-bootstrap-server <addresses>', 'or its address, HOST:PORT')
    .option('--to-cluster <name>', 'the target; else the local cluster')
    .option('--to-bootstrap-server <addresses>', 'or its address, HOST:PORT')
    .option('--last <time or count>', 'the last 10m, 2h or 1d, or the last 1000 of each partition')
    .option('--from <time>', 'records from this time on: 2026-11-25T09:00, or how long ago')
    .option('--to <time>', 'records before this time')
    .option('--as <name>', 'another name for the topic in the target')
    .option('--keep', 'do not delete the records because of their age (retention.ms=-1)')
    .option('--again', 'also copy the records that an earlier copy has brought')
    .option('--groups', 'copy offsets of groups also with one topic for the local cluster')
    .option('--no-groups', 'leave out the offsets and configurations of groups')
    .option('--no-acls', 'leave out the ACLs')
    .option('--no-quotas', 'leave out the quotas')
    .option('--from-registry <url>', 'the schema registry of the source')
    .option('--to-registry <url>', 'the schema registry of the target')
    .option('--no-schemas', 'leave out the schemas')
    .option('--no-transactions', 'for a target that refuses them; records may then come twice')
    .option('--dry-run', 'only print what would be copied')
    .option('--yes', 'do not ask')
    .action(async (topic, options) =>
      exit(await (await import('../commands/copy/copy.ts')).copy(at(options), topic, options)),
    )
  const clusters = program
    .command('clusters')
    .description('list the local clusters and those with names, and whether they answer')
    .option('--json', 'for programs')
    .action(async (options) =>
      (await import('../commands/clusters/clusters.ts')).listClusters(at({}), options),
    )
  clusters
    .command('add <name> [addresses]')
    .description('give a cluster a name: its address, HOST:PORT, and the settings of its clients')
    .option('--config <file>', "the clients' settings, as --command-config takes them")
    .option('--property <name=value>', 'one of these settings; may be repeated', collect)
    .option('--replace', 'replace the cluster that has this name')
    .action(async (name, addresses, options) =>
      (await import('../commands/clusters/clusters.ts')).addCluster(
        machine,
        name,
        addresses,
        options,
      ),
    )
  clusters
    .command('remove <name>')
    .description('remove the name with its address and settings')
    .action(async (name) =>
      (await import('../commands/clusters/clusters.ts')).removeCluster(machine, name),
    )
  program
    .command('completion <shell>')
    .description('print a script with which bash, zsh or fish complete options, topics and groups')
    .action(async (shell) =>
      (await import('../commands/completion/scripts.ts')).completion(machine, shell),
    )
  program
    .command('supervise <id>', { hidden: true })
    .option('--home <folder>')
    .option('--override <name=value>', '', collect)
    .action(async (id, options) =>
      (await import('../commands/start/supervise.ts')).superviseBroker(at(options), id, options),
    )
  program
    .command('serve-schemas', { hidden: true })
    .option('--home <folder>')
    .action(async (options) =>
      exit(await (await import('../commands/registry/registry.ts')).serveSchemas(at(options))),
    )
  program
    .command('watch-paused <processes>', { hidden: true })
    .action(async (processes) =>
      (await import('../../cluster/pause.ts')).watchPaused(at({}).host, JSON.parse(processes)),
    )
  program.command('complete [words...]', { hidden: true }).action(async (words) => {
    const { complete } = await import('./complete.ts')
    await complete(machine, words, verbsOf(program))
  })
  return program

  function at(options: { home?: string }): Context {
    return context(machine, options)
  }
}

const hiddenVerbs = ['complete', 'supervise', 'serve-schemas', 'watch-paused', 'kafka-run-class']

function verbsOf(program: Command): Verb[] {
  return program.commands
    .filter((command) => !hiddenVerbs.includes(command.name()))
    .map((command) => ({
      name: command.name(),
      description: command.description(),
      options: command.options.map(({ long, description }) => ({ text: long!, description })),
      argument: command.registeredArguments[0]?.name() ?? null,
      commands: verbsOf(command),
    }))
}
