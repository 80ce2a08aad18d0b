// The line, the edit and the excerpt that `diagnose` prints for a mistake in a deployment file.
import { describe, expect, test } from 'vitest'
import { etcdsim, writeTempFile } from '../run-cli.ts'

const diagnose = (text: string, ...options: readonly string[]) =>
  etcdsim('diagnose', writeTempFile('input', text), ...options)

async function findFirst(text: string, ...options: readonly string[]) {
  const { out } = await diagnose(text, '--json', ...options)
  return JSON.parse(out).findings[0]
}

const lines = (...all: readonly string[]): string => `${all.join('\n')}\n`

describe('the reported line is that of', () => {
  test('the setting that the edit changes, not of one that it keeps', async () => {
    const input = lines(
      'ETCD_NAME=a',
      'ETCD_LISTEN_PEER_URLS=http://10.0.0.1:2380',
      'ETCD_INITIAL_ADVERTISE_PEER_URLS=http://10.0.0.1:2379',
      'ETCD_INITIAL_CLUSTER=a=http://10.0.0.1:2380',
    )

    expect(await findFirst(input)).toMatchObject({ name: 'peer-url-mismatch', line: 3 })
  })

  test('the setting that the cause names, if there is no edit', async () => {
    const input = lines('ETCD_NAME=a', 'ETCD_DATA_DIR=/data', 'ETCD_QUOTA_BACKEND_BYTES=4GB')

    expect(await findFirst(input)).toMatchObject({ name: 'invalid-flag-value', line: 3 })
  })

  test('the error in invalid user-data', async () => {
    const input = lines('variant: flatcar', 'version: 1.0.0', 'systemd:', '  units: 3')

    expect(await findFirst(input)).toMatchObject({ name: 'invalid-cloud-config', line: 4 })
  })
})

describe('a verified edit', () => {
  test('replaces every flag that has a successor', async () => {
    const input = lines(
      '[Service]',
      'ExecStart=/usr/bin/etcd --data-dir=/data \\',
      '  --experimental-initial-corrupt-check=true \\',
      '  --experimental-watch-progress-notify-interval=5s \\',
      '  --name=a',
    )

    const { fix } = await findFirst(input, '--etcd-version=3.7')

    expect(fix.diff).toMatch(/^\+.*--feature-gates=InitialCorruptCheck=true/m)
    expect(fix.diff).toMatch(/^\+.*--watch-progress-notify-interval=5s/m)
  })

  test('adds https to the advertised URL of a member that has certificates', async () => {
    const input = lines(
      'name: a',
      'listen-peer-urls: https://10.0.0.1:2380',
      'initial-advertise-peer-urls: http://10.0.0.1:2380',
      'initial-cluster: a=https://10.0.0.1:2380',
      'peer-transport-security:',
      '  auto-tls: true',
    )

    const { cause, fix } = await findFirst(input)

    expect(cause).not.toContain('Without certificates')
    expect(fix.diff).toContain('+initial-advertise-peer-urls: https://10.0.0.1:2380')
  })

  test('removes a flag whose value is in escaped quotes', async () => {
    const input = lines(
      '[Service]',
      'Environment=ETCD_NAME=a',
      'ExecStart=/bin/bash -c "/usr/bin/etcd --name=\\"$ETCD_NAME\\" --data-dir=/data"',
    )

    const { fix } = await findFirst(input, '--etcd-version=3.6')

    expect(fix.diff).toContain('+ExecStart=/bin/bash -c "/usr/bin/etcd --data-dir=/data"')
  })
})

const pod = (...container: readonly string[]): string =>
  lines(
    'apiVersion: v1',
    'kind: Pod',
    'metadata: { name: kv }',
    'spec:',
    '  containers:',
    '    - name: etcd',
    '      image: registry.k8s.io/etcd:3.5.9-0',
    ...container.map((line) => `      ${line}`),
  )

describe('variables from a Secret', () => {
  const FROM_SECRET = 'envFrom: [secretRef: { name: s }]'

  test('may hold a missing setting', async () => {
    const input = pod('command: [etcd, --listen-client-urls=http://0.0.0.0:2379]', FROM_SECRET)

    expect(await diagnose(input)).toMatchObject({
      code: 2,
      err: expect.stringContaining('the variables from a Secret'),
    })
  })

  test('do not excuse an unknown flag', async () => {
    expect(await diagnose(pod('command: [etcd, --nonsense]', FROM_SECRET))).toMatchObject({
      code: 1,
    })
  })
})

describe.each([
  ['a finding', 'command: [etcd, --data-dir=/data, --nonsense]', 1],
  ['an error', 'command: [sh, -c, "test -d /d || exit; etcd"]', 2],
])('%s does not quote a password', (_, command, exitCode) => {
  test.each([
    [['env:', '  - name: ETCDCTL_USER', '    value: root:hunter2']],
    [['env:', '  - name: PASSWORD', '    value: |', '      hunter2']],
    [['env: [{ name: PASSWORD_B64, value: hunter2 }]']],
  ])('after %j', async (before) => {
    const { code, out, err } = await diagnose(pod(...before, command))

    expect(code).toBe(exitCode)
    expect(out + err).not.toContain('hunter2')
  })
})
