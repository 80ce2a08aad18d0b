import { expect, test } from 'vitest'
import { runScenario, type ScenarioInput, scenario, renderWalkthrough } from '../../../../src/index.ts'

// Troubles of CoreOS machines that people reported in public from 2014 to 2017: each is one change to a
// cloud-config that works.

const OLD = 'https://discovery.etcd.io/506f6c1bc729377252232a0121247119'
const NEW = 'https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3'

const OWN_SERVICE = 'http://10.10.10.200:4001/v2/keys/_etcd/registry'

const OF_2014 = `#cloud-config
coreos:
  etcd:
    discovery: ${OLD}
    addr: $private_ipv4:4001
    peer-addr: $private_ipv4:7001
  units:
    - name: etcd.service
      command: start
`
const OF_2015 = `#cloud-config
coreos:
  etcd2:
    discovery: ${NEW}
    advertise-client-urls: http://$private_ipv4:2379
    initial-advertise-peer-urls: http://$private_ipv4:2380
    listen-client-urls: http://0.0.0.0:2379
    listen-peer-urls: http://$private_ipv4:2380
  units:
    - name: etcd2.service
      command: start
    - name: fleet.service
      command: start
`

type Machine = NonNullable<ScenarioInput['machines']>[number]
type Edit = (document: string, number: number) => string

interface World extends Partial<Omit<ScenarioInput, 'machines'>> {
  readonly count?: number
  readonly machine?: (number: number) => Partial<Machine>
}

/** Machines with a document of their time, changed; two of 2014, three of 2015. */
function worldOf(document: string, edit: Edit, { count, machine, ...more }: World = {}) {
  const isOld = document === OF_2014
  return scenario({
    title: 'A trouble of CoreOS',
    edition: isOld ? '0.4' : '3.4',
    seed: '1',
    discovery: isOld ? { url: OLD } : { url: NEW, size: 3 },
    machines: Array.from({ length: count ?? (isOld ? 2 : 3) }, (_, place) => ({
      name: `m${place + 1}`,
      'private-ipv4': `10.10.10.${place + 1}`,
      boots: `${place * 4}s`,
      'user-data': edit(document, place + 1),
      ...machine?.(place + 1),
    })),
    ends: '40s',
    ...more,
  })
}

/** Name, machines and what came of the cure, a line for each trouble. */
const told = (world: ReturnType<typeof worldOf>): readonly string[] =>
  runScenario(world)
    .verifyFixes()
    .map(({ name, machines, tried }) => {
      return `${name} ${machines.join('+')}: ${tried?.replace(/ after .*/, '') ?? 'not tried'}`
    })

const WORKS = 'tried: writes work again'
const FROM_THE_START = 'tried: the same run goes well with it'

/** One text in place of another. */
const put =
  (find: string, text: string): Edit =>
  (document) =>
    document.replaceAll(find, text)
const asItIs: Edit = (document) => document

/** What is wrong, the change that makes it so, its cause and machines, and what else is special. */
type Row = [claim: string, edit: Edit, cause: string, more?: World]
const dropIn = (section: string, lines: string): string =>
  `start\n      drop-ins:\n        - name: 30-own.conf\n          content: |\n            [${section}]\n            ${lines}`

