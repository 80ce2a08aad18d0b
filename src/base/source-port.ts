// The simulated network has no source ports, but the messages of real programs name them.

/** Linux's default range of ephemeral ports. */
const FIRST_PORT = 32_768
const PORT_COUNT = 28_232

/** Returns a source port for log lines, derived from the ID of the exchange or connection. */
export const localPort = (id: number): number => FIRST_PORT + (id % PORT_COUNT)

/** Returns the port that follows `now` after `times` steps like the one from `before` to `now`. */
export const extrapolatePort = (before: number, now: number, times: number): number =>
  localPort(now - FIRST_PORT + (now - before + PORT_COUNT) * times)
