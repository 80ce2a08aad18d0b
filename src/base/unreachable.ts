/** Marks the default case of an exhaustive `switch`, so that a missing case is a compile error. */
export function unreachable(value: never): never {
  throw new Error(`Unhandled case ${JSON.stringify(value)}. This is a bug in etcdsim.`)
}