test.each<Row>([
  ['one name for all', put('etcd:\n', 'etcd:\n    name: node\n'), 'duplicate-name m2'],
  ['both addresses have a scheme', put('addr: $', 'addr: http://$'), 'user-data-error m1+m2'],
  ['the URL that makes tokens', put(OLD.slice(-32), 'new'), 'user-data-error m1+m2'],
  ['settings below etcd2', put('etcd:', 'etcd2:'), 'user-data-error m2'],
  [
    'no settings at all',
    (text) => text.replace(/ {2}etcd:[\s\S]*7001\n/, ''),
    'user-data-error m2',
  ],
  ['a misspelt key', put('discovery:', 'dicsovery:'), 'invalid-cloud-config m1+m2'],
  ['a colon is missing', put('discovery:', 'discovery'), 'invalid-cloud-config m1+m2'],
  ['a tab', put('    addr', '\taddr'), 'invalid-cloud-config m1+m2'],
  ['a header with a blank', put('#cloud', '# cloud'), 'invalid-cloud-config m1+m2'],
  ['a map of units', put('- name', '  name'), 'invalid-cloud-config m1+m2'],
  ['a unit that is only enabled', put('command: start', 'enable: true'), 'user-data-error m1+m2'],
  ['units below etcd', put('  units:\n', '    units:\n'), 'user-data-error m1+m2'],
  [
    'the address of one in the document of all',
    put('$private_ipv4', '10.10.10.1'),
    'address-not-local m2',
  ],
  [
    'a token for each',
    (text, number) => text.replace(OLD.slice(-32), `${number}`.repeat(32)),
    'tokens-differ m2+m1',
    { discovery: { url: OLD, tokens: ['1'.repeat(32), '2'.repeat(32)] } },
  ],
  [
    'a member as discovery service',
    put(OLD, 'http://10.10.10.1:4001/v2/keys/_etcd/machines'),
    'discovery-on-member m1+m2',
  ],
  [
    'all peers and nobody to begin',
    put(`discovery: ${OLD}`, 'peers: 10.10.10.1:7001,10.10.10.2:7001'),
    'no-bootstrap-member m1',
  ],
  [
    'heartbeats slower than elections',
    put(
      'addr: $private_ipv4:4001',
      'addr: $private_ipv4:4001\n    peer-heartbeat-interval: 1000\n    peer-election-timeout: 400',
    ),
    'election-timeout-too-short m1',
    { count: 3 },
  ],
  [
    'a drop-in has another token',
    (text, number) =>
      number > 1
        ? text
        : text.replace(
            'start',
            dropIn('Service', `Environment="ETCD_DISCOVERY=${OLD.slice(0, -4)}0000"`),
          ),
    'user-data-error m1',
  ],
  [
    'a command before etcd fails',
    put('start', dropIn('Service', 'ExecStartPre=/usr/bin/false')),
    'command-before-failed m1+m2',
  ],
  [
    'a required unit is not there',
    put('start', dropIn('Unit', 'Requires=disk.service')),
    'required-unit-failed m1+m2',
  ],
  [
    'a value that is refused',
    put('  units:', '  update:\n    reboot-strategy: etcd_lock\n  units:'),
    'config-not-applied m1+m2',
  ],
  [
    'the NAT interface of Vagrant',
    asItIs,
    'shared-address m1+m2',
    { machine: (number) => ({ 'private-ipv4': '10.0.2.15', 'public-ipv4': `172.17.8.${number}` }) },
  ],
  [
    'a clone of a machine',
    asItIs,
    'duplicate-name m2',
    { machine: () => ({ 'machine-id': '0123456789abcdef0123456789abcdef' }) },
  ],
  [
    'the peer port is closed',
    asItIs,
    'firewall m2',
    { network: { firewall: [{ to: '*', port: 7001, action: 'silent' }] } },
  ],
  [
    'all are made anew with the old token',
    asItIs,
    'stale-token m2+m1',
    {
      steps: [
        { at: '20s', do: { crash: { machine: 'm1', disk: 'wiped' } } },
        { at: '20s', do: { crash: { machine: 'm2', disk: 'wiped' } } },
        { at: '25s', do: { boot: ['m1', 'm2'] } },
      ],
      ends: '60s',
    },
  ],
])('etcd 0.4: %s', (_, edit, cause, more) => {
  expect(told(worldOf(OF_2014, edit, more))).toEqual([`${cause}: ${WORKS}`])
})

