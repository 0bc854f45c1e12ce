import { expect, test } from 'vitest'
import { javaDouble } from '../../../src/base/java-double.ts'
import { javaUtf8 } from '../../../src/compat/java/text.ts'

test.each([
  { hex: '61', text: 'a', why: 'ASCII' },
  { hex: 'efbbbf61', text: '\ufeffa', why: 'a byte order mark is kept' },
  { hex: '61eda08062', text: 'a\ufffdb', why: 'an encoded surrogate is one error' },
  { hex: '61edb062', text: 'a\ufffdb', why: 'half of a surrogate is one error' },
  { hex: 'eda0', text: '\ufffd', why: 'a surrogate may be incomplete at the end' },
  { hex: 'ed9fbf', text: '\ud7ff', why: 'the character before the surrogates is valid' },
  { hex: 'f0edb0', text: '\ufffd\ufffd', why: 'the byte before a surrogate is another error' },
  { hex: 'e28261', text: '\ufffda', why: 'an incomplete character is one error' },
])('$hex is decoded as in Java: $why', ({ hex, text }) => {
  expect(javaUtf8(Buffer.from(hex, 'hex'))).toBe(text)
})

test.each([
  [Number.MIN_VALUE, '4.9E-324'],
  [2e23, '2.0E23'],
  [-Number.MAX_VALUE, '-1.7976931348623157E308'],
  [1e7, '1.0E7'],
  [123.5, '123.5'],
  [-0, '-0.0'],
])('%s is formatted as in Java', (value, text) => {
  expect(javaDouble(value)).toBe(text)
})
