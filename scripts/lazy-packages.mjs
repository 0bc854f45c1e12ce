// The packages that `lazily` loads at their first use.

/** Packages with native code. They find files of their own at run time, so no bundle holds them. */
export const nativePackages = ['@node-rs/crc32', 'snappy', 'lz4-napi', '@toondepauw/node-zstd']

/** Each of these becomes a file of dist/, because archives and wheels install only native ones. */
export const bundledPackages = ['@aws-sdk/credential-providers', 're2js', 'string-width']
