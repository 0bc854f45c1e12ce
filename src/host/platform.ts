/** Selects the implementations in `windows/`. No code outside `src/host` may depend on it. */
export const isWindows = process.platform === 'win32'
export const isMacOs = process.platform === 'darwin'
