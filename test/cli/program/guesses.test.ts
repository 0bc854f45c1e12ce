import { expect, test } from 'vitest'
import {
  correct,
  destructiveCommands,
  formatCorrection,
} from '../../../src/cli/program/guesses/correct.ts'
import { phrases } from '../../../src/cli/program/guesses/phrases.ts'
import { findSyntax } from '../../../src/cli/program/guesses/syntax.ts'
import { scriptedMachine } from '../machine.ts'

const machine = scriptedMachine()
const suggest = async (line: string) => (await correct(line.split(' '), machine))?.command ?? null

test.each([
  'groups remove member billing',
  'groups rm billing Members',
  'groups remove instance billing',
  'topics remove partition orders',
  'topics drop replica orders',
  'remove member from group billing',
])('`%s` gets no command that deletes, because a noun is not a name', async (line) => {
  expect(await suggest(line)).toBeNull()
})

test.each([
  // The words of an introduction to Kafka
  ['rebalance', 'broker balance'],
  ['broker rebalance --dry-run', 'broker balance --dry-run'],
  ['elect', 'leader-election --election-type preferred --all-topic-partitions'],
  ['elect orders 1', 'leader-election --election-type preferred --topic orders --partition 1'],
  ['partition orders user-7', 'topics describe orders --key user-7'],
  ['partition orders', 'topics describe orders'],
  ['console-producer --topic t --linger-ms 5', 'console-producer --topic t --timeout 5'],
  [
    'console-producer --topic t -X compression.type=lz4',
    'console-producer --topic t --compression-codec lz4',
  ],
  ['produce t --throughput 5', 'produce t --rate 5'],
  ['produce t --throughput -1', 'produce t'],
  ['consume t --throughput 5', 'consume t --rate 5'],
  ['console-producer --topic t --throughput 5', 'console-producer --topic t --rate 5'],
  ['console-consumer --topic t --throughput 5', 'console-consumer --topic t --rate 5'],
  [
    'produce t --round-robin',
    'produce t --command-property partitioner.class=org.apache.kafka.clients.producer.RoundRobinPartitioner',
  ],
  ['segments orders -p 1', 'dump-log --topic orders --partition 1'],
  ['segments', 'dump-log --topic TOPIC'],
  ['segments orders 1', 'dump-log --topic orders --partition 1'],
  [
    'produce t --linger-ms 50 --compression zstd',
    'produce t --timeout 50 --compression-codec zstd',
  ],
  // rpk and kcl
  ['topic add-partitions orders 6', 'topics alter orders --partitions 6'],
  ['topic add-partitions orders --num 3', 'topics alter orders --partitions TOTAL'],
  [
    'topic alter-config t --set a.ms=1s --set b=c,d',
    'topics alter t --config a.ms=1s --config b=c,d',
  ],
  ['topic consume orders -o @-1h -n 5', 'consume orders --from -1h -n 5 --follow'],
  ['topic consume orders -o @-1h -e', 'consume orders --from -1h -e'],
  ['groups seek billing --to -1h', 'groups reset billing --by-duration 1h'],
  [
    'group seek billing --to end --topics a,b,c',
    'groups reset billing --to-latest --topic a --topic b --topic c',
  ],
  ['cluster info', 'status'],
  // kafkactl
  ['get consumer-groups', 'groups list'],
  ['describe consumer-group billing', 'lag billing'],
  ['alter topic orders -r 3', 'topics alter orders -r 3'],
  [
    'configs --alter --topic p --set segment.ms=1',
    'configs --alter --topic p --add-config segment.ms=1',
  ],
  [
    'configs --alter --topic p --set retention.ms=1d,segment.ms=2h',
    'configs --alter --topic p --add-config retention.ms=86400000,segment.ms=7200000',
  ],
  ['consume t -e --head 2', 'consume t -e --max-messages 2'],
  ['consume t --header a=null', `consume t --where 'header.a='\\''null'\\'''`],
  [
    'reset offset billing -t orders -p 1 --oldest -e',
    'groups reset billing --topic orders:1 --to-earliest',
  ],
  ['reset offset g -t t --offset 1700000000', 'groups reset g --topic t --to-offset 1700000000'],
  [
    'consume orders -k -t',
    'consume orders --formatter-property print.key=true --formatter-property print.timestamp=true',
  ],
  // kaf
  ['topic add-config orders retention.ms 5', 'topics alter orders --config retention.ms=5'],
  ['-b h:1 topics', 'topics list -b h:1'],
  // Confluent
  ['kafka consumer group lag list billing', 'lag billing'],
  ['consume -b orders', 'consume orders --from-beginning'],
  ['kafka topic produce t --parse-key --delimiter ,', 'produce t --key-separator ,'],
  // kcat
  ['-b h:1 -L -t orders', 'topics describe orders -b h:1'],
  ['-P -t users -l -K: users.txt', 'produce users -K: --input plain < users.txt'],
  ['-C -t t -f %k:%s\\n', `consume t --from-beginning -f '%k:%s\\n'`],
  ['-C -t t -o end', 'consume t --output plain -o end'],
  ['tail -f orders', 'consume orders --tail 10 --follow'],
  ['consume orders -f', 'consume orders --follow'],
  ['-G billing orders', 'consume orders --group billing'],
  // English
  ['topics purge orders', 'delete-records --topic orders'],
  ['purge orders --cluster staging', 'delete-records --topic orders --cluster staging'],
  ['count orders', 'consume orders --to end --output jsonl | wc -l'],
  ['consume orders -e --count', 'consume orders --output jsonl -e | wc -l'],
  ['size orders', 'topics describe orders'],
  ['groups rm a b', 'groups delete a b'],
  ['config set orders retention.ms=1d', 'topics alter orders --config retention.ms=1d'],
  ['consume orders --count 5', 'consume orders --max-messages 5'],
  ['lag billing --wait', 'lag billing --until-lag 0'],
  ['topics create orders 3', 'topics create orders --partitions 3'],
  ['tail -n 5 orders', 'consume orders --tail 5'],
  ['produce t --file a.txt --lines', 'produce t --input plain < a.txt'],
  ['stop broker 2', 'stop 2'],
  ['topics show orders', 'topics describe orders'],
  ['start --docker', 'start --help'],
  ["send orders it's", `produce orders 'it'\\''s'`],
  // Names that are also words of the table
  ['create topic users', 'topics create users'],
  ['delete topic messages', 'delete-records --topic TOPIC'],
  ['topics size messages', 'topics describe messages'],
  ['create topic new-topic', 'topics create new-topic'],
  // A replaced verb keeps its direction and every repetition, but no confirmation.
  ['groups rewind g --by 2 --execute', 'groups reset g --shift-by -2'],
  ['groups rewind g --by -2 -y', 'groups reset g --shift-by -2'],
  ['purge orders --yes', 'delete-records --topic orders'],
  ['cluster purge -y', 'reset'],
  ['dlq failed --execute', 'redrive failed'],
  ['group offsets rm g', 'consumer-groups --delete-offsets --group g --topic TOPIC'],
  ['topic delete -t a -t b', 'topics delete a b'],
  ['topics list --size', 'topics list'],
  ['peek test', 'consume test --to end --max-messages 10'],
  ['search orders delete', 'find orders delete'],
  ['topic consume orders -g billing', 'consume orders -g billing'],
  // A corrected spelling keeps the other options.
  ['group reset g --to-latest --execute', 'groups reset g --to-latest --execute'],
  ['groups reset g --by 2 --execute', 'groups reset g --shift-by 2 --execute'],
  [
    'groups reset g --to-earliest --topic a --topic b -p 0 -p 1',
    'groups reset g --to-earliest --topic a:0,1 --topic b:0,1',
  ],
  // Typos
  ['stauts --jsno', 'status --json'],
  ['topics lsit', 'topics list'],
])('jackdaw %s leads to jackdaw %s', async (typed, meant) => {
  expect(await suggest(typed)).toBe(`jackdaw ${meant}`)
})

