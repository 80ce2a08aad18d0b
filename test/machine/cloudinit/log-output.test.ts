import { expect, test } from 'vitest'
import { provision } from '../../../src/machine/cloudinit/apply-user-data.ts'

// The expected lines are the output of the real coreos-cloudinit for these documents, up to its
// first unit command.

/**
 * Returns the log after "Merging cloud-config", followed by any fatal error, and the files written.
 */
function apply(coreos: string, existingFiles: Readonly<Record<string, string>> = {}) {
  const provisioned = provision({
    userData: `#cloud-config\n${coreos}`,
    datasource: 'local-file',
    privateIpv4: '10.4.0.9',
    publicIpv4: null,
    environment: new Map(),
    files: new Map(Object.entries(existingFiles)),
    logTime: '',
    validator: 'none',
  })
  const { journal, failure, exitCode, commands, files } = provisioned
  const lines = journal.map(({ text }) => text)
  return {
    log: [...lines.slice(lines.findIndex((line) => line.startsWith('Merging')) + 1), failure ?? ''],
    exitCode,
    commands,
    files: new Map(files.map(({ path, content }) => [path, content])),
  }
}

const wroteFile = (path: string) => [`Writing file to "${path}"`, `Wrote file to "${path}"`]
const unmasked = (name: string) => `Ensuring runtime unit file "${name}.service" is unmasked`

test.each(['etcd_lock', 'Off', 'best-effort'])(
  'fails on the invalid reboot strategy %s before writing any file or unit',
  (strategy) => {
    const { files, ...run } = apply(`write_files: [{ path: /etc/issue.d/lab, content: lab }]
coreos:
  update: { group: edge, reboot-strategy: ${strategy} }
  units: [{ name: fleet.service, command: start }]
`)

    expect(run).toEqual({
      exitCode: 1,
      commands: [],
      log: [
        `Failed to apply cloud-config: invalid value "${strategy}" for option "RebootStrategy" (valid options: "^(etcd-lock|reboot|off)$")`,
      ],
    })
    expect(files).toEqual(new Map())
  },
)

test('logs before and after each file write, and does not unmask a runtime unit that has content', () => {
  const { log } = apply(`write_files: [{ path: /opt/banner, content: hi }]
coreos:
  fleet: { public-ip: 10.4.0.9 }
  units: [{ name: tick.service, runtime: true, content: "[Service]" }]
`)

  expect(log).toEqual([
    ...wroteFile('/opt/banner'),
    'Wrote file /opt/banner to filesystem',
    ...wroteFile('/etc/environment'),
    'Updated /etc/environment',
    'Writing unit "tick.service" to filesystem',
    ...wroteFile('/run/systemd/system/tick.service'),
    'Wrote unit "tick.service"',
    unmasked('tick'),
    '/run/systemd/system/tick.service is not null or empty, refusing to unmask',
    unmasked('etcd'),
    unmasked('etcd2'),
    'Writing drop-in unit "20-cloudinit.conf" to filesystem',
    ...wroteFile('/run/systemd/system/fleet.service.d/20-cloudinit.conf'),
    'Wrote drop-in unit "20-cloudinit.conf"',
    unmasked('fleet'),
    unmasked('locksmithd'),
    '',
  ])
})

test('fails at the file whose permissions are not a number', () => {
  const { log, files } = apply(`write_files:
  - { path: /srv/one, content: a }
  - { path: /srv/two, permissions: rw, content: b }
`)

  expect(log).toEqual([
    ...wroteFile('/srv/one'),
    'Wrote file /srv/one to filesystem',
    'Writing file to "/srv/two"',
    'Failed to apply cloud-config: Unable to parse file permissions "rw" as integer',
  ])
  expect([...files.keys()]).toEqual(['/srv/one'])
})

test('writes the oem and update files before the units', () => {
  const coreos = 'coreos: { update: { group: beta }, oem: { id: lab } }\n'

  const { log, files } = apply(coreos, { '/etc/coreos/update.conf': '# mine\nGROUP=stable\nA=1\n' })

  expect(log.slice(0, 6)).toEqual(
    ['/etc/oem-release', '/etc/coreos/update.conf'].flatMap((path) => [
      ...wroteFile(path),
      `Wrote file ${path} to filesystem`,
    ]),
  )
  expect(files.get('/etc/coreos/update.conf')).toBe('# mine\nGROUP=beta\nA=1\n')
})

test('does not create a user that exists in the image or from an earlier boot', () => {
  const users =
    'users: [{ name: core, groups: [docker] }, { groups: [sudo] }, { name: ann }, { name: bo }]'

  expect(apply(`${users}\n`, { '/etc/passwd': 'ann:x:\n' }).log.slice(0, 4)).toEqual([
    "User 'core' exists, ignoring creation-time fields",
    "User object has no 'name' field, skipping",
    "User 'ann' exists, ignoring creation-time fields",
    "Creating user 'bo'",
  ])
})
