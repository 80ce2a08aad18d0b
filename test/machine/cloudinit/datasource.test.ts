import { expect, test } from 'vitest'
import {
  INSTALLED_USER_DATA,
  PROVIDER_NAMES,
  unitOfProvider,
} from '../../../src/machine/cloudinit/datasource.ts'
import { loadUnit } from '../../../src/machine/systemd/unit.ts'
import { MACHINE } from './seed.ts'

test('each provider has its unit; metadata services share that of the OEM image', () => {
  const names = PROVIDER_NAMES.map((name) => [name, unitOfProvider(name, INSTALLED_USER_DATA)])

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
])('a file at %s has the instance %s, and its unit knows the path', (path, instance) => {
  const unit = unitOfProvider('file', path)

  expect(unit).toBe(`user-cloudinit@${instance}.service`)
  expect(loadUnit(unit, new Map(), MACHINE)?.description).toBe(`Load cloud-config from ${path}`)
})

test('the config drive alone waits, and for the metadata service alone', () => {
  const units = [...new Set(PROVIDER_NAMES.map((name) => unitOfProvider(name, '/a')))]
  const waits = units.map((unit) => [unit, loadUnit(unit, new Map(), MACHINE)?.after])

  expect(waits.filter(([, after]) => after?.length !== 0)).toEqual([
    ['user-configdrive.service', ['oem-cloudinit.service']],
  ])
})
