import { parseEtcdVersion } from '../../base/version.ts'
import { FUZZ_KINDS, type FuzzOptions } from '../../harness/scenario/fuzz-options.ts'

/**
 * Returns the name of a fuzz scenario, such as `fuzz:3.4` or `fuzz:3.6:bootstrap:membership`.
 * Commands accept it in place of a file.
 */
export const formatFuzzName = ({ etcdVersion, kinds = [] }: FuzzOptions): string =>
  ['fuzz', etcdVersion, ...kinds].join(':')

/** Parses the name of a fuzz scenario. Returns undefined for any other string. */
export function parseFuzzName(name: string): FuzzOptions | undefined {
  const [, version = '', suffix = ''] = /^fuzz:(\d\.\d)((?::[a-z2-]+)*)$/.exec(name) ?? []
  const etcdVersion = parseEtcdVersion(version)
  const words = suffix.split(':').slice(1)
  const kinds = FUZZ_KINDS.filter((kind) => words.includes(kind))
  const isKnown = (word: string) => kinds.some((kind) => kind === word)
  if (etcdVersion === undefined || !words.every(isKnown)) return undefined
  return { etcdVersion, ...(kinds.length > 0 ? { kinds } : {}) }
}
