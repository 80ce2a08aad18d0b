import { expect, test } from 'vitest'
import {
  cloudinitUnitName,
  INSTALLED_USER_DATA,
  PROVIDER_NAMES,
} from '../../../src/machine/cloudinit/datasource.ts'
import { loadUnit } from '../../../src/machine/systemd/unit.ts'
import { MACHINE } from './example-config.ts'

test('maps each provider to its unit; metadata services share the OEM unit', () => {
  const names = PROVIDER_NAMES.map((name) => [name, cloudinitUnitName(name, INSTALLED_USER_DATA)])

  expect(Object.fromEntries(names)).toEqual({
    ec2: 'oem-cloudinit.service',
    gce: 'oem-cloudinit.service',
    digitalocean: 'oem-cloudinit.service',
    packet: 'oem-cloudinit.service',
    azure: 'oem-cloudinit.service',
    cloudsigma: 'oem-cloudinit.service',
    vmware: 'oem-cloudinit.service',
    'config-drive': 'user-configdrive.service',
    file: 'user-cloudinit@var-lib-coreos\\x2dinstall-user_data.service',
    url: 'oem-cloudinit.service',
    'proc-cmdline': 'user-cloudinit-proc-cmdline.service',
  })
})

test.each([
  ['/var/lib/coreos-vagrant/data', 'var-lib-coreos\\x2dvagrant-data'],
  ['/usr/share/oem', 'usr-share-oem'],
  ['/.hidden/a b', '\\x2ehidden-a\\x20b'],
  ['/', '-'],
])(
  'escapes the path %s as the instance %s and restores it in the description',
  (path, instance) => {
    const unit = cloudinitUnitName('file', path)

    expect(unit).toBe(`user-cloudinit@${instance}.service`)
    expect(loadUnit(unit, new Map(), MACHINE)?.description).toBe(`Load cloud-config from ${path}`)
  },
)

test('orders only the config drive unit, after the OEM unit', () => {
  const units = [...new Set(PROVIDER_NAMES.map((name) => cloudinitUnitName(name, '/a')))]
  const waits = units.map((unit) => [unit, loadUnit(unit, new Map(), MACHINE)?.after])

  expect(waits.filter(([, after]) => after?.length !== 0)).toEqual([
    ['user-configdrive.service', ['oem-cloudinit.service']],
  ])
})
