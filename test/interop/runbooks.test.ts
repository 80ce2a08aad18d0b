// Causes the problem of each runbook's scenario on real etcd, and runs the commands of its page.
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { type Command, loadRunbook, RUNBOOK_NAMES, toCommand } from '../support/runbooks.ts'
import { run } from './child.ts'
import { RELEASES } from './releases.ts'

/**
 * Implements the conventions of docs/runbooks/README.md. All machines share this host, so each has a
 * directory and a loopback address, and `systemctl` signals only the process whose ID is there.
 */
const PRELUDE = `
set -e
on() {
  cd "$ROOT/$1"; name=$1; host=10.0.0.\${1#m}
  export ETCDCTL_ENDPOINTS=$host:2379
  # Snapshots are available on every machine, as in the simulation.
  cp -n ../*/*.db . 2>/dev/null || true
}
etcd() {
  echo $BASHPID >pid
  exec setpriv --pdeathsig KILL etcd --name=$name --data-dir=/var/lib/etcd \\
    --listen-peer-urls=http://$host:2380 --initial-advertise-peer-urls=http://$host:2380 \\
    --listen-client-urls=http://$host:2379 --advertise-client-urls=http://$host:2379 "$@" >>log 2>&1
}
systemctl() {
  # The page asks for ten seconds between a start and a stop.
  if [ $1 = stop ]; then sleep 10; kill $(cat pid); else kill -9 $(cat pid); fi
  wait $(cat pid) || true
}
etcdctl() { until command etcdctl "$@"; do sleep 1; done; }
command -v etcdutl >/dev/null || etcdutl() { command etcdctl "$@"; }
id_of() { etcdctl member list | grep -F "//10.0.0.\${1#m}:2380" | cut -d, -f1; }
`

const toShell = ([machine, line]: Command): string =>
  `on ${machine}; ${line.replace(/\$(m\d)/, '$(id_of $1)')}`

const CASES = RELEASES.flatMap((release) => RUNBOOK_NAMES.map((name) => ({ name, ...release })))

test.concurrent.for(CASES.map((own, index) => ({ ...own, network: 81 + index })))(
  'the runbook $name works on etcd $release',
  { timeout: 300_000 },
  async ({ name, directory, network }) => {
    const { scenario, problem, commands } = loadRunbook(name)
    const stored = scenario.expect
      .flatMap(({ assertions }) => assertions)
      .filter((assertion) => assertion.kind === 'store')
    const checks = stored.map(
      ({ on, key }): Command => [on, `etcdctl get ${key} --print-value-only >>../values`],
    )
    const root = mkdtempSync(join(tmpdir(), 'etcdsim-runbook-'))
    for (const machine of scenario.machines) mkdirSync(join(root, machine.name))
    const script = [PRELUDE, ...[...problem.map(toCommand), ...commands, ...checks].map(toShell)]
      .join('\n')
      .replaceAll('10.0.0.', `127.${network}.0.`)
      .replaceAll('/var/lib/etcd', 'data')
    const PATH = `${directory}:${process.env.PATH}`
    try {
      const { code, err } = await run(['timeout', '280', 'bash', '-c', script], {
        env: { ROOT: root, PATH },
      })

      expect(code, err.slice(-3000)).toBe(0)
      expect(readFileSync(join(root, 'values'), 'utf8')).toBe(
        stored.map(({ value }) => `${value}\n`).join(''),
      )
    } finally {
      rmSync(root, { recursive: true, force: true, maxRetries: 5 })
    }
  },
)
