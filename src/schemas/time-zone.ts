/** Turns Postgres's `+01` and strftime's `+0100` into `+01:00`, which `Date.parse` requires. */
export const expandZone = (zone: string): string =>
  zone === 'Z' ? zone : `${zone.slice(0, 3)}:${zone.length > 3 ? zone.slice(-2) : '00'}`
