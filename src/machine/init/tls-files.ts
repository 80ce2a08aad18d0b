// Decides whether etcd finds its certificates in a container. A volume provides only what the host has.

import { type Files, hasPath, imageOf } from '../image/image.ts'
import { baseName, parentOf } from '../image/paths.ts'
import type { UnitDefinition } from '../systemd/unit.ts'
import type { SettingFile } from './container.ts'
import { mayChangePath } from './unit-commands.ts'

/**
 * A file is `missing` if the user-data has written it elsewhere, or has written the rest of its
 * directory. If the user-data leaves the directory empty, another tool may fill it: that is `unknown`.
 *
 * @param others - The paths of links, and of files whose content is not known.
 */
export function findSettingFile(
  { flag, hostPath }: SettingFile,
  { unit, files }: { readonly unit: UnitDefinition; readonly files: Files },
  others: readonly string[],
): 'present' | 'missing' | 'unknown' {
  if (hostPath === undefined) return 'missing'
  const paths = [...files.keys(), ...others]
  if (paths.includes(hostPath) || mayChangePath(hostPath, unit, files)) return 'present'
  if (paths.some((path) => baseName(path) === baseName(hostPath))) return 'missing'
  // An image has the certificates of public authorities.
  if (flag.endsWith('ca-file') && hasPath(imageOf(files), hostPath) !== false) return 'present'
  const isBeside = (path: string) => parentOf(path) === parentOf(hostPath)
  return paths.some(isBeside) ? 'missing' : 'unknown'
}
