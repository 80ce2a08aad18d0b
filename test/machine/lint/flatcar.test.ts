import { expect, test } from 'vitest'
import { formatIssue } from '../../../src/base/errors.ts'
import { findScenarioWarnings } from '../../../src/harness/scenario/errors/warnings.ts'
import { lintDocument } from '../../../src/harness/scenario/lint-document.ts'
import { runScenario, scenario } from '../../../src/index.ts'
import { loadScenario } from '../../../src/node.ts'

const lint = (text: string): readonly string[] =>
  lintDocument('a.yaml', text).map((issue) => formatIssue(issue))

/** A Butane config up to the content of an etcd-member.service drop-in. */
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

test('reports a Container Linux Config as a single issue', () => {
  const text = `etcd:
  discovery: https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3
  listen_peer_urls: "http://10.0.0.1:2380"
systemd:
  units:
    - name: etcd-member.service
      enable: true
`

  expect(lint(text)).toMatchInlineSnapshot(`
    [
      "a.yaml:1:1: This is a Container Linux Config (for the \`ct\` transpiler), not a Butane config. Butane has no "etcd" section. Start with "variant: flatcar" and "version: 1.0.0", then add etcd-member.service with "enabled: true" and a drop-in with "ExecStart=" and "ExecStart=/usr/lib/flatcar/etcd-wrapper --discovery=https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3 --listen-peer-urls=http://10.0.0.1:2380". Rename "enable" to "enabled". [BUTANE_CONTAINER_LINUX_CONFIG]",
    ]
  `)
})

test('a cluster forms if the advice for the placeholders of a Container Linux Config is followed', () => {
  const [issue] = lintDocument(
    'a.yaml',
    `etcd:
  name: "{HOSTNAME}"
  discovery: https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3
  listen_peer_urls: "http://{PRIVATE_IPV4}:2380"
  initial_advertise_peer_urls: "http://{PRIVATE_IPV4}:2380"
  listen_client_urls: "http://0.0.0.0:2379"
  advertise_client_urls: "http://{PRIVATE_IPV4}:2379"
`,
  )
  const hint = issue?.hint ?? ''
  const quoted = (keys: string) => hint.match(new RegExp(`(?<=")(${keys})=[^"]*`, 'g')) ?? []
  let dropIn = [
    '[Unit]',
    ...quoted('Requires|After'),
    '[Service]',
    ...quoted('EnvironmentFile|ExecStart'),
  ]
    .map((line) => `            ${line}\n`)
    .join('')
  for (const [, variable = '', placeholder = ''] of hint.matchAll(/(\$\{\w+\}) for (\{\w+\})/g))
    dropIn = dropIn.replaceAll(placeholder, variable)

  const run = runScenario(
    scenario({
      'etcd-version': '3.5',
      cluster: { size: 3, 'user-data': DROP_IN + dropIn },
      expect: [{ at: '15s', healthy: true }],
      duration: '15s',
    }),
    { strict: true },
  )

  expect(lint(DROP_IN + dropIn)).toEqual([])
  expect(run.failures).toEqual([])
})

test.each([
  ['', ['SCENARIO_V2_OFF']],
  [', env: { ETCD_ENABLE_V2: "true" }', []],
  [', flags: [--enable-v2]', []],
  [', flags: [--proxy=on]', []],
])('warns about a v2 write unless the v2 API is enabled: %s', (options, codes) => {
  const text = `title: A write
etcd-version: "3.4"
seed: "1"
machines: [{ name: m1, private-ipv4: 10.10.10.1, bare: true }]
steps:
  - { at: 0s, start: { machine: m1${options} } }
  - { at: 5s, put: { key: /a, value: "1", from: m1, api: v2 } }
duration: 10s
`

  expect(lintDocument('a.yaml', text).map((issue) => issue.code)).toEqual(codes)
})

test.each([
  ['[]', ['SCENARIO_V2_OFF']],
  ['[--enable-v2]', []],
])('warns about a v2 write unless the flags of a reboot enable the v2 API: %s', (flags, codes) => {
  const text = `etcd-version: "3.4"
cluster: 1
steps:
  - { at: 5s, reboot: { machine: m1, flags: ${flags} } }
  - { at: 9s, put: { key: /a, value: "1", from: m1, api: v2 } }
duration: 10s
`

  expect(lintDocument('a.yaml', text).map((issue) => issue.code)).toEqual(codes)
})

test('reports unknown etcd flags on their lines', () => {
  const unit = (flags: string) => `${DROP_IN}            [Service]
            ExecStart=
            ExecStart=/usr/lib/flatcar/etcd-wrapper --name=m1 \\
              ${flags}
`

  expect(lint(unit('--listen-client-url=http://0.0.0.0:2379'))).toMatchInlineSnapshot(`
    [
      "a.yaml:13:15: etcd 3.5 has no flag --listen-client-url. Did you mean --listen-client-urls? [BUTANE_UNKNOWN_FLAG]",
    ]
  `)
})

test('warns if the user-data uses a discovery service that the scenario does not define', () => {
  const scenarioText = (discovery: string) => `title: Three machines
etcd-version: "3.4"
seed: "1"
${discovery}machines:
  - name: m1
    private-ipv4: 10.10.10.1
    boot-at: 0s
    user-data: |
      #cloud-config
      coreos:
        etcd2:
          # discovery: https://discovery.example.com/x
          discovery: https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3
duration: 10s
`
  const url = 'https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3'

  expect(lint(scenarioText(''))).toMatchInlineSnapshot(`
    [
      "a.yaml: The user-data of m1 refers to the discovery service discovery.etcd.io, which this scenario does not define, so discovery will fail. Add \`discovery: { url: https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3 }\`. [SCENARIO_NO_SERVICE]",
    ]
  `)
  expect(lint(scenarioText(`discovery: { url: ${url} }\n`))).toEqual([])
})

test('does not warn about a discovery URL that names the third host of the service', () => {
  const file = 'scenarios/discovery/own-discovery-service.yaml'

  expect(findScenarioWarnings(file, loadScenario(file))).toEqual([])
})
