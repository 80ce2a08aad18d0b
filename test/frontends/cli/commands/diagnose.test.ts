import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path/posix'
import { describe, expect, test } from 'vitest'
import { longTest, sampleCases } from '../../../support/long-suite.ts'
import { etcdsim } from '../run-cli.ts'

const FIXTURES = 'test/fixtures/deployments'
const fixture = (name: string): string => readFileSync(join(FIXTURES, name), 'utf8')

/** Writes files into a new directory, and returns its path. */
function writeFiles(files: Readonly<Record<string, string>>): string {
  const directory = mkdtempSync(join(tmpdir(), 'etcdsim-diagnose-'))
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true })
    writeFileSync(join(directory, name), text)
  }
  return directory
}

const diagnose = (files: Readonly<Record<string, string>>, ...options: string[]) =>
  etcdsim('diagnose', writeFiles(files), ...options)

// The outcomes were measured by starting etcd 3.5.30 with the flags that each file yields.
describe('deployments that were tried on real etcd', () => {
  test.each(
    sampleCases([
      ['compose-healthy.yml', 'Healthy: kv1 to kv3'],
      ['compose-single-healthy.yml', 'Healthy: registry'],
      ['pod-healthy.yaml', 'The certificates were not seen'],
      ['statefulset-healthy.yaml', 'It survives a restart of each member'],
      ['config-healthy.yml', 'db2 and db3 are in no given file'],
      ['unit-healthy.service', 'db2 and db3 are in no given file'],
      ['butane-container-healthy.yaml', 'Healthy: db1'],
    ]),
  )('%s is healthy', async (name, text) => {
    expect(await etcdsim('diagnose', join(FIXTURES, name))).toMatchObject({
      code: 0,
      out: expect.stringContaining(text),
    })
    expect(await etcdsim('validate', join(FIXTURES, name))).toMatchObject({ code: 0 })
  })

  test.each(
    sampleCases([
      ['compose-no-peer-listener.yml', 11, 'edit', /ETCD_LISTEN_PEER_URLS|listen-peer-urls/],
      ['compose-token-differs.yml', 20, 'edit', /kv3.*token/],
      ['compose-flag-and-variable.yml', 16, 'edit', /ETCD_DATA_DIR/],
      ['compose-unknown-hosts.yml', 12, 'edit', /kv1/],
      ['pod-no-peer-key.yaml', 23, 'advice', /--peer-key-file/],
      ['statefulset-shell-variable.yaml', 28, 'edit', /\$\(POD\)/],
      ['statefulset-ordered-start.yaml', 13, 'edit', /podManagementPolicy: Parallel/],
      ['config-timing.yml', 8, 'edit', /election-timeout/],
      ['unit-name-not-listed.service', 7, 'edit', /db-1/],
      ['env-lists-differ', 7, 'runbook', /--initial-cluster/],
    ]),
  )('%s is wrong at line %i', async (name, line, kind, text) => {
    const { code, out } = await etcdsim('diagnose', join(FIXTURES, name), '--json')

    const { findings } = JSON.parse(out)
    expect(code).toBe(1)
    expect(findings).toMatchObject([{ line, fix: { kind } }])
    expect(JSON.stringify(findings)).toMatch(text)
  })

  longTest('spaces in --initial-cluster are removed, not added to the name', async () => {
    const text = fixture('env-lists-differ/db3.env').replaceAll(',db', ', db')

    const { out } = await diagnose({ 'db3.env': text }, '--json')

    expect(JSON.parse(out).findings).toMatchObject([
      {
        fix: { kind: 'edit', text: 'Remove the spaces from --initial-cluster.' },
      },
    ])
  })

  test('validate reports the cause as an error', async () => {
    expect(await etcdsim('validate', join(FIXTURES, 'config-timing.yml'))).toMatchObject({
      code: 2,
      out: expect.stringContaining('config-timing.yml:8: '),
    })
  })
})

const NUMBERS = [1, 2, 3]

