import { expect, test } from 'vitest'
import { formatIssue } from '../../../src/base/errors.ts'
import { documentIssues } from '../../../src/harness/scenario/user-data-issues.ts'

const told = (text: string): readonly string[] =>
  documentIssues('a.yaml', text).map((issue) => formatIssue(issue))

/** Settings of the member's unit follow. */
const DROP_IN = `variant: flatcar
version: 1.0.0
systemd:
  units:
    - name: etcd-member.service
      enabled: true
      dropins:
        - name: 20.conf
          contents: |
`

test('of a document for the older transpiler only that is said', () => {
  const text = `etcd:
  discovery: https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3
  listen_peer_urls: "http://10.0.0.1:2380"
systemd:
  units:
    - name: etcd-member.service
      enable: true
`

  expect(told(text)).toMatchInlineSnapshot(`
    [
      "a.yaml:1:1: This is a Container Linux Config, for the transpiler \`ct\`: Butane has no section "etcd". Begin with "variant: flatcar" and "version: 1.0.0", write a drop-in of etcd-member.service with "ExecStart=" and "ExecStart=/usr/lib/flatcar/etcd-wrapper --discovery=https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3 --listen-peer-urls=http://10.0.0.1:2380", and "enabled" for "enable". [BUTANE_OLDER_TRANSPILER]",
    ]
  `)
})

test('a file of metadata is read only behind the service that writes it', () => {
  const unit = (lines: string) => `${DROP_IN}            [Unit]
            ${lines}
            [Service]
            EnvironmentFile=/run/metadata/flatcar
`

  expect(told(unit('Description=etcd'))).toMatchInlineSnapshot(`
    [
      "a.yaml:13:13: coreos-metadata.service writes /run/metadata/flatcar, and nothing makes it do so before etcd-member.service starts. Write "Requires=coreos-metadata.service" and "After=coreos-metadata.service" in the section [Unit]. [BUTANE_METADATA_UNWRITTEN]",
    ]
  `)
  expect(
    told(unit('Requires=coreos-metadata.service\n            After=coreos-metadata.service')),
  ).toEqual([])
})

test.each([
  ['', ['SCENARIO_V2_OFF']],
  [', env: { ETCD_ENABLE_V2: "true" }', []],
  [', args: [--enable-v2]', []],
])('a story of a write says that the v2 API is off, unless it is on: %s', (options, codes) => {
  const text = `title: A write
edition: "3.4"
seed: "1"
machines: [{ name: m1, private-ipv4: 10.10.10.1, bare: true }]
steps:
  - { at: 0s, do: { start: { machine: m1${options} } } }
  - { at: 5s, do: { put: { key: /a, value: "1", via: m1 } } }
ends: 10s
`

  expect(documentIssues('a.yaml', text).map((issue) => issue.code)).toEqual(codes)
})

test('flags that etcd does not know, and peer addresses that lead nowhere, are told at their line', () => {
  const unit = (flags: string) => `${DROP_IN}            [Service]
            ExecStart=
            ExecStart=/usr/lib/flatcar/etcd-wrapper --name=m1 \\
              ${flags}
`

  expect(told(unit('--listen-client-url=http://0.0.0.0:2379'))).toMatchInlineSnapshot(`
    [
      "a.yaml:13:15: etcd knows no flag --listen-client-url: it does not start. Write --listen-client-urls. [BUTANE_UNKNOWN_FLAG]",
    ]
  `)
  expect(
    told(unit('--discovery=https://discovery.etcd.io/x --listen-peer-urls=http://127.0.0.1:2380')),
  ).toMatchInlineSnapshot(`
    [
      "a.yaml:13:15: etcd listens for the other members on http://127.0.0.1:2380, where only its own machine can call it. Write http://0.0.0.0:2380, or the address of the machine. [BUTANE_LOOPBACK_ADDRESS]",
    ]
  `)
  const settings = `discovery: https://discovery.etcd.io/${'0'.repeat(32)}
    initial-advertise-peer-urls: http://127.0.0.1:2380`
  const units = '  units:\n    - name: etcd2.service\n      command: start\n'
  expect(
    told(`#cloud-config\ncoreos:\n  etcd2:\n    ${settings}\n${units}`),
  ).toMatchInlineSnapshot(`
    [
      "a.yaml:5:34: Other machines are told to find this one at "http://127.0.0.1:2380", which leads each of them to itself. Write \`initial-advertise-peer-urls: http://$private_ipv4:2380\`. [CLOUD_CONFIG_LOOPBACK_ADDRESS]",
    ]
  `)
  // One member alone needs to be heard by nobody.
  expect(told(unit('--listen-peer-urls=http://127.0.0.1:2380'))).toEqual([])
})

test('a story whose user-data name a discovery service is told that it has none', () => {
  const story = (discovery: string) => `title: Three machines
edition: "3.4"
seed: "1"
${discovery}machines:
  - name: m1
    private-ipv4: 10.10.10.1
    boots: 0s
    user-data: |
      #cloud-config
      coreos:
        etcd2:
          # discovery: https://discovery.example.com/x
          discovery: https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3
ends: 10s
`
  const url = 'https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3'

  expect(told(story(''))).toMatchInlineSnapshot(`
    [
      "a.yaml: The user-data of m1 name the discovery service discovery.etcd.io, which this story does not have: nobody will answer. Add \`discovery: { url: https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3 }\`. [SCENARIO_NO_SERVICE]",
    ]
  `)
  expect(told(story(`discovery: { url: ${url} }\n`))).toEqual([])
})
