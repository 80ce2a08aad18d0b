import { createHash } from 'node:crypto'
import { gzipSync } from 'node:zlib'
import { describe, expect, test } from 'vitest'
import { parse, stringify } from 'yaml'
import { SCENARIO_FILE } from '../../../src/frontends/playground/documents.ts'
import { exportRun } from '../../../src/frontends/playground/save.ts'
import { lintDocument } from '../../../src/harness/scenario/lint-document.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { reduceUserData } from '../../../src/harness/scenario/reduce/reduce.ts'
import { reduceScenarioFiles } from '../../../src/harness/scenario/reduce/scenario-text.ts'
import { decodeDocument } from '../../../src/harness/scenario/serialize/companion-files.ts'
import { serializeScenario } from '../../../src/harness/scenario/serialize/serialize.ts'
import { type Run, runScenario } from '../../../src/index.ts'
import { documentFromText, edit, formatDocument, remove } from '../../../src/search/document.ts'
import { findSecrets, MARK } from '../../laws/secrets.ts'

const WORD = `${MARK}word`
const TOKEN = `${MARK}7Xk2P`
const ETCD = '/usr/bin/etcd --data-dir /var/lib/etcd'
const HEAD = 'variant: flatcar\nversion: 1.0.0\n'

const toUnit = (name: string, lines: string) => ({
  name,
  enabled: true,
  contents: `[Service]\n${lines}\n[Install]\nWantedBy=multi-user.target\n`,
})

function butane(
  lines: string,
  files: Record<string, string | object> = {},
  helper?: string,
): string {
  const units = [toUnit('kv.service', lines), ...(helper ? [toUnit('other.service', helper)] : [])]
  const entries = Object.entries(files).map(([path, inline]) => ({
    path,
    contents: typeof inline === 'string' ? { inline } : inline,
  }))
  return HEAD + stringify({ storage: { files: entries }, systemd: { units } }, { lineWidth: 0 })
}

const START = `ExecStart=${ETCD}`
const DOCKER = 'ExecStart=/usr/bin/docker run --net=host -v /var/lib/etcd:/d'
const IMAGE = 'quay.io/coreos/etcd:v3.5.16 etcd --data-dir /d'
const withFile = (contents: object) => butane(START, { '/etc/key': contents })
const withScript = (script: string) =>
  butane(START, { '/opt/job': `#!/bin/sh\nlogin ${WORD}\n${script}\n` }, 'ExecStart=/opt/job')
const CLOUD = `#cloud-config\ncoreos:\n  units:\n    - name: kv.service\n      command: start\n      content: |\n        [Service]\n        ${START}\n`
const sha512 = (text: string) => `sha512-${createHash('sha512').update(text).digest('hex')}`

const toText = (userData: string, more: object = {}) =>
  stringify({
    'etcd-version': '3.6',
    machines: [{ name: 'm1', 'private-ipv4': '10.0.0.1', 'boot-at': '0s', 'user-data': userData }],
    ...more,
    duration: '3s',
  })

const load = (userData: string, more?: object) =>
  parseScenario(toText('node.conf', more), { file: 'a.yaml', read: () => userData })

/** Runs user-data as a scenario has it, and as it is written. */
function runBoth(userData: string): readonly [reduced: Run, original: Run] {
  const scenario = load(userData)
  const machines = scenario.machines.map((machine) => ({ ...machine, userData }))
  return [runScenario(scenario), runScenario({ ...scenario, machines })]
}

const verdictOf = ({ failures, warnings, trace }: Run) => [
  failures.map(({ name }) => name),
  warnings.map(({ message }) => /^\S+/.exec(message)?.[0]),
  [...trace].map(({ event }) => event.kind),
]

const listIssues = (text: string) => lintDocument('a', text).map(({ code, line }) => [code, line])

