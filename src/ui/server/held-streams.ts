/**
 * A browser has six connections to a server for all its windows, and an endless answer holds one.
 * If too many do, they end early and their pages ask again, so that other requests get a turn.
 */

/** The limit is per server, whichever clusters the pages show, and a process has one server. */
const held = { watch: 0, live: 0 }
const heldMax = 3

/** Counts a stream while `run` runs. Updates give way first, because they are cheap to poll. */
export async function holdStream<T>(
  kind: keyof typeof held,
  run: (isCrowded: () => boolean) => Promise<T>,
): Promise<T> {
  held[kind]++
  try {
    return await run(() => held.live + (kind === 'watch' ? held.watch : 0) > heldMax)
  } finally {
    held[kind]--
  }
}
