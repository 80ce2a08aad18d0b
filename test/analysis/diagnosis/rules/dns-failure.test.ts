import { expect, test } from 'vitest'
import { stringify } from 'yaml'
import { staticMemberFlags } from '../../../../src/etcd/shared/member-flags.ts'
import { etcdsim, writeTempFile } from '../../../frontends/cli/run-cli.ts'

/** Diagnoses two members that advertise the names etcd1 and etcd2, which do not resolve. */
async function diagnose(hasHostnames: boolean) {
  const members = [1, 2].map((number) => ({
    name: `m${number}`,
    peerUrl: `http://etcd${number}:2380`,
    listenPeerUrl: 'http://0.0.0.0:2380',
    clientUrl: `http://10.10.10.${number}:2379`,
  }))
  const machines = members.map((member, index) => ({
    name: member.name,
    'private-ipv4': `10.10.10.${index + 1}`,
    ...(hasHostnames ? { names: [`db${index + 1}.internal`] } : {}),
    etcd: { flags: [...staticMemberFlags(member, members)] },
  }))
  const file = writeTempFile('dns.yaml', stringify({ machines, duration: '15s' }, { lineWidth: 0 }))
  return (await etcdsim('diagnose', file)).out
}

test.each([
  ['a host name that the machine has', true, 'db1.internal'],
  ['the IP address of a machine without a host name', false, '10.10.10.1'],
])('replaces a peer name that does not resolve with %s', async (_, hasHostnames, host) => {
  const out = await diagnose(hasHostnames)

  expect(out).toContain('[dns-failure]')
  expect(out).toMatch(new RegExp(`^\\+ +- --initial-advertise-peer-urls=http://${host}:2380$`, 'm'))
})