test.each(
  Object.entries({
    'a wrong hash': withFile({ inline: WORD, verification: { hash: sha512('other') } }),
    'a right hash': withFile({
      inline: `a\n${WORD}\n`,
      verification: { hash: sha512(`a\n${WORD}\n`) },
    }),
    'invalid base64': withFile({ source: `data:;base64,${btoa(WORD)}!` }),
    'an invalid escape': withFile({ source: `data:,${WORD}%zz` }),
    'truncated gzip': withFile({
      source: `data:;base64,${gzipSync(WORD, { level: 0 }).subarray(0, -4).toString('base64')}`,
      compression: 'gzip',
    }),
    'a misspelt key': withFile({ inlin: WORD }),
    'content of the wrong type': `${HEAD}storage:\n  files:\n    - path: /a\n      contents: ${WORD}\n`,
    'a key that is indented too little': `${HEAD}storage:\n  files:\n    - path: /a\n      contents:\n        inline: |\n          ${WORD}\n${TOKEN}\n${TOKEN}\n`,
    'a syntax error': `${butane(START, { '/etc/key': `${WORD}\n` })}passwd:\n  users:\n    - name: a\n      password_hash: ${WORD}\n\tgroups: []\n`,
    'a syntax error in JSON': `{"ignition":{"version":"3.3.0"},"passwd":{"users":[{"passwordHash":"${WORD}"}]}"storage":{"files":[{"contents":{"source":"data:,${WORD}"}}]}}\n`,
    'equal kernel arguments': `${HEAD}kernel_arguments:\n  should_exist: [a=${WORD}, a=${WORD}]\n`,
    'different kernel arguments': `${HEAD}kernel_arguments:\n  should_exist: [a=${WORD}, b=${WORD}]\n`,
    'the key of a disk': `${HEAD}storage:\n  luks:\n    - { name: a, device: /dev/sdb, key_file: { inline: ${WORD} } }\n`,
    'an anchor': `${HEAD}x: &unit |\n  [Service]\n  Environment=PASSWORD=${WORD}\n  ${START}\n  [Install]\n  WantedBy=multi-user.target\nsystemd:\n  units: [{ name: kv.service, enabled: true, contents: *unit }]\n`,
    'a folded scalar': `${CLOUD}write_files:\n  - path: /a\n    content: >\n      ${WORD}\n      ${WORD}\n  - path: /usr/a\n`,
    CRLF: butane(`Environment=PASSWORD=${WORD}\n${START}`, { '/a': `${WORD}\nb\n` }).replaceAll(
      '\n',
      '\r\n',
    ),
    '!!binary': `${CLOUD}write_files:\n  - path: /a\n    encoding: gzip\n    content: !!binary |\n      ${gzipSync(WORD).toString('base64')}\n`,
    'keys of cloud-init': `${CLOUD}runcmd:\n  - [login, ${WORD}]\nchpasswd:\n  list: root:${WORD}\n`,
    'a second document': `${CLOUD}---\npassword: ${WORD}\n`,
    'no header': `${CLOUD.replace(/.*\n/, '')}write_files: [{ path: /a, content: ${WORD} }]\n`,
    MIME: `Content-Type: multipart/mixed\n\n--a\n\n${WORD}\n`,
    'an unknown specifier': butane(`${START} --discovery-password=${WORD}%z`),
    'an unclosed quote': butane(`ExecStartPre=/bin/login --password ${WORD}'a\n${START}`),
    'an unclosed quote in a file': butane(`EnvironmentFile=/e\n${START}`, {
      '/e': `PASSWORD="${WORD}\nETCD_BAD=1\n`,
    }),
    'a space in a variable': butane(`Environment=PASSWORD=a ${WORD}\n${START}`),
    'export in a file for Docker': butane(`${DOCKER} --env-file /e ${IMAGE}`, {
      '/e': `export PASSWORD=${WORD}\n`,
    }),
    'variables of a container': butane(
      `Environment=X=${WORD}\n${DOCKER} -e DB_PASS=\${X} -e ANY=${TOKEN} --env=API_KEY=${WORD} ${IMAGE}`,
    ),
    'options in a variable': butane(
      `Environment="OPTS=--name m1 --discovery-password ${WORD}"\n${START} $OPTS`,
    ),
    'a variable as a password': butane(
      `Environment=X=${WORD}\n${START} --discovery-password=\${X}`,
    ),
    'a password with a space': butane(`Environment="ETCD_DISCOVERY_PASSWORD=a ${WORD}"\n${START}`),
    'a quote that is only opened': butane(`ExecStartPre=/bin/join --password "${WORD}\n${START}`),
    '--auth-token': butane(`${START} --auth-token=${TOKEN}`),
    'a configuration file': butane('ExecStart=/usr/bin/etcd --config-file /c', {
      '/c': `# ${WORD}\nname: m1\ndata-dir: /var/lib/etcd\ndiscovery-config:\n  auth:\n    password: ${WORD}\n`,
    }),
    'the options of a mount': butane(START, {
      '/etc/systemd/system/a.mount': `[Mount]\nWhere=/var/lib\nOptions=username=a,password=${WORD}\n`,
    }),
    'a script that stops etcd': withScript('systemctl try-restart kv'),
    'a script that kills etcd': withScript('pkill -9 --exact etcd'),
    'a script that removes data': withScript('rm -rf "$ROOT/var/lib/etc"*'),
    'a script that changes the firewall': withScript('/sbin/ip6tables-restore < rules'),
    'a script that starts etcd': withScript(
      'docker run \\\n quay.io/coreos/etcd:v3.5.1 \\\n --name a',
    ),
    'a harmless script': withScript('backup /home'),
    'a Compose file':
      HEAD +
      stringify({
        storage: {
          files: [
            { path: '/c.yaml', contents: { inline: `image: "bitnami/etcd:3.5"\nroot: ${WORD}\n` } },
          ],
        },
      }),
  }),
)('keeps the verdict and the issues, and no secret, with %s', (_, userData) => {
  const [reduced, original] = runBoth(userData)
  const outputs = [reduceUserData(userData), JSON.stringify(lintDocument('a', userData))]

  expect(outputs.flatMap((one) => findSecrets(one))).toEqual([])
  expect(verdictOf(reduced)).toEqual(verdictOf(original))
  expect(listIssues(reduceUserData(userData))).toEqual(listIssues(userData))
})