/** Returns a Compose file with three services, each with these lines. */
const compose = (service: (number: number) => string): string =>
  `services:\n${NUMBERS.map((number) => `  etcd_${number}:\n    image: quay.io/coreos/etcd:v3.5.9\n${service(number).replace(/^/gm, '    ')}\n`).join('')}`

/** Returns the flags of one of three members with these peer addresses. */
const flags = (number: number, peer: (number: number) => string, port = 2380): string =>
  `--name n${number} --data-dir /data --listen-peer-urls http://0.0.0.0:${port} --initial-advertise-peer-urls http://${peer(number)} ` +
  `--listen-client-urls http://0.0.0.0:${port - 1} --advertise-client-urls http://localhost:${port - 1} ` +
  `--initial-cluster ${NUMBERS.map((other) => `n${other}=http://${peer(other)}`).join()}`

const byService = (number: number) => `etcd_${number}:2380`

describe('healthy variations', () => {
  const unit = (lines: string) => `[Service]\n${lines}\n`
  const variables = (number: number) =>
    fixture('env-lists-differ/db3.env')
      .replace('"db3"', `"db${number}"`)
      .replace(/(URLS="http:\/\/10\.0\.0\.)3/g, `$1${number}`)
  const withoutList = (lines: string) => variables(1).replace(/ETCD_INITIAL_CLUSTER=.*/, lines)

  test.each(
    sampleCases<[string, Record<string, string>, string]>([
      [
        'Compose with .env and aliases',
        {
          '.env': 'PORT=2380\n',
          'compose.yml': compose(
            (number) =>
              `command: etcd ${flags(number, (other) => `peer${other}:$PORT`)}\nnetworks: { default: { aliases: [peer${number}] } }`,
          ),
        },
        'etcd_1 to etcd_3',
      ],
      [
        'Compose with one volume, and a directory, a host address and a network for each member',
        {
          'compose.yml': compose(
            (number) =>
              `command: etcd ${flags(number, byService).replace('/data', `/data/${number}`)}\nvolumes: ["data:/data"]\nports: ["127.0.0.${number}:2379:2379", "2380"]\nnetworks: [back, own${number}]`,
          ),
        },
        'Healthy: etcd_1 to etcd_3',
      ],
      [
        'Compose with static addresses',
        {
          'compose.yml': compose(
            (number) =>
              `entrypoint: /usr/local/bin/etcd\ncommand: ${flags(number, (other) => `172.20.0.${other}:2380`)}\nnetworks: { back: { ipv4_address: 172.20.0.${number} } }`,
          ),
        },
        'Healthy',
      ],
      [
        'Compose through published ports',
        {
          'compose.yml': compose(
            (number) =>
              `command: etcd ${flags(number, (other) => `192.168.1.5:${other}2380`)}\nports: ["${number}2380:2380"]`,
          ),
        },
        '192.168.1.5:22380 leads to etcd_2',
      ],
      [
        'Compose on the network of one host',
        {
          'compose.yml': compose(
            (number) =>
              `command: etcd ${flags(number, (other) => `127.0.0.1:${other}2380`, number * 10_000 + 2380)}\nnetwork_mode: host`,
          ),
        },
        'Healthy',
      ],
      [
        'Compose for one of three hosts',
        {
          'compose.yml': `services:\n  etcd:\n    image: etcd:v3.5.9\n    ports: ["2380:2380"]\n    command: etcd ${flags(1, (other) => `10.1.0.${other}:2380`)}\n`,
        },
        'n2 and n3 are in no given file',
      ],
      [
        'Compose with env_file and a mounted configuration file',
        {
          'compose.yml':
            'services:\n  etcd:\n    image: etcd:v3.5.9\n    env_file: etcd.env\n    volumes: ["./conf:/conf"]\n',
          'etcd.env': 'ETCD_CONFIG_FILE=/conf/etcd.yml\n',
          'conf/etcd.yml': 'name: solo\ndata-dir: /data\n',
        },
        'Healthy: etcd works',
      ],
      [
        'one unit and an environment file for each member',
        {
          'etcd.service': unit('EnvironmentFile=/etc/etcd/etcd.conf\nExecStart=/usr/bin/etcd'),
          ...Object.fromEntries(
            NUMBERS.map((number) => [`db${number}/etcd.conf`, variables(number)]),
          ),
        },
        'Healthy: db1 to db3',
      ],
      [
        'a unit with a drop-in and %H',
        {
          'etcd.service': unit('ExecStart=/usr/bin/etcd --broken'),
          'etcd.service.d/10.conf': unit(
            `ExecStart=\nExecStart=/usr/bin/etcd ${flags(2, (other) => `10.1.0.${other}:2380`).replace('--name n2', '--name %H')}`,
          ),
        },
        "%H, the host's name, is n2",
      ],
      [
        'a unit that runs a container',
        {
          'etcd.service': unit(
            `ExecStart=/usr/bin/docker run --net=host quay.io/coreos/etcd:v3.4.23 etcd ${flags(1, (other) => `10.1.0.${other}:2380`)}`,
          ),
        },
        'on etcd 3.4.23',
      ],
      [
        'a member that joins a running cluster',
        { 'db3.env': `${variables(3)}ETCD_INITIAL_CLUSTER_STATE=existing\n` },
        'db3 starts after `etcdctl member add`',
      ],
      [
        'a cluster that grew one member at a time',
        Object.fromEntries(
          NUMBERS.map((number) => [
            `db${number}.env`,
            `${variables(number).replace(new RegExp(`,db${number + 1}=.*"`), '"')}${number === 1 ? '' : 'ETCD_INITIAL_CLUSTER_STATE=existing\n'}`,
          ]),
        ),
        'db2 and db3 start in turn',
      ],
      [
        'v3 discovery',
        {
          'db1.env': withoutList('ETCD_DISCOVERY_TOKEN=t\nETCD_DISCOVERY_ENDPOINTS=10.9.9.9:2379'),
        },
        'has size 3',
      ],
      [
        'SRV discovery',
        {
          'db1.env': withoutList('ETCD_DISCOVERY_SRV=example.com').replaceAll(
            'ADVERTISE_PEER_URLS="http://10.0.0.1',
            'ADVERTISE_PEER_URLS="http://db1.example.com',
          ),
        },
        'The SRV records',
      ],
      [
        'a Kubernetes cluster with a DNS domain of its own',
        {
          'kv.yaml': fixture('statefulset-healthy.yaml').replaceAll(
            '.peers:',
            '.peers.infra.svc.k8s.example:',
          ),
        },
        'DNS domain is k8s.example',
      ],
      [
        'a flag that the default version lacks',
        { 'db3.env': `${variables(3)}ETCD_ENABLE_V2=true\n` },
        'Healthy',
      ],
      [
        'cloud-config with a discovery URL',
        { 'user-data': readFileSync('scenarios/user-data/new-cluster.cloud-config.yaml', 'utf8') },
        'on etcd 0.4.9',
      ],
      [
        'Butane with a discovery URL',
        { 'etcd.bu': readFileSync('scenarios/user-data/new-cluster.butane.yaml', 'utf8') },
        'has size 3',
      ],
    ]),
  )('%s', async (_, files, text) => {
    const { code, out, err } = await diagnose(files)

    expect(out + err).toContain(text)
    expect(code).toBe(0)
  })
})

describe('errors in how the platform starts etcd', () => {
  test.each(
    sampleCases([
      [
        'too-few-replicas',
        fixture('statefulset-healthy.yaml').replace('replicas: 3', 'replicas: 1'),
      ],
      [
        'too-many-replicas',
        fixture('statefulset-healthy.yaml').replace('replicas: 3', 'replicas: 4'),
      ],
      ['unexpanded-variable', fixture('statefulset-healthy.yaml').replace('$(POD)', '$(HOSTNAME)')],
      ['no-root-password', 'services:\n  a:\n    image: bitnami/etcd:3.5\n'],
      [
        'address-not-local',
        'services:\n  a:\n    image: etcd\n    ports: ["2379:2379"]\n    command: etcd --listen-client-urls http://192.168.1.5:2379 --advertise-client-urls http://192.168.1.5:2379\n',
      ],
      [
        'missing-backslash',
        '[Service]\nExecStart=/usr/bin/etcd \\\n  --name a\n  --data-dir /data\n',
      ],
      [
        'no-pod-dns-names',
        fixture('statefulset-healthy.yaml').replace('serviceName: peers', 'serviceName: kv'),
      ],
      ['no-pod-dns-names', fixture('statefulset-healthy.yaml').replace('  clusterIP: None\n', '')],
      [
        'separate-networks',
        compose(
          (number) =>
            `command: etcd ${flags(number, byService)}${number === 3 ? '\nnetworks: [back]' : ''}`,
        ),
      ],
      [
        'unready-pods-not-published',
        fixture('statefulset-healthy.yaml').replace('  publishNotReadyAddresses: true\n', ''),
      ],
      [
        'ordered-start',
        compose(
          (number) =>
            `command: etcd ${flags(number, byService)}${number === 1 ? '' : '\ndepends_on: { etcd_1: { condition: service_healthy } }'}`,
        ),
      ],
      [
        'host-port-conflict',
        compose((number) => `command: etcd ${flags(number, byService)}\nports: ["2379:2379"]`),
      ],
      [
        'shared-data-dir',
        compose((number) => `command: etcd ${flags(number, byService)}\nvolumes: ["./data:/data"]`),
      ],
    ]),
  )('%s', async (name, text) => {
    const { code, out } = await diagnose({ 'a.yaml': text })

    expect(code).toBe(1)
    expect(out).toContain(`[${name}]`)
    expect(out).toContain('\nFix: ')
  })

  longTest('containers that all advertise loopback addresses are not healthy', async () => {
    const text = compose(
      (number) =>
        `command: etcd ${flags(number, (other) => `127.0.0.1:${other}2380`, number * 10_000 + 2380)}`,
    )

    expect(await diagnose({ 'a.yaml': text })).toMatchObject({ code: 1 })
  })

  test('three members that each run alone are not one cluster', async () => {
    expect(await diagnose({ 'a.yaml': compose(() => 'command: etcd') })).toMatchObject({ code: 1 })
  })
})

describe('the edits of a fix', () => {
  test.each([
    [
      'a boolean flag with a space',
      '[Service]\nExecStart=/usr/bin/etcd --enable-pprof false\n',
      '+ExecStart=/usr/bin/etcd\n',
    ],
    [
      'several flags that are also variables',
      '[Service]\nEnvironment=ETCD_NAME=a ETCD_DATA_DIR=/d\nExecStart=/usr/bin/etcd --name=a --data-dir=/d\n',
      '+ExecStart=/usr/bin/etcd\n',
    ],
  ])('%s', async (_, text, edit) => {
    const { out } = await diagnose({ 'etcd.conf': text }, '--json', '--etcd-version=3.6')

    expect(JSON.parse(out).findings).toMatchObject([
      { fix: { kind: 'edit', diff: expect.stringContaining(edit) } },
    ])
  })
})

describe('restarts', () => {
  test.each(
    sampleCases([
      [
        'a member without a volume',
        fixture('compose-healthy.yml').replace('    volumes: ["./kv2:/data"]\n', ''),
        'a restart of kv2',
      ],
      [
        'the only member without a volume',
        'services:\n  a:\n    image: quay.io/coreos/etcd:v3.5.9\n',
        'All keys are lost',
      ],
      [
        'a member without a volume whose start script is not simulated',
        fixture('compose-single-healthy.yml'),
        'on no persistent volume',
      ],
      [
        'pods whose data directory is not the volume',
        fixture('statefulset-healthy.yaml').replace('mountPath: /data', 'mountPath: /dat'),
        'or of all members. All keys are lost',
      ],
    ]),
  )('warns about %s', async (_, text, warning) => {
    expect(await diagnose({ 'a.yaml': text })).toMatchObject({
      code: 0,
      out: expect.stringContaining(warning),
    })
  })
})

describe('input that is not understood', () => {
  test.each<[string, string, RegExp]>([
    [
      'a shell entrypoint',
      compose(() => 'command: sh -c "exec etcd --name $$HOSTNAME"'),
      /:4:1: A shell starts etcd/,
    ],
    ['a shell script', '#!/bin/sh\netcd --name a\n', /:1:1: A shell starts etcd/],
    [
      'a Helm template',
      fixture('statefulset-healthy.yaml').replace('replicas: 3', 'replicas: {{ .Values.size }}'),
      /:15:1: This file is a template/,
    ],
    [
      'an unset variable',
      compose(() => 'command: etcd --name $NAME'),
      /:4:1: The variable NAME has no value/,
    ],
    [
      'a unit without its environment file',
      '[Service]\nEnvironmentFile=-/etc/default/etcd\nExecStart=/usr/bin/etcd\n',
      /:2:1: .*\/etc\/default\/etcd/,
    ],
    ['a file without etcd', 'services:\n  web:\n    image: nginx\n', /runs the etcd server/],
    ['invalid YAML', 'services:\n  a: [\n', /YAML_/],
    ['prose', 'Hello.\n', /format of this file is not recognized/],
  ])('%s', async (_, text, message) => {
    const { code, out, err } = await etcdsim(
      'diagnose',
      join(writeFiles({ 'a.yaml': text }), 'a.yaml'),
    )

    expect({ code, out }).toEqual({ code: 2, out: '' })
    expect(err).toMatch(message)
  })
})

describe('--save', () => {
  test.each(
    sampleCases([
      ['compose-healthy.yml', 0],
      ['compose-token-differs.yml', 1],
      ['statefulset-ordered-start.yaml', 1],
    ]),
  )('the scenario of %s exits with %i, as diagnose does', async (name, code) => {
    const saved = join(writeFiles({}), 'saved.yaml')

    expect(await etcdsim('diagnose', join(FIXTURES, name), '--save', saved)).toMatchObject({ code })
    expect(await etcdsim('run', saved)).toMatchObject({ code })
    expect(await etcdsim('diagnose', saved)).toMatchObject({ code })
  })

  test('never overwrites a file', async () => {
    const file = join(writeFiles({ 'a.yml': fixture('compose-healthy.yml') }), 'a.yml')

    expect(await etcdsim('diagnose', file, '--save', file)).toMatchObject({ code: 2 })
    expect(readFileSync(file, 'utf8')).toBe(fixture('compose-healthy.yml'))
  })

  test.each([
    'services:\n  a:\n    image: bitnami/etcd:3.5\n    environment: { ETCD_ROOT_PASSWORD: hunter2, DB: hunter2, HTTP_PROXY: "http://u:hunter2@proxy:3128" }\n',
    'services:\n  a:\n    image: etcd:v3.6.1\n    command: etcd --discovery-password hunter2 --discovery-user=u --nonsense\n',
    'ETCD_NAME=a\nETCD_DISCOVERY_PASSWORD="hunter2 hunter2"\nETCDCTL_USER=root:hunter2\n',
    'name: a\ndata-dir: /a\n# root password: hunter2\ndiscovery-password: hunter2\n',
    `${fixture('butane-container-healthy.yaml')}          ETCDCTL_USER=root:hunter2\n          ROOT_PASSWORD='hunter2'\npasswd:\n  users:\n    - name: core\n      password_hash: hunter2\n`,
  ])('leaves out passwords (%#)', async (text) => {
    const saved = join(writeFiles({}), 'saved.yaml')

    const { code, out, err } = await diagnose({ 'etcd.conf': text }, '--save', saved)

    expect(code).toBeLessThan(2)
    expect(out + err + readFileSync(saved, 'utf8')).not.toContain('hunter2')
  })
})
