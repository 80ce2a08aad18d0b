import { parseEtcdVersion } from '../../base/version.ts'
import type { FuzzOptions } from '../scenario/scenario.ts'

/** Returns the name of a fuzz scenario, such as `fuzz:3.4`. Commands accept it in place of a file. */
export const formatFuzzName = ({ etcdVersion, allowQuorumLoss }: FuzzOptions): string =>
  `fuzz:${etcdVersion}${allowQuorumLoss ? ':allow-quorum-loss' : ''}`

/** Parses the name of a fuzz scenario. Returns undefined for any other string. */
export function parseFuzzName(name: string): FuzzOptions | undefined {
  const [, version = '', suffix] = /^fuzz:(\d\.\d)(:allow-quorum-loss)?$/.exec(name) ?? []
  const etcdVersion = parseEtcdVersion(version)
  if (etcdVersion === undefined) return undefined
  return { etcdVersion, allowQuorumLoss: suffix !== undefined }
}