test.each([
  ['xyzzy', 'nothing is close'],
  ['topics alter orders -r 9', 'the line is valid, so its own error stands'],
  ['consume messages -p 1 -o -5', 'the line is valid'],
  ['produce t two words', 'its own error explains the quotes'],
  ['run npm test --force', "the option is the other program's"],
  ['topics purge orders --partition 1', 'without the option, all partitions would be emptied'],
  ['topics purge orders --older-than 1d', 'without the option, all records would be deleted'],
  ['topics delete records a b -x', 'an option has no equivalent'],
  ['topic delete records a b', '"records" is not a name here'],
  ['topics purge -t a -t b -o 1 -p 0', 'only one topic would be trimmed'],
  ['topics peek --size', 'a verb is not a name'],
  ['topics --size list', 'a verb is not a name'],
  ['groups offsets billing --delete', 'the whole group would be deleted'],
  ['lag billing --delete', 'lag only looks'],
  ['config orders --compact', 'without a verb, an option is no reason for a change'],
  ['produce t --delimiter ---', 'its own error explains the three kinds of separator'],
  ['topics delte orders', 'a typo never leads to a deletion'],
  ['groups reset g --to-latest --exectue', 'a typo never confirms a change'],
])('jackdaw %s leads to no command: %s', async (typed) => {
  expect(await suggest(typed)).toBeNull()
})