test.each<Row>([
  ['the place of a token', put(NEW.slice(-32), '<token>'), 'token-placeholder m1+m2+m3'],
  [
    'etcd.service with the settings of etcd2',
    put('name: etcd2', 'name: etcd'),
    'user-data-error m2+m3',
  ],
  [
    'etcd2 is masked',
    put('command: start\n    - name: fleet', 'mask: true\n    - name: fleet'),
    'user-data-error m1+m2+m3',
  ],
  [
    'one machine starts nothing',
    (text, number) => (number < 3 ? text : text.replace(/ {2}units:[\s\S]*/, '')),
    'user-data-error m3',
  ],
  [
    "a discovery service of one's own without a size",
    put(NEW, `${OWN_SERVICE}/ab1e078895c5ec737174db2419bb2f3c`),
    'unknown-token m1+m2+m3',
    { discovery: { url: `${OWN_SERVICE}/${NEW.slice(-32)}`, ip: '10.10.10.200', size: 3 } },
  ],
  ['URLs without a scheme', put('http://$', '$'), 'wrong-value m1+m2+m3'],
  [
    'TLS without a certificate',
    put('peer-urls: http:', 'peer-urls: https:'),
    'no-certificate m1+m2+m3',
  ],
  ['one name for all', put('etcd2:\n', 'etcd2:\n    name: core\n'), 'duplicate-name m2+m1+m3'],
  [
    'one machine has another token',
    (text, number) => (number < 3 ? text : text.replace(NEW.slice(-32), 'f'.repeat(32))),
    'tokens-differ m1+m2+m3',
    { discovery: { url: NEW, size: 3, tokens: ['f'.repeat(32)] } },
  ],
  [
    'programs on the machine itself are refused',
    put('http://0.0.0.0', 'http://$private_ipv4'),
    'listen-address-mismatch m1',
    { steps: [{ at: '20s', do: { curl: { url: 'http://127.0.0.1:2379/version', via: 'm1' } } }] },
  ],
  [
    'etcd2 is enabled',
    put('start\n    - name: fleet', 'start\n      enable: true\n    - name: fleet'),
    'started-too-early m3',
    { steps: [{ at: '20s', do: { reboot: 'm3' } }] },
  ],
  [
    'it listens on the public address of EC2',
    put('private', 'public'),
    'address-not-local m1+m2+m3',
    { machine: (number) => ({ 'public-ipv4': `203.0.113.${number}`, provider: 'ec2' }) },
  ],
  [
    'machines in two regions',
    asItIs,
    'unreachable-peer-address m1+m2+m3',
    {
      machine: (number) => ({
        'public-ipv4': `203.0.113.${number}`,
        region: number < 2 ? 'here' : 'there',
      }),
    },
  ],
  [
    'newcomers with the token of a cluster that is gone',
    asItIs,
    'stale-token m4+m5+m6',
    { count: 6, steps: [{ at: '11s', do: { crash: ['m1', 'm2', 'm3'] } }], ends: '60s' },
  ],
])('etcd 2: %s', (_, edit, cause, more) => {
  expect(told(worldOf(OF_2015, edit, more))).toEqual([`${cause}: ${WORKS}`])
})

test('a drop-in that takes the address away needs the whole run anew', () => {
  const line = 'Environment="ETCD_INITIAL_ADVERTISE_PEER_URLS=http://127.0.0.1:2380"'
  const edit: Edit = (text) => text.replace('start', dropIn('Service', line))

  expect(told(worldOf(OF_2015, edit))).toEqual([`user-data-error m1+m2+m3: ${FROM_THE_START}`])
})

test('a discovery URL in a story without a discovery service leads to that service', () => {
  const alone = (document: string) => {
    const { discovery: _, ...world } = worldOf(document, asItIs)
    return told({ ...world, discovery: null })
  }

  expect(alone(OF_2014)).toEqual([`no-discovery-service m1+m2: ${FROM_THE_START}`])
  expect(alone(OF_2015)).toEqual([`no-discovery-service m1+m2+m3: ${FROM_THE_START}`])
})

test('an enabled unit that requires etcd leads a cluster of 2014 to itself', () => {
  const unit = `start
    - name: web.service
      enable: true
      content: |
        [Unit]
        Requires=etcd.service
        [Service]
        ExecStart=/usr/bin/sleep infinity
        [Install]
        WantedBy=multi-user.target`
  const steps = [{ at: '20s', do: { reboot: 'm3' } }]

  expect(told(worldOf(OF_2014, put('start', unit), { count: 3, steps }))).toEqual([
    `started-too-early m3: ${WORKS}`,
  ])
})

test('documents that work have no diagnosis, and --explain says so on one screen', () => {
  expect(told(worldOf(OF_2014, asItIs))).toEqual([])
  const run = runScenario(worldOf(OF_2015, asItIs))

  expect(run.verdict.kind).toBe('passed')
  expect(renderWalkthrough(run, { explain: true }).slice(1, 4)).toEqual([
    '',
    ' well         Nobody has a trouble. Without --explain the whole run is drawn.',
    ' checks       ✓ all 15 checks hold',
  ])
})

test('etcds without settings have one cluster id, and break no rule of each other', () => {
  const edit: Edit = (text) => text.replace(/ {2}etcd2:[\s\S]*2380\n/, '')

  expect(runScenario(worldOf(OF_2015, edit)).violations).toEqual([])
})
