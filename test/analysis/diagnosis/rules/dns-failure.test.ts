import { expect, test } from 'vitest'
import { staticMemberFlags } from '../../../../src/etcd/shared/member-flags.ts'
import { runScenario, scenario } from '../../../../src/index.ts'

/** Diagnoses two members that advertise the names etcd1 and etcd2, which do not resolve. */
function diagnose(hasHostnames: boolean) {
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
  return runScenario(scenario({ machines, duration: '15s' })).explain()
}

test.each([
  ['a host name that the machine has', true, 'db2.internal'],
  ['the IP address of a machine without a host name', false, '10.10.10.2'],
])('replaces a peer name that does not resolve with %s', (_, hasHostnames, host) => {
  expect(diagnose(hasHostnames)).toMatchObject([
    {
      name: 'dns-failure',
      machine: 'm2',
      fix: { text: expect.stringContaining(`such as ${host}.`) },
    },
  ])
})
