import { expect, test } from 'vitest'
import { decodeBase64 } from '../../../src/compat/java/base64.ts'

test.each([
  ['', ''],
  ['YQ==', 'a'],
  ['YQ', 'a'],
  ['YWI=', 'ab'],
  ['YWJj', 'abc'],
])('"%s" is decoded as "%s"', (text, decoded) => {
  expect(decodeBase64(text).toString()).toBe(decoded)
})

test.each([
  ['a', 'Input byte[] should at least have 2 bytes for base64 bytes'],
  ['a!b', 'Illegal base64 character 21'],
  ['YWJjY', 'Last unit does not have enough valid bits'],
  ['YQ=', 'Input byte array has wrong 4-byte ending unit'],
  ['YWJj=', 'Input byte array has wrong 4-byte ending unit'],
  ['YWI=YWI=', 'Input byte array has incorrect ending byte at 4'],
])('"%s" is refused in plain words, and with Java’s message for scripts', (text, message) => {
  const decode = () => decodeBase64(text)
  expect(decode).toThrow('the value is not valid base64')
  expect(decode).toThrow(
    expect.objectContaining({ exception: expect.objectContaining({ text: message }) }),
  )
})
