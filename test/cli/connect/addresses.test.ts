import { expect, test } from 'vitest'
import { parseAddresses } from '../../../src/cli/connect/addresses.ts'

test.each([
  { text: 'localhost', sentence: 'the port is missing: localhost:9092' },
  { text: 'a:9092, b.example:', sentence: 'the port is missing: b.example:9092' },
  { text: '[::1]', sentence: 'the port is missing: [::1]:9092' },
  { text: '::1', sentence: 'an IPv6 address needs brackets: [::1]:9092' },
  { text: '::1:9093', sentence: 'an IPv6 address needs brackets: [::1]:9093' },
  { text: '2001:db8::1234', sentence: 'an IPv6 address needs brackets: [2001:db8::1234]:9092' },
  { text: ':90922', sentence: '90922 is not a valid port' },
  { text: ':', sentence: '":" is not a valid address' },
  { text: '', sentence: '"" is not a valid address' },
  { text: 'localhost:90922', sentence: '90922 is not a valid port' },
  {
    text: 'a:9092;b:9092',
    sentence:
      '"a:9092;b:9092" is not a valid address: use HOST:PORT, and separate multiple addresses with commas and no spaces',
  },
])('the address "$text" is explained at a terminal: $sentence', ({ text, sentence }) => {
  expect(() => parseAddresses(text)).toThrow(sentence)
})

// Apache Kafka 4.4 connects to localhost for each address without a host.
test.each([
  { text: ':9092', hosts: ['localhost'] },
  { text: 'PLAINTEXT://:9092', hosts: ['localhost'] },
  { text: '[]:9092', hosts: ['localhost'] },
  { text: 'a:9092, :9092,[::1]:9092', hosts: ['a', 'localhost', '::1'] },
])('the address "$text" leads to $hosts', ({ text, hosts }) => {
  expect(parseAddresses(text)).toEqual(hosts.map((host) => ({ host, port: 9092 })))
})
