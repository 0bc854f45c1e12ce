import {
  closeSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  statSync,
  writeSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { logBytesMax, withRotation } from '../../src/broker/log-rotation.ts'
import { systemDisk } from '../../src/host/disk.ts'

test('a running broker keeps its latest lines in two files of limited size', () => {
  const directory = mkdtempSync(join(tmpdir(), 'jackdaw-log-'))
  const path = join(directory, 'broker-1.log')
  const descriptor = openSync(path, 'a')
  onTestFinished(() => {
    closeSync(descriptor)
    rmSync(directory, { recursive: true })
  })
  const output = withRotation(
    { write: (text) => void writeSync(descriptor, String(text)) },
    systemDisk,
    path,
  )
  const numbers = Array.from({ length: 25 }, (_, i) => i)
  for (const number of numbers) output.write(`${String(number).padEnd(logBytesMax / 10 - 1)}\n`)
  const kept = [`${path}.1`, path].map((file) => readFileSync(file, 'utf8')).join('')
  expect(kept.trim().split('\n').map(Number)).toEqual(numbers.slice(10))
  expect(statSync(`${path}.1`).size).toBe(logBytesMax)
})
