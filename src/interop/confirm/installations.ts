// Finds the real etcd programs that the user has supplied.

import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { delimiter, join, resolve } from 'node:path'
import { throwIssue } from '../../base/errors.ts'
import { type EtcdVersion, parseEtcdVersion } from '../../base/version.ts'

/** One release of etcd on this host. */
export interface Installation {
  readonly version: EtcdVersion
  /** The patch release that the server reports, such as 3.5.30. */
  readonly release: string
  /** The absolute path of the directory that holds etcd, etcdctl and perhaps etcdutl. */
  readonly directory: string
}

/** @throws {SimError} CONFIRM_NO_ETCD if the directory lacks a working etcd or etcdctl. */
export function readInstallation(directory: string): Installation {
  return (
    inspect(directory) ??
    throwIssue({
      code: 'CONFIRM_NO_ETCD',
      message: `${directory} does not contain etcd and etcdctl of a simulated version.`,
      hint: 'Name the directory of an unpacked release, in which "./etcd --version" works.',
    })
  )
}

/** Returns the installations on a search path, in its order. */
export const findInstallations = (path: string): readonly Installation[] =>
  path.split(delimiter).flatMap((directory) => (directory && inspect(directory)) || [])

function inspect(relative: string): Installation | undefined {
  const directory = resolve(relative)
  if (!existsSync(join(directory, 'etcdctl'))) return undefined
  const { stdout } = spawnSync(join(directory, 'etcd'), ['--version'], {
    encoding: 'utf8',
    env: {},
  })
  const release = /^etcd Version: (\S+)/.exec(stdout ?? '')?.[1] ?? ''
  const version = parseEtcdVersion(release)
  return version && { version, release, directory }
}
