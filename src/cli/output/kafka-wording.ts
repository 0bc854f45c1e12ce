/** Rewords what Kafka's brokers and parsers say in Java's way, for a person. */

const nouns = 'partition|replica|broker|record|operation|option|config|logger|type|attempt|topic'

const rules: readonly (readonly [RegExp, (...groups: string[]) => string])[] = [
  [
    new RegExp(`\\b(\\d+) (${nouns})\\(s\\)( are)?`, 'g'),
    (count, noun, verb = '') =>
      count === '1' ? `1 ${noun}${verb && ' is'}` : `${count} ${noun}s${verb}`,
  ],
  [new RegExp(`\\b(${nouns})\\(s\\)`, 'gi'), (noun) => `${noun}s`],
  [/Not a number of type (LONG|INT|SHORT)/g, () => 'expected a whole number, without a unit'],
  [/Not a number of type (DOUBLE)/g, () => 'expected a number'],
]

export const rewordKafkaText = (text: string): string =>
  rules.reduce(
    (reworded, [pattern, reword]) => reworded.replace(pattern, (_, ...groups) => reword(...groups)),
    text,
  )
