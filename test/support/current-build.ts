/** End-to-end tests run dist/, so it must match the sources. */
import type { TestProject } from 'vitest/node'
import { buildIfStale } from '../../scripts/dist.mjs'

export function setup(project: TestProject): void {
  buildIfStale()
  project.onTestsRerun(() => buildIfStale())
}
