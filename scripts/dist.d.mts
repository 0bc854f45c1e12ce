export interface Bundler {
  bundle(): Promise<{ files: Map<string, string>; sourceMaps: Map<string, string> }>
}

export function writeBuild(bundler: Bundler, root?: string): Promise<void>
export function isBuildStale(root?: string): boolean
export function buildIfStale(root?: string): void
