// The releases of real etcd that the tests can run.

import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { type Installation, readInstallation } from '../../src/interop/confirm/installations.ts'
import { requireInput } from '../support/required-input.ts'

/** Test titles include the patch release. */
export type Release = Installation & { readonly version: '3.4' | '3.5' | '3.6' | '3.7' }

function inspect(version: Release['version'], directory: string): Release {
  const found = readInstallation(directory)
  if (found.version === version) return { ...found, version }
  throw new Error(`The tests need etcd ${version} in ${directory}, which has ${found.release}.`)
}

/** The installed etcd. */
export const ETCD_34 = inspect(
  '3.4',
  dirname(execFileSync('which', ['etcd'], { encoding: 'utf8' }).trim()),
)

const DIRECTORY_35 = process.env.ETCDSIM_ETCD_35 ?? ''

/** 3.5.30, or 3.5.16 if the fetch script had to fall back. Undefined if the input is waived. */
export const ETCD_35 = requireInput({
  name: 'etcd-3.5',
  isPresent: DIRECTORY_35 !== '' && existsSync(join(DIRECTORY_35, 'etcdutl')),
  hint: 'Run scripts/fetch-etcd-3.5.sh DIR and set ETCDSIM_ETCD_35=DIR/usr/bin.',
})
  ? inspect('3.5', DIRECTORY_35)
  : undefined

/** Debian has no build of 3.6 or 3.7, so they are tested only if the environment names them. */
const inspectOptional = (version: Release['version'], directory = '') =>
  directory === '' ? undefined : inspect(version, directory)

export const RELEASES: readonly Release[] = [
  ETCD_34,
  ETCD_35,
  inspectOptional('3.6', process.env.ETCDSIM_ETCD_36),
  inspectOptional('3.7', process.env.ETCDSIM_ETCD_37),
].filter((release) => release !== undefined)