test.each([
  ['groups rm billing --dry-run', /would report: delete doesn't support --dry-run/],
  ['tail orders -g billing', /would report: --tail can't be used with -g/],
  ['consume t --contains a -K: -D,', /would report: Found multiple arguments/],
  [
    'groups reset g --to-datetime 2027-01-04 --to 2027-01-05',
    /would report: --to-datetime takes one/,
  ],
  [
    'consumer-groups --reset-offsets --group g --to-offset 1 --to 5',
    /would report: --to-offset takes one/,
  ],
  ['count orders -g billing', /with a group it commits/],
  ['peek orders -g billing', /with a group it commits/],
  ['cat orders -X group.id=billing', /with a group it commits/],
  ['count orders --output pretty', /may not be one line/],
  ['groups rewind g --to 1h', /--by-duration 1h could move the group forward/],
  ['groups rewind g --to end', /--to-latest could move the group forward/],
  ['groups rewind g --to +2', /could move the group forward/],
  ['groups reset g --topic t --to noonish', /--to-datetime with 2026.*--by-duration/],
  ['topics trim orders -o 4 -p 0 -p 1', /once for each -p/],
  ['topics show -t orders --delete', /With --delete, .* would do something else/],
  ['ps --dismiss-losses', /would do something else/],
  ['topics delete o.3 --dry-run', /no preview/],
  ['topics delete --regex o.3', /unless a topic has exactly that name/],
  ['redrve', /"jackdaw redrive", but it would report: missing argument/],
  ['topics rename users people', /can't rename.*partitions and configs/],
  ['clone topic a b', /a pipe only copies records/],
  ['config set auto.create.topics.enable=false', /broker-1.properties.*start --override/],
  ['topic consume t -o @2026-11-25', /in your time zone/],
  ['topic consume t -o @1h', /as that long ago/],
  ['consume t --limit-messages 5', /not each partition/],
  ['consume t --filter-key user-*', /None takes a glob/],
  ['produce t v --headers a,b', /Repeat --header/],
  ['produce t --proto-file a.proto', /adds Confluent's prefix/],
  ['topics describe orders --all', /includes the defaults/],
])('jackdaw %s leads to no command, and says why', async (typed, note) => {
  const correction = (await correct(typed.split(' '), machine))!
  expect(correction.command).toBeNull()
  expect(correction.notes.join('\n')).toMatch(note)
})

test('checking a suggestion prints nothing', async () => {
  expect(await suggest('group seek billing --to end')).not.toBeNull()
  expect(machine.out() + machine.err()).toBe('')
})

test('an unknown action lists the short forms', async () => {
  expect(formatCorrection((await correct(['groups', 'frob', 'a', 'b'], machine))!)).toMatch(
    /^jackdaw groups: unknown command "frob"\n\n {2}jackdaw groups list[\s\S]*groups reset billing/,
  )
})

test("the user's words can't control the terminal", async () => {
  expect(formatCorrection((await correct(['purge', 'a\x1b[2J'], machine))!)).not.toContain('\x1b')
})

test('no phrase confirms a change', () => {
  expect(phrases.filter(([, ours]) => /--(yes|execute|force)/.test(ours ?? ''))).toEqual([])
})

test('no typo leads to a destructive command', async () => {
  for (const name of destructiveCommands) {
    expect(await findSyntax([name]), name).not.toBeNull()
    for (let at = 0; at < name.length; at++) {
      // The table knows `delete-record` as a phrase.
      for (const typo of [
        name.slice(0, at) + name.slice(at + 1),
        `${name.slice(0, at)}x${name.slice(at)}`,
      ])
        if (typo !== 'delete-record')
          expect(destructiveCommands, typo).not.toContain((await suggest(typo))?.split(' ')[1])
    }
  }
})

test.each(['dump', 'dump orders'])('jackdaw %s mentions dump-log', async (line) => {
  expect(formatCorrection((await correct(line.split(' '), machine))!)).toContain(
    'jackdaw dump-log --topic',
  )
})

test.each([
  'produce t --delay 200ms',
  'produce t --delay',
  'consume t --delay 1',
  'consume t --throughput 0.5',
  'console-producer --topic t --delay 1s',
  'console-consumer --topic t --delay 1s',
])('%s leads to --rate', async (line) => {
  expect(JSON.stringify(await correct(line.split(' '), machine))).toContain('to --rate')
})
