// Every kind of fault in the catalogue takes effect through `check` and `exec`. Both fail if no
// fault does.

import { expect, test } from 'vitest'
import { check } from '../../src/frontends/testing/testing.ts'
import { FAULT_KINDS, type FaultKind } from '../../src/search/faults/catalogue.ts'
import { etcdsim, writeTempFile } from '../frontends/cli/run-cli.ts'

/** Has a token, a lease and several revisions, and ignores errors. Its source is also the command. */
async function client(url: string, pauseMs: number): Promise<void> {
  let token = ''
  const post = async (path: string, message: object) => {
    const signal = AbortSignal.timeout(2000)
    const headers = token ? { authorization: token } : {}
    const request = { method: 'POST', body: JSON.stringify(message), headers, signal }
    const response = fetch(`${url}/v3/${path}`, request).then((one) => one.json())
    return Object(await response.catch(() => undefined))
  }
  token = (await post('auth/authenticate', { name: 'root', password: 'secret' })).token
  await post('lease/grant', { ID: 1, TTL: 60 })
  for (let count = 0; count < 6; count += 1) {
    await post('kv/put', { key: 'YQ==', lease: 1 })
    await new Promise((resolve) => setTimeout(resolve, pauseMs))
  }
}

const ENABLE_AUTH = ['user add root:secret', 'user grant-role root root', 'auth enable']

function scenarioFor(kind: FaultKind) {
  const commands = kind === 'expire auth-tokens' ? ENABLE_AUTH : []
  // A full disk is noticed only when etcd creates a file.
  const flags = kind === 'full-disk' ? ['--snapshot-count=1'] : []
  return {
    cluster: {
      size: 3,
      bootstrap: kind.includes('discovery') ? 'discovery' : kind === 'dns' ? kind : 'static',
      flags,
    },
    steps: commands.map((etcdctl, index) => ({ at: `${7 + index}s`, etcdctl })),
  } as const
}

test.each(FAULT_KINDS)('%s takes effect through check', async (kind) => {
  const from = kind.includes('discovery') ? 'power-on' : 'up'
  const options = { seed: 1, runs: 1, hosts: ['app'], from, faults: { kinds: [kind] } } as const

  const { faults } = await check(scenarioFor(kind), options, async (world) => {
    await world.advance('10s')
    await world.runApp(() => client(world.url('m1'), 3000), { on: ['app'] })
  })

  expect(faults.effective).toBeGreaterThan(0)
})

/** A command starts after discovery, and the simulation does not see its idle connections. */
const NOT_FOR_COMMANDS: readonly FaultKind[] = [
  'discovery',
  'expire discovery-history',
  'idle-drop',
]

test.concurrent.each(FAULT_KINDS.filter((kind) => !NOT_FOR_COMMANDS.includes(kind)))(
  '%s takes effect through exec',
  async (kind) => {
    // These tests run at once, so each needs a file of its own.
    const file = writeTempFile(
      `${kind.replaceAll(' ', '-')}.yaml`,
      JSON.stringify({ ...scenarioFor(kind), duration: '15s' }),
    )
    // A run removes at most one member, and the command may have ended by then.
    const runs = kind === 'etcdctl member remove' ? '6' : '2'
    const options = ['--scenario', file, '--kind', kind, '--max-faults', '8', '--runs', runs]
    const script = `(${client})(process.env.ETCD_ENDPOINTS.split(',')[0], 150)`

    const { code, out, err } = await etcdsim(
      'exec',
      ...options,
      '--',
      process.execPath,
      '-e',
      script,
    )

    expect(code, out + err).toBe(0)
  },
)
