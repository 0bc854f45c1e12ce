/**
 * Finds the brokers that Jackdaw has had in a directory, including removed ones. A name such as
 * `broker-1.properties` or `logs/broker-2.log` proves nothing, because users of Kafka have those too.
 */

import { X509Certificate } from 'node:crypto'
import { dirname } from 'node:path'
import { orNull } from '../base/or-null.ts'
import { bootPath, lastRunPath, logEndsPath } from '../broker/history-files.ts'
import { hasJackdawFiles, skimClusterId } from '../broker/log-directory-files.ts'
import { findKind, isFile, listFiles, readStart } from '../host/files.ts'
import {
  additionPath,
  authorityPrefix,
  certificatePath,
  dataPath,
  type Home,
  historyPath,
  logPath,
  propertiesPath,
  revertedPath,
  statusFilePath,
} from './home.ts'
import { recordPath } from './settings/overrides.ts'

const startBytes = 64 * 1024

export function listOwnBrokers(home: Home): number[] {
  const paths = [propertiesPath, dataPath, logPath, historyPath, certificatePath, statusFilePath]
  const numbers = paths
    .flatMap((findPath) => listFiles(dirname(findPath(home, 0))))
    .flatMap((name) => /^(?:broker-)?(\d{1,10})(?:\.|$)/.exec(name)?.[1] ?? [])
    .map(Number)
  return [...new Set(numbers)].filter((id) => isOwnBroker(home, id)).sort((a, b) => a - b)
}

/** Undefined if no broker has been formatted in the directory itself. */
export const findClusterId = (home: Home): string | undefined =>
  listOwnBrokers(home).flatMap((id) => skimClusterId(dataPath(home, id)) ?? [])[0]

function isOwnBroker(home: Home, id: number): boolean {
  const matches = (path: string, pattern: RegExp) => {
    const text = readStart(path, startBytes)
    return text !== null && pattern.test(text)
  }
  const history = historyPath(home, id)
  return (
    matches(propertiesPath(home, id), /^\s*jackdaw\./m) ||
    // A power failure can leave the new file empty.
    (matches(propertiesPath(home, id), /^[\s\0]*$/) && findKind(dataPath(home, id)) !== null) ||
    hasJackdawFiles(dataPath(home, id)) ||
    [bootPath, lastRunPath, logEndsPath].some((findPath) => isFile(findPath(history))) ||
    [additionPath, revertedPath].some((findPath) => isFile(findPath(home, id))) ||
    matches(recordPath(home, id), /"overrides":\[/) ||
    matches(history, /^\{"at":\d+,"groupId":/) ||
    matches(logPath(home, id), /^(\{"level":"\w+","time":"[^"]+","node":|jackdaw broker: )/m) ||
    isOwnCertificate(readStart(certificatePath(home, id), startBytes))
  )
}

function isOwnCertificate(pem: string | null): boolean {
  return (
    orNull(() => pem !== null && new X509Certificate(pem).issuer.includes(authorityPrefix)) ?? false
  )
}
