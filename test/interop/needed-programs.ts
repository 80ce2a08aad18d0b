import { spawnSync } from 'node:child_process'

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
