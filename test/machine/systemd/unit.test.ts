import { describe, expect, test } from 'vitest'
import { expandCommand } from '../../../src/machine/systemd/commands.ts'
import { parseEnvironmentFile } from '../../../src/machine/systemd/environment-file.ts'
import { enableUnit, loadUnit } from '../../../src/machine/systemd/unit.ts'
import { expandWord, parseTimeSpan, splitWords } from '../../../src/machine/systemd/words.ts'
import { MACHINE } from '../cloudinit/example-config.ts'

const load = (name: string, files: Readonly<Record<string, string>>) =>
  loadUnit(name, new Map(Object.entries(files)), MACHINE)

/** Returns the unit's first command with its variables expanded. */
function commandOf(unit: ReturnType<typeof load>, files: Readonly<Record<string, string>> = {}) {
  const [line] = unit?.commands ?? []
  return unit && line && expandCommand(line, unit, new Map(Object.entries(files)))
}

describe('unit lookup', () => {
  test('prefers a file in /etc to one in /run and to the shipped unit', () => {
    const files = {
      '/run/systemd/system/etcd.service': '[Service]\nExecStart=/run/etcd\n',
      '/etc/systemd/system/etcd.service': '[Service]\nExecStart=/opt/my-etcd\n',
    }

    expect(load('etcd.service', files)?.commands[0]?.program).toBe('my-etcd')
  })

  test('applies drop-ins from all directories in file name order', () => {
    const files = {
      '/run/systemd/system/etcd.service.d/20-cloudinit.conf': '[Service]\nEnvironment="A=1" B=1\n',
      '/etc/systemd/system/etcd.service.d/30-later.conf':
        '[Service]\nEnvironment=A=2\nRestartSec=1min\n',
      '/etc/systemd/system/etcd.service.d/override': '[Service]\nEnvironment=A=3\n',
    }

    const unit = load('etcd.service', files)

    expect(unit?.environment.get('A')).toBe('2')
    expect(unit?.environment.get('B')).toBe('1')
    expect(unit?.restartSecUs).toBe(60_000_000)
  })

  test('returns undefined for an unknown unit, and masks a unit with an empty file', () => {
    expect(load('nothing.service', {})).toBeUndefined()
    expect(load('etcd', {})).toBeUndefined()
    expect(
      load('etcd.service', { '/etc/systemd/system/etcd.service': '' })?.loadError?.message,
    ).toBe('Unit etcd.service is masked.')
  })

  test('finds the shipped fleet.service, which restarts after ten seconds', () => {
    expect(load('fleet.service', {})).toMatchObject({
      commands: [{ path: '/usr/bin/fleetd', program: 'fleetd', words: [], mayFail: false }],
      description: 'fleet daemon',
      restart: 'always',
      restartSecUs: 10_000_000,
      loadError: null,
    })
  })
})

describe('unit file parsing', () => {
  const path = '/etc/systemd/system/x.service'
  const service = (text: string) => load('x.service', { [path]: text })

  test('warns about invalid lines and ignores them', () => {
    const unit = service('A=1\n[Etcd]\nB=2\n[Service]\nExecStart=/bin/x\n--flag=1\nword\n')

    expect(unit?.warnings).toEqual([
      `${path}:1: Assignment outside of section. Ignoring.`,
      `${path}:2: Unknown section 'Etcd'. Ignoring.`,
      `${path}:6: Unknown key '--flag' in section [Service], ignoring.`,
      `${path}:7: Missing '=', ignoring line.`,
    ])
  })

  test('continues a line after a backslash, skipping comments', () => {
    const unit = service(
      '[Service]\nExecStart=/bin/x \\\n# note\n  --a="b c" \\\n  $MORE $' +
        '{ONE}\nEnvironment="MORE=d e" ONE=f\n',
    )

    expect(commandOf(unit)?.args).toEqual(['--a=b c', 'd', 'e', 'f'])
  })

  test('rejects a service with no ExecStart=, or with two and no reset between them', () => {
    expect(service('[Service]\nExecStart=/bin/x\nExecStart=/bin/y\n')?.loadError?.message).toMatch(
      /^Service has more than one ExecStart= setting/,
    )
    expect(service('[Service]\nExecStart=/bin/x\nExecStart=\nExecStart=/bin/y\n')).toMatchObject({
      commands: [{ program: 'y' }],
      loadError: null,
    })
    expect(service('[Service]\nExecStart=\n')?.loadError?.message).toMatch(
      /^Service has no ExecStart=/,
    )
  })

  test('ignores an Environment= line with an unbalanced quote', () => {
    const unit = service('[Service]\nExecStart=/bin/x\nEnvironment="ETCD_NAME=a"b"\n')

    expect(unit?.environment).toEqual(new Map())
    expect(unit?.warnings).toEqual([`${path}:3: Invalid syntax, ignoring: ...`])
  })

  test('lets EnvironmentFile= override Environment=, and fails if the file is missing', () => {
    const text = '[Service]\nExecStart=/bin/x\nEnvironment=A=1\nEnvironmentFile=/etc/environment\n'

    const unit = service(text)
    const files = { '/etc/environment': 'A=2\n' }

    expect(commandOf(unit, files)?.environment).toEqual(new Map([['A', '2']]))
    expect(commandOf(unit)).toBeUndefined()
  })
})

