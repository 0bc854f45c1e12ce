import fs from 'node:fs'
import { expect, onTestFinished, test, vi } from 'vitest'
import { reportError } from '../../src/cli/program/report-error.ts'
import { findHome } from '../../src/cluster/home.ts'
import { explainFullDisk } from '../../src/cluster/start-failure.ts'
import { systemDisk } from '../../src/host/disk.ts'
import { isDiskFull, retryWhenFull } from '../../src/host/full-disk.ts'
import { PinnedFile } from '../../src/host/pinned-file.ts'
import { scriptedMachine } from '../cli/machine.ts'
import { createUnnamedError } from '../support/unnamed-error.ts'

const quota = createUnnamedError('EDQUOT')

test.each([
  ['a spent quota', quota, true],
  ['an error that a spent quota has caused', new Error('failed', { cause: quota }), true],
  ['another error without a name', createUnnamedError('ESTALE'), false],
])('whether the disk is full is known for %s', (_, error, isFull) => {
  expect(isDiskFull(error)).toBe(isFull)
})

test('a write that finds the quota spent is repeated once there is room', () => {
  const writeFile = vi.fn().mockImplementationOnce(() => {
    throw quota
  })
  retryWhenFull({ ...systemDisk, writeFile }, () => true).writeFile('f', Buffer.of())
  expect(writeFile).toHaveBeenCalledTimes(2)
})

test.each([
  ['the start', quota],
  ['the broker', new Error('EDQUOT: disk quota exceeded, write')],
])('a start names the quota if %s finds it spent', (_, error) => {
  expect(String(explainFullDisk(error, findHome('/h', {})))).toMatch(
    /quota on the disk of \/h is spent/,
  )
})

test("a command's error names the quota instead of an unknown error", () => {
  const machine = scriptedMachine()
  reportError(quota, machine, 'checkpoint')
  expect(machine.err()).toBe('jackdaw checkpoint: EDQUOT: disk quota exceeded, write\n')
})

test('a file with a stale handle is no longer in place', () => {
  const file = new PinnedFile(import.meta.filename)
  onTestFinished(() => file.close())
  const stat = vi.spyOn(fs, 'fstatSync').mockImplementation(() => {
    throw createUnnamedError('ESTALE')
  })
  onTestFinished(() => stat.mockRestore())
  expect(file.isInPlace()).toBe(false)
})
