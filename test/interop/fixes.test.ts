// Breaks real clusters as the troubleshooting scenarios do, and pastes the printed fix into bash.
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { loadScenario, runScenario } from '../../src/node.ts'
import { run } from './child.ts'

/**
 * All machines share this host, so each has a directory, and these functions confine `etcd`, `pkill`
 * and `pgrep` to the process whose ID is in it. A wildcard listener gets the machine's address.
 */
const PRELUDE = `
set -e
etcd() {
  local url host
  for url in "$@"; do case $url in --advertise-client-urls=*) host=\${url#*//}; host=\${host%:*};; esac; done
  echo $BASHPID >pid
  ETCD_LISTEN_PEER_URLS=http://$host:2380 ETCD_LISTEN_CLIENT_URLS=http://$host:2379 \\
    exec setpriv --pdeathsig KILL etcd "$@" >>log 2>&1
}
pkill() { kill $(cat pid) 2>/dev/null || true; }
pgrep() { kill -0 $(cat pid) 2>/dev/null; }
retry() { until "$@"; do sleep 1; done; }
`

/** Converts the steps of a scenario to shell. Rebooting stops etcd; its new flags move it. */
function toShell(file: string): readonly string[] {
  return loadScenario(file).steps.flatMap(({ actions }) =>
    actions.flatMap((action) => {
      if (action.kind === 'start')
        return [`# On ${action.machine}:`, `etcd ${action.args.join(' ')} &`]
      if (action.kind === 'etcdctl')
        return [`retry etcdctl ${action.args.join(' ')} --endpoints=10.0.0.1:2379`]
      if (action.kind !== 'kill' && action.kind !== 'reboot')
        throw new Error(`Cannot run ${action.kind}`)
      const name = action.machine
      const served = `retry etcdctl endpoint health --endpoints=10.0.0.${name.slice(1)}:2379`
      const isRunning = action.kind === 'kill'
      return [
        `# On ${name}:`,
        ...(isRunning ? [served] : ['sleep 1']),
        'kill -9 $(cat pid) || true; while pgrep; do sleep 1; done',
      ]
    }),
  )
}

test.concurrent.for([
  {
    name: 'new-addresses',
    members: ['10.0.1.1', '10.0.1.2', '10.0.1.3'],
    key: 'orders',
    network: 71,
  },
  {
    name: 'grown-by-flag',
    members: ['10.0.0.1', '10.0.0.2', '10.0.0.3'],
    key: 'orders',
    network: 72,
  },
  { name: 'typo-on-joiner', members: ['10.0.0.1', '10.0.0.4'], key: 'orders', network: 73 },
  { name: 'lists-differ', members: ['10.0.0.1', '10.0.0.2'], key: null, network: 74 },
])(
  'the printed fix for $name works on real etcd',
  { timeout: 300_000 },
  async ({ name, members, key, network }) => {
    const file = `docs/troubleshooting/${name}.yaml`
    const fix = runScenario(loadScenario(file))
      .verifyFixes()
      .flatMap(({ commands }) => commands)
    const folder = mkdtempSync(join(tmpdir(), 'etcdsim-fixes-'))
    for (const machine of ['m1', 'm2', 'm3', 'm4']) mkdirSync(join(folder, machine))
    const checks = [
      `retry etcdctl put after fixed --endpoints=${members[0]}:2379`,
      ...members.flatMap((host) =>
        ['after', ...(key === null ? [] : [key])].map(
          (wanted) =>
            `retry etcdctl get ${wanted} --print-value-only --endpoints=${host}:2379 >>${folder}/values`,
        ),
      ),
    ]
    // The problem must have developed before the fix begins, as it has in the scenario.
    const settle =
      name === 'new-addresses' ? [] : ['retry etcdctl endpoint health --endpoints=10.0.0.1:2379']
    const script = [PRELUDE, ...toShell(file), 'sleep 8', ...settle, ...fix, ...checks]
      .join('\n')
      .replace(/^# On (\w+):$/gm, `cd ${folder}/$1`)
      .replaceAll(/\b10\.0\.(?=\d)/g, `127.${network}.`)
    try {
      const { code, err } = await run(['timeout', '280', 'bash', '-c', script])
      const logs = readdirSync(folder, { recursive: true, encoding: 'utf8' })
        .filter((path) => path.endsWith('/log'))
        .map((path) => readFileSync(join(folder, path), 'utf8').slice(-600))

      expect(code, [err.slice(-1500), ...logs].join('\n')).toBe(0)
      expect(readFileSync(join(folder, 'values'), 'utf8')).toBe(
        (key === null ? 'fixed\n' : 'fixed\n42\n').repeat(members.length),
      )
    } finally {
      rmSync(folder, { recursive: true, force: true, maxRetries: 5 })
    }
  },
)