test.each([
  ['a b', ['a', 'b']],
  ['--x="a b"c', ['--x=a bc']],
  ["'a  b' ''", ['a  b', '']],
  ['a\\x', ['a\\x']],
  ['"a', undefined],
])('splits %s into words', (text, words) => {
  expect(splitWords(text)).toEqual(words)
})

test.each([
  ['$A', ['1', '2']],
  ['$NONE', []],
  ['http://$A:1', ['http://$A:1']],
  ['http://$' + '{A}:1', ['http://1 2:1']],
  ['$' + '{NONE}', ['']],
  ['$$A', ['$A']],
  ['$' + '{A:-d}', ['$' + '{A:-d}']],
  ['$' + '{A-d}', ['']],
  ['$' + '{A', ['$' + '{A']],
  ['x$', ['x$']],
  // After a leading dollar sign, the whole rest of the word is the variable name.
  ['$A/n4', []],
  ['$A:2380', []],
  ['$', []],
  ['x$A/n4', ['x$A/n4']],
  ['$' + '{A B}/n4', ['/n4']],
  ['$' + '{}', ['']],
])('expands variables in %s', (word, words) => {
  expect(expandWord(word, new Map([['A', '1 2']]))).toEqual(words)
})

test.each([
  ['--name="n 4', ['--name=n 4']],
  ['--name=n\\ 4', ['--name=n 4']],
  ['C:\\etcd\\n4 x', ['C:etcdn4', 'x']],
])('tolerates open quotes and unknown escapes in the variable value %s', (value, words) => {
  expect(expandWord('$V', new Map([['V', value]]))).toEqual(words)
})

test('parses comments, quotes, continuation lines and CRLF in an environment file', () => {
  const text = '# c\r\nA = "x y" \r\n;B=1\nC=1\\\n2\nno\nA=z\n'

  expect(parseEnvironmentFile(text)).toEqual(
    new Map([
      ['A', 'z'],
      ['C', '12'],
    ]),
  )
})

test.each([
  ['10s', 10_000_000],
  ['10', 10_000_000],
  ['100ms', 100_000],
  ['1min 30s', 90_000_000],
  ['2min 500ms', 120_500_000],
  ['1w', 604_800_000_000],
  ['.5', 500_000],
  ['infinity', Number.POSITIVE_INFINITY],
  ['soon', undefined],
  ['', undefined],
  ['5s!', undefined],
  // A pattern with nested repetition never finishes on this one.
  [`${'1'.repeat(100)}X`, undefined],
])('parses the time span %s', (text, micros) => {
  expect(parseTimeSpan(text)).toBe(micros)
})

test.each([
  ['Restart=sometimes', 'Failed to parse service restart specifier, ignoring: ...'],
  ['Type=notfy', 'Failed to parse service type, ignoring: ...'],
  ['RestartSec=soon', 'Failed to parse sec value, ignoring: ...'],
  ['RestartSec=', 'Failed to parse sec value, ignoring: ...'],
  ['StartLimitBurst=few', 'Failed to parse unsigned value, ignoring: ...'],
  ['Environment=A="x y', 'Invalid syntax, ignoring: ...'],
  ['RemainAfterExit=maybe', 'Failed to parse boolean value, ignoring: ...'],
  ['Environment=A=%y', 'Failed to resolve specifiers in ..., ignoring: Invalid slot'],
  ['EnvironmentFile=run/x', 'EnvironmentFile= path is not absolute, ignoring: run/x'],
  ['ExecStart=/bin/x a\\db', 'Ignoring unknown escape sequences: "..."'],
  ['ExecStart=/bin/x a%2Fb', 'Failed to resolve unit specifiers in ...: Invalid slot'],
  ['ExecStart=/usr/bin/ --name', 'Executable path specifies a directory: /usr/bin/'],
  ['ExecStart=- /bin/x', "Empty path in command line, ignoring: '...'"],
  ['ExecStart=a/b', 'Neither a valid executable name nor an absolute path: a/b'],
])('warns about the invalid setting %s', (line, message) => {
  const path = '/etc/systemd/system/etcd.service.d/20-x.conf'

  expect(load('etcd.service', { [path]: `[Service]\n${line}\n` })?.warnings).toEqual([
    `${path}:2: ${message}`,
  ])
})

