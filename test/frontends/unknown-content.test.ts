import { describe, expect, test } from 'vitest'
import { isNotSimulated } from '../../src/harness/engine/failure.ts'
import { runScenario, scenario } from '../../src/index.ts'
import { etcdsim, writeTempFile } from './cli/run-cli.ts'

const UNITS = '/etc/systemd/system'
const REMOTE = { source: 'https://example.com/a' }
const LOCAL = { local: 'a' }

const etcdUnit = (lines = '', command = '/usr/bin/etcd') => ({
  name: 'kv.service',
  enabled: true,
  contents: `[Install]\nWantedBy=multi-user.target\n[Service]\nExecStart=${command} --data-dir=/var/lib/kv\n${lines}\n`,
})
const systemd = { units: [etcdUnit()] }

function butane(sections: object, version = '1.7.0'): string {
  const lines = Object.entries({ systemd, ...sections }).map(
    ([key, value]) => `${key}: ${JSON.stringify(value)}\n`,
  )
  return `variant: fcos\nversion: ${version}\n${lines.join('')}`
}
const ignition = (version: string, sections: object = {}) =>
  `${JSON.stringify({ ignition: { version }, systemd, ...sections })}\n`

/** Returns whether etcd has started, and the items that are skipped. */
function boot(userData: string) {
  const result = runScenario(
    scenario({
      cluster: { size: 1, 'user-data': userData },
      expect: [{ by: '3s', on: 'm1', journal: 'ready to serve client requests' }],
      duration: '3s',
    }),
  )
  const skipped = result.warnings.filter(({ kind }) => kind === 'not-simulated')
  return {
    starts: result.failures.every(isNotSimulated),
    items: skipped.map(({ subject }) => subject),
  }
}

const validate = (userData: string) => etcdsim('validate', writeTempFile('a.yaml', userData))

describe('versions', () => {
  test.each([ignition('3.5.0'), ignition('3.6.0'), butane({}, '1.6.0'), butane({})])(
    'boots a stable version, %#',
    async (userData) => {
      expect(boot(userData)).toEqual({ starts: true, items: [] })
      expect((await validate(userData)).err).toContain('no errors, no warnings')
    },
  )

  test.each([
    ['storage.future', 1, ignition('3.5.0', { storage: { future: 1 } })],
    ['storage.future', 4, butane({ storage: { future: 1 } })],
    ['boot_device', 4, butane({ boot_device: { layout: 'x86_64' } }, '1.3.0')],
    ['grub', 4, butane({ grub: { users: [] } }, '1.5.0')],
  ])('skips the key %s, which the schema lacks', async (key, line, userData) => {
    const { out, err } = await validate(userData)

    expect(boot(userData)).toEqual({ starts: true, items: [key] })
    expect(out).toContain(`a.yaml:${line}: The key ${key} is not simulated`)
    expect(err).toContain('no errors, 1 warning')
  })

  test('reports an unknown key of a version whose keys are all known', async () => {
    expect((await validate(butane({ grub: {} }, '1.4.0'))).out).not.toContain('not simulated')
  })

  test.each([
    ignition('3.7.0'),
    ignition('3.7.0-experimental'),
    butane({}, '1.8.0'),
    butane({}, '1.8.0-experimental'),
  ])('rejects any other version, %#', async (userData) => {
    const { out, err } = await validate(userData)

    expect(boot(userData).starts).toBe(false)
    expect(out).toContain('etcdsim does not know the')
    expect(err).toContain('1 error, no warnings')
  })
})

const tls = (key: string) => `ETCD_PEER_CERT_FILE=/etc/pki/a ETCD_PEER_KEY_FILE=${key}`

describe.each([REMOTE, LOCAL])('a file with the contents %j', (contents) => {
  const withFile = (path: string, units: readonly object[], inline = '') =>
    butane({
      systemd: { units },
      storage: {
        files: [
          { path, contents, overwrite: true },
          { path: '/etc/known', contents: { inline } },
        ],
      },
    })

  test.each([
    ['/etc/pki/a', `Environment=${tls('/etc/pki/a')}`, ''],
    ['/etc/pki/a', 'EnvironmentFile=/etc/known', tls('/etc/pki/a').replace(' ', '\n')],
    ['/etc/a.env', 'EnvironmentFile=/etc/a.env', ''],
    ['/etc/kv.env', 'EnvironmentFile=/etc/%p.env', ''],
    ['/etc/a.yml', 'EnvironmentFile=/etc/known', 'ETCD_CONFIG_FILE=/etc/a.yml'],
    ['/etc/hostname', 'Environment=ETCD_NAME=%H', ''],
    [`${UNITS}/kv.service.d/a.conf`, '', ''],
    [`${UNITS}/a.service`, '[Unit]\nRequires=a.service\nAfter=a.service', ''],
    [`${UNITS}/a.target`, '[Unit]\nRequires=a.target', ''],
  ])('exists at %s and warns, with %j', (path, lines, inline) => {
    expect(boot(withFile(path, [etcdUnit(lines)], inline))).toEqual({ starts: true, items: [path] })
  })

  test('warns if it is an enabled unit', () => {
    const units = [etcdUnit(), { name: 'a.service', enabled: true }]
    expect(boot(withFile(`${UNITS}/a.service`, units)).items).toEqual([`${UNITS}/a.service`])
  })

  test('does not warn if it is unrelated, or the program etcd', () => {
    const userData = withFile('/opt/bin/etcd', [etcdUnit('', '/opt/bin/etcd')])
    expect(boot(userData)).toEqual({ starts: true, items: [] })
    expect(boot(withFile('/etc/motd', [etcdUnit()]))).toEqual({ starts: true, items: [] })
  })

  test('does not provide another file', () => {
    expect(
      boot(withFile('/etc/pki/a', [etcdUnit(`Environment=${tls('/etc/pki/b')}`)])).starts,
    ).toBe(false)
  })
})

test('warns of a remote part that spec 2 appends', () => {
  const file = { filesystem: 'root', path: '/etc/a.env', mode: 420 }
  const files = [file, { ...file, append: true, contents: REMOTE }]
  const units = [etcdUnit('EnvironmentFile=/etc/a.env')]

  expect(boot(ignition('2.2.0', { storage: { files }, systemd: { units } })).items).toEqual([
    '/etc/a.env',
  ])
})

test('accepts local files that etcd does not read', async () => {
  const verification = { hash: `sha256-${'0'.repeat(64)}` }
  const userData = butane({
    passwd: { users: [{ name: 'core', ssh_authorized_keys_local: ['a.pub'] }] },
    ignition: { security: { tls: { certificate_authorities: [LOCAL, { local: 'b' }] } } },
    storage: { files: [{ path: '/etc/a', contents: { ...LOCAL, verification }, append: [LOCAL] }] },
  })

  expect(boot(userData)).toEqual({ starts: true, items: [] })
  expect((await validate(userData)).err).toContain('no errors, no warnings')
})

test.each([
  { systemd: { units: [{ name: 'a.service', contents_local: 'a' }] } },
  { storage: { trees: [LOCAL] } },
  { ignition: { config: { merge: [LOCAL] } } },
])('advises to run butane first for %j', async (sections) => {
  const { out, err } = await validate(butane(sections))

  expect(boot(butane(sections)).starts).toBe(false)
  expect(out).toContain('Run `butane --files-dir DIR` first')
  expect(out).toContain('[BUTANE_LOCAL_FILE]')
  expect(err).toContain('1 error, no warnings')
})