const WITH_WORDS = butane(START, { '/a': `correct ${WORD} staple\n"${WORD}\n`, '/b': `a ${WORD}` })

test.each(
  Object.entries({
    'CR as its line break': WITH_WORDS.replaceAll('\n', '\r'),
    'CRLF that was converted twice': WITH_WORDS.replaceAll('\n', '\r\r\n'),
    'a space before the first key': ` ${WITH_WORDS}`,
    'a no-break space in the first line': WITH_WORDS.replace(' ', '\u00a0'),
    'a tab before a line of a file': WITH_WORDS.replace(/ +correct/, '\tcorrect'),
    'a line of a file that is indented too much': WITH_WORDS.replace('correct', ' correct'),
    'a line of a file that is indented too little': WITH_WORDS.replace(/ "?(?=\w+\n +- path)/, ''),
    'a byte of Latin-1 in a file': WITH_WORDS.replace('staple', 'Z\udcfcrich'),
    'Ctrl-Z at its end': `${WITH_WORDS}\x1a`,
    'appended UTF-16': WITH_WORDS + `key: ${WORD}\n`.replace(/./gs, '$&\0'),
    'a colon in an unquoted value': WITH_WORDS.replace(`a ${WORD}`, `a: ${WORD}`),
    'an invalid escape in a value': WITH_WORDS.replace(`a ${WORD}`, `"\\q" # ${WORD}`),
  }),
)('keeps the verdict, and no word of a file, of Butane with %s', (_, userData) => {
  const [reduced, original] = runBoth(userData)
  const text = reduceUserData(userData)

  expect(findSecrets(text.replaceAll('\0', ''))).toEqual([])
  expect(verdictOf(reduced)).toEqual(verdictOf(original))
  expect(reduceUserData(text)).toBe(text)
})

const toUtf16 = (text: string) =>
  decodeDocument(Buffer.from(`\ufeff${text}`, 'utf16le').toString('latin1'))

test.each([
  ['encoded in UTF-16', toUtf16(`${CLOUD}# ${WORD}\n`)],
  ['encoded in UTF-16', toUtf16(withFile({ inline: WORD }))],
  ['unknown escape character', `${CLOUD}write_files:\n  - content: "${WORD}\\d"\n`],
  ['in string escape code', `{"ignition":{"version":"3.3.0"},\n"a":"data:,${WORD}\\d"}\n`],
  ['line 10:', `${CLOUD}write_files:\n  - content: - x\n  - content: ${WORD}\n`],
  ['not valid UTF-8', `${WORD}\ncaf\udce9\n`],
  ['not text', `PK\x03\x04${WORD}`],
  ['byte order mark', `\ufeff#!/bin/sh\nlogin ${WORD}\n`],
  ['but is " #!/bin/sh"', ` #!/bin/sh\nlogin ${WORD}\n`],
  [
    'no-break space',
    CLOUD.replace('\n', `\nhostname:\u00a0a\nwrite_files:\n  - content: ${WORD}\n`),
  ],
])('a report says why a machine rejects its user-data: %s (%#)', (cause, userData) => {
  const reduced = reduceUserData(userData)
  const { settings } = runScenario(load(userData)).report()

  expect(settings).toContainEqual({ subject: 'm1', text: expect.stringContaining(cause) })
  expect(findSecrets(reduced.replaceAll('\0', ''))).toEqual([])
  expect(reduceUserData(reduced)).toBe(reduced)
})

const withHelper = (lines: string) => butane(START, {}, `Type=oneshot\n${lines}`)
const FROM_FILE = `${DOCKER} --env-file /e ${IMAGE}`
const BAD_SETTING = 'ETCD_HEARTBEAT_INTERVAL=5000\n'

test.each(
  Object.entries({
    'a variable that names the data': withHelper(
      `Environment=DIR=/var/lib/etcd X=${WORD}\nExecStart=/bin/rm -rf $DIR $X $${WORD}`,
    ),
    'a variable that names the unit': withHelper(
      `Environment=UNIT=kv\nExecStart=/bin/systemctl restart \${UNIT}.service`,
    ),
    'a rare verb of systemctl': withHelper('ExecStart=/bin/systemctl try-reload-or-restart kv'),
    'a command right after a password': withHelper(
      `ExecStart=/bin/sh -c "PASSWORD=${WORD};etcdctl defrag"`,
    ),
    'an image in a registry with digits': withHelper(
      'ExecStart=/bin/nerdctl run registry01.example.com/etcd:v3.5.1 etcd',
    ),
    'a manifest with such an image': butane('Type=oneshot\nExecStart=/bin/true', {
      '/a.yaml': 'image: registry01.example.com/etcd-amd64:3.5\n',
    }),
    "a bad option in one machine's file": butane(`EnvironmentFile=/%H.env\n${START} $OPTS`, {
      '/m1.env': `OPTS=--unknown\nPASSWORD=${WORD}\n`,
    }),
    'a semicolon in a file for Docker': butane(FROM_FILE, { '/e': `; see ${WORD}\n` }),
    'a backslash in a file for Docker': butane(FROM_FILE, {
      '/e': `PASSWORD=${WORD}\\\n${BAD_SETTING}`,
    }),
  }),
)('keeps the failure that %s causes', (_, userData) => {
  const [reduced, original] = runBoth(userData)

  expect(findSecrets(reduceUserData(userData))).toEqual([])
  expect(verdictOf(reduced)).toEqual(verdictOf(original))
  expect(verdictOf(reduced)).not.toEqual(verdictOf(runBoth(butane(START))[0]))
})

test.each(
  Object.entries({
    "one machine's environment file": butane(`EnvironmentFile=/%H.env\n${START}`, {
      '/m1.env': 'ETCD_HEARTBEAT_INTERVAL=150\n',
    }),
    "one machine's configuration file": butane('ExecStart=/usr/bin/etcd --config-file /%H.yml', {
      '/m1.yml': 'name: "a #1"\ndata-dir: /var/lib/etcd\n',
    }),
    'a comment that is continued': butane(`EnvironmentFile=/e\n${START}`, {
      '/e': `# a \\\n${BAD_SETTING}`,
    }),
    'a volume with a random name': butane(
      `ExecStartPre=/bin/mkdir -p /srv/Certs2024x\n${DOCKER} --mount type=bind,source=/srv/Certs2024x,target=/c ${IMAGE}`,
    ),
    'variables that etcd does not read': butane(
      `Description=etcd3cluster\nEnvironment=GOMAXPROCS=2 REGION=eu-west-1 ETCD_NAEM=a\n${START}`,
    ),
    'a token in a variable': butane(
      `EnvironmentFile=/e\n${START} --initial-cluster-token \${TOKEN}`,
      { '/e': '# a\nTOKEN=0a1b2c3d4e5f\nETCD_NAME=node1234abcd\n' },
    ),
    'a name that ends in "pass"': butane(
      `${START} --name compass --initial-cluster compass=http://localhost:2380 --auth-token simple`,
    ),
    'a container with a random name': butane(
      `ExecStartPre=/usr/bin/docker rm -f etcd1a2b3c4d\n${DOCKER} -u 0:0 -v /etc/secret:/etc/secret --name etcd1a2b3c4d -e ETCD_INITIAL_CLUSTER_TOKEN=0a1b2c3d4e5f ${IMAGE}`,
    ),
    'a wrong hash': withFile({ inline: 'hello\n', verification: { hash: sha512('other') } }),
  }),
)('keeps the fingerprint of user-data with %s', (_, userData) => {
  const [reduced, original] = runBoth(userData)

  expect(reduced.fingerprint).toBe(original.fingerprint)
})

describe('an item of allow-skipped', () => {
  const userData = CLOUD.replace(
    START,
    `Environment=PASSWORD=${WORD}\n        ExecStartPre=/bin/join \${PASSWORD} $private_ipv4\n        ${START}`,
  )
  const masked = 'ExecStartPre=/bin/join REDACTED 10.0.0.1'

  test.each([masked, masked.replace('REDACTED', WORD)])('matches as %s', (item) => {
    const scenario = load(userData, { 'allow-skipped': [item] })

    expect(runScenario(scenario)).toMatchObject({ failures: [], warnings: [] })
    expect(findSecrets(JSON.stringify(scenario) + serializeScenario(scenario).yaml)).toEqual([])
  })

  test.each([
    ['a base', 'ITEMS\nbad: 1\n', ''],
    ['a file that inherits the user-data', '', 'ITEMS\nbad: 1\n'],
  ])('has no secret in a code frame of %s', (_, inBase, inOwn) => {
    const items = `allow-skipped: ["${masked.replace('REDACTED', WORD)}"]`
    const files = new Map([
      ['lib/base.yaml', toText('node.conf') + inBase.replace('ITEMS', items)],
      ['lib/node.conf', userData],
    ])
    const text = `extends: lib/base.yaml\n${inOwn.replace('ITEMS', items)}`
    const issues = lintDocument('a.yaml', text, { read: (name) => files.get(name) })

    expect(issues[0]?.excerpt).toContain(masked)
  })

  test('has no secret once shrinking has removed the user-data', () => {
    const text = toText('node.conf', { 'allow-skipped': [masked.replace('REDACTED', WORD)] })
    const document = documentFromText(text, { file: 'a.yaml', read: () => userData })
    const { yaml } = formatDocument(edit(document, [remove(['machines', 0, 'user-data'])]))

    expect(yaml).toContain(masked)
  })

  test('does not match other arguments', () => {
    const { failures } = runScenario(load(userData, { 'allow-skipped': [`${masked} --force`] }))

    expect(failures).toMatchObject([{ name: 'not-simulated' }])
  })
})

test.each([
  ['an unknown key', 'bad: 1\n'],
  ['a syntax error', '\tbad: 1\n'],
])('the code frame of %s after inline user-data has no secret', (_, line) => {
  const text = toText(`${CLOUD}write_files:\n  - path: /a\n    content: ${WORD}\n`)
  const issues = lintDocument('a.yaml', text.replace('duration', `${line}duration`))

  expect(issues[0]?.excerpt).toContain('content: REDACTED')
})

test('the error for user-data on one line has no secret', () => {
  const json = `{"ignition":{"version":"3.3.0"},"passwd":{"users":[{"passwordHash":"${WORD}"}]}}`
  const issues = lintDocument('a.yaml', toText(json))

  expect(issues).toMatchObject([{ code: 'SCENARIO_MISSING_FILE' }])
  expect(findSecrets(JSON.stringify(issues))).toEqual([])
})

test('a reduced copy has another name, and its scenario says so', () => {
  const step = { at: '1s', reboot: { machine: 'm1', 'user-data': withFile({ inline: WORD }) } }
  const { text, files } = reduceScenarioFiles(
    toText('node.bu', { 'steps-file': 'steps.ndjson' }),
    new Map([
      ['node.bu', withFile({ inline: WORD })],
      ['steps.ndjson', `${JSON.stringify(step)}\n`],
    ]),
  )

  expect([...files.keys()].sort()).toEqual(['node.reduced.bu', 'steps.ndjson'])
  expect(text).toMatch(
    /user-data: node\.reduced\.bu\n.*# The user-data of this scenario is reduced/s,
  )
  expect([...files.values()].flatMap((one) => findSecrets(one))).toEqual([])
  expect(parseScenario(text, { file: 'a', read: (name) => files.get(name) }).steps).toHaveLength(1)
})

test("the playground saves the user's own text in a scenario, but not in a trace", () => {
  const edits = { [SCENARIO_FILE]: toText('node.bu'), 'node.bu': withFile({ inline: WORD }) }
  const spec = { scenarioName: 'a', seed: '2', steps: [], edits }
  const library = { scenarios: {}, files: {}, version: '1.5.0' }

  expect(exportRun(spec, library, 'yaml').text).toContain(WORD)
  expect(findSecrets(exportRun(spec, library, 'ndjson').text)).toEqual([])
})

test('inline user-data whose last line is dropped is the same in the reduced scenario', () => {
  const userData = '#cloud-config\nhostname: a\n# the end\n'
  const text = stringify({ cluster: { size: 1, 'user-data': userData }, duration: '1s' })
  const copy = reduceScenarioFiles(text, new Map()).text

  expect(parse(copy).cluster['user-data']).toBe(reduceUserData(userData))
})
