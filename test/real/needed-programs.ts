import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import type { ExternalInput } from '../support/required-input.ts'

export const isInstalled = (program: string): boolean => spawnSync('which', [program]).status === 0

/** Needed by a few tests only. */
export const KUBERNETES: ExternalInput = {
  name: 'kubernetes',
  isPresent: isInstalled('kube-apiserver'),
  hint: "Put kube-apiserver on the PATH, for example from conda-forge's kubernetes-server.",
}

export const PYTHON_INPUT: ExternalInput = {
  name: 'python',
  isPresent: existsSync('/usr/lib/python3/dist-packages/etcd3'),
  hint: 'On Debian, install python3-etcd3.',
}

/** The external programs that these tests need, with their Debian packages. */
const NEEDED = [
  { program: 'etcd', package: 'etcd-server' },
  { program: 'etcdctl', package: 'etcd-client' },
  { program: 'curl', package: 'curl' },
  { program: 'setpriv', package: 'util-linux' },
] as const

/**
 * Global setup: aborts the run if a required program is missing.
 *
 * @throws {Error} naming the missing programs and the command that installs them.
 */
export default function checkPrograms(): void {
  const missing = NEEDED.filter(
    ({ program }) => spawnSync(program, ['--version']).error !== undefined,
  )
  if (missing.length === 0) return
  const programs = missing.map(({ program }) => program).join(' and ')
  const packages = missing.map((entry) => entry.package).join(' ')
  throw new Error(
    `${programs} cannot be started. On Debian: apt-get install --no-install-recommends ${packages} (the simulated version is 3.4.23).`,
  )
}
