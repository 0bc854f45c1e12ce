import { expect, test } from 'vitest'
import { parseAddresses } from '../../../src/cli/connect/addresses.ts'

test.each([
  { text: 'localhost', sentence: 'the port is missing: localhost:9092' },
  { text: 'a:9092, b.example:', sentence: 'the port is missing: b.example:9092' },
  { text: '[::1]', sentence: 'the port is missing: [::1]:9092' },
  { text: '::1', sentence: 'an IPv6 address needs brackets: [::1]:9092' },
  { text: '::1:9093', sentence: 'an IPv6 address needs brackets: [::1]:9093' },
  { text: '2001:db8::1234', sentence: 'an IPv6 address needs brackets: [2001:db8::1234]:9092' },
  { text: 'localhost:90922', sentence: '90922 is not a valid port' },
  {
    text: 'a:9092;b:9092',
    sentence:
      '"a:9092;b:9092" is not a valid address: use HOST:PORT, and separate multiple addresses with commas and no spaces',
  },
])('the address "$text" is explained at a terminal: $sentence', ({ text, sentence }) => {
  expect(() => parseAddresses(text)).toThrow(sentence)
})