test('Environment= accepts quotes inside a word and a trailing percent sign', () => {
  const line = 'Environment=OPTS="--debug --count=5" NAME=\'n 4\' A="x y"z QUOTA=80%'

  const { environment, warnings } = load('x.service', {
    '/etc/systemd/system/x.service': `[Service]\nExecStart=/bin/x\n${line}\n`,
  }) ?? { environment: new Map(), warnings: ['not found'] }

  expect(warnings).toEqual([])
  expect(Object.fromEntries(environment)).toEqual({
    OPTS: '--debug --count=5',
    NAME: 'n 4',
    A: 'x yz',
    QUOTA: '80%',
  })
})

test.each([
  [
    // etcd-member.service has an ExecStop= setting; etcd.service does not.
    'etcd-member',
    'ExecStart=',
    'Service has no ExecStart= setting, which is only allowed for Type=oneshot services.',
  ],
  [
    'etcd-member',
    'ExecStart=\nExecStop=',
    'Service has no ExecStart=, ExecStop=, or SuccessAction=.',
  ],
  ['etcd', 'ExecStart=', 'Service has no ExecStart=, ExecStop=, or SuccessAction=.'],
  [
    'etcd-member',
    'Type=oneshot\nRestart=on-failure\nExecStart=',
    'Service has no ExecStart= and no SuccessAction= settings and does not have RemainAfterExit=yes set.',
  ],
  ['etcd-member', 'Type=oneshot\nRestart=on-failure\nRemainAfterExit=yes\nExecStart=', undefined],
  [
    'etcd',
    'ExecStart=\nExecStart=/bin/x a ; /bin/x b',
    'Service has more than one ExecStart= setting, which is only allowed for Type=oneshot services.',
  ],
  ['etcd', 'ExecStart=\nExecStart=/bin/x a; /bin/x', undefined],
])('validates %s.service with the drop-in %j: %s', (name, lines, message) => {
  const files = { [`/etc/systemd/system/${name}.service.d/20-test.conf`]: `[Service]\n${lines}\n` }

  const loadError = load(`${name}.service`, files)?.loadError

  expect(loadError === null ? null : loadError?.message).toBe(
    message === undefined ? null : `${message} Refusing.`,
  )
})

test.each([
  ['%H and %l', 'core-1.example.com and core-1'],
  ['%b %v', `${MACHINE.bootId} ${MACHINE.kernel}`],
  ['%n %N %p %i %I %f', 'web@a-b.service web@a-b web a-b a/b /a/b'],
  ['100%%, 100% and %t', '100%, 100% and /run'],
])('expands the specifiers in %j to %j', (text, expected) => {
  const path = '/etc/systemd/system/web@.service'
  const unit = load('web@a-b.service', {
    [path]: `[Unit]\nDescription=${text}\n[Service]\nExecStart=/bin/x\n`,
  })

  expect(unit?.description).toBe(expected)
})

test('enabling a unit adds it to the Wants= of its target', () => {
  const files = new Map([
    [
      '/etc/systemd/system/web.service',
      '[Service]\nExecStart=/bin/x\n[Install]\nWantedBy=multi-user.target\n',
    ],
  ])

  enableUnit('web.service', '/run', files, MACHINE)

  expect(loadUnit('multi-user.target', files, MACHINE)?.wants).toEqual(['web.service'])
})

// The expected values are those that `systemd-analyze verify` of systemd 252 printed for these files.
test('reads specifiers, escapes, timeouts and the drop-ins of a prefix as systemd does', () => {
  const folder = '/etc/systemd/system'
  const unit = load('a-b-c.service', {
    [`${folder}/a-b-c.service`]: String.raw`[Service]
Environment=J=%j U=%U g=%g P=%P X=a\x2db O=\101
Environment=Y=a\\
Environment=Z=1
TimeoutStartSec=5
TimeoutSec=7
ExecStart=/bin/true`,
    [`${folder}/a-.service.d/10.conf`]: '[Service]\nEnvironment=PREFIX=1',
    [`${folder}/service.d/10.conf`]: '[Service]\nEnvironment=HIDDEN=1',
    [`${folder}/service.d/20.conf`]: '[Service]\nEnvironment=ALL=1',
  })

  expect([...(unit?.environment ?? [])].map((pair) => pair.join('=')).join(' ')).toBe(
    String.raw`J=c U=0 g=root P=a/b/c X=a-b O=A Y=a\ Z=1 PREFIX=1 ALL=1`,
  )
  expect(unit?.startTimeoutUs).toBe(7_000_000)
})
