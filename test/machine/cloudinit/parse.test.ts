import { describe, expect, test } from 'vitest'
import { resolveScalarV1 } from '../../../src/base/go/yaml-v1-scalar.ts'
import { parseCloudConfig } from '../../../src/machine/cloudinit/cloud-config.ts'
import { formatDropIn, optionsToEnvironment } from '../../../src/machine/cloudinit/drop-in.ts'
import { type StructSchema, schemaAt } from '../../../src/machine/cloudinit/schema.ts'
import {
  resolveAddresses,
  substituteAddresses,
} from '../../../src/machine/cloudinit/substitution.ts'
import { classifyUserData } from '../../../src/machine/cloudinit/user-data.ts'

const parseError = (body: string) => {
  const result = parseCloudConfig(`#cloud-config\n${body}`)
  return result.kind === 'failed' ? result.message : undefined
}

const etcdVariables = (body: string) => {
  const result = parseCloudConfig(`#cloud-config\ncoreos:\n  etcd:\n${body}`)
  if (result.kind === 'failed') throw new Error(result.message)
  return optionsToEnvironment(schemaAt(['coreos', 'etcd']) as StructSchema, result.config.etcd)
}

test.each([
  ['', 'empty'],
  ['#!/bin/sh', 'script'],
  [' #!/bin/sh', 'unknown'],
  ['#cloud-config', 'cloud-config'],
  ['#cloud-config \t\u00a0\r\na: b', 'cloud-config'],
  ['#cloud-config\ra: b', 'unknown'],
  ['\ufeff#cloud-config', 'unknown'],
  ['#cloud-config for etcd', 'unknown'],
  ['{"ignitionVersion":1}', 'ignition'],
  ['{"ignition":{"version":"2.3.0"}}', 'ignition'],
  ['{"ignition":{}}', 'unknown'],
])('classifies %j as %s', (text, kind) => {
  expect(classifyUserData(text)).toBe(kind)
})

test.each([
  ['yes', { kind: 'bool', value: true }],
  ['Off', { kind: 'bool', value: false }],
  ['y', { kind: 'bool', value: true }],
  ['yEs', { kind: 'string', value: 'yEs' }],
  ['0744', { kind: 'int', value: 484 }],
  ['0x1F', { kind: 'int', value: 31 }],
  ['1_000', { kind: 'int', value: 1000 }],
  ['-12', { kind: 'int', value: -12 }],
  // go-yaml does not support the base-60 numbers of YAML 1.1.
  ['12:30:45', { kind: 'string', value: '12:30:45' }],
  ['0o17', { kind: 'int', value: 15 }],
  ['0b101', { kind: 'int', value: 5 }],
  ['08', { kind: 'float', value: 8 }],
  ['-inf', { kind: 'float', value: Number.NEGATIVE_INFINITY }],
  ['0x1p-2', { kind: 'float', value: 0.25 }],
  ['.5_0', { kind: 'float', value: 0.5 }],
  ['._5', { kind: 'string', value: '._5' }],
  ['1e400', { kind: 'string', value: '1e400' }],
  ['9223372036854775807', { kind: 'int', value: 2 ** 63 }],
  ['9223372036854775808', { kind: 'float', value: 2 ** 63 }],
  ['1800.0', { kind: 'float', value: 1800 }],
  ['1e3', { kind: 'float', value: 1000 }],
  ['2014-08-17', { kind: 'string', value: '2014-08-17' }],
  ['~', { kind: 'null' }],
  ['', { kind: 'null' }],
  ['10.10.10.1', { kind: 'string', value: '10.10.10.1' }],
])('resolves the plain scalar %j as go-yaml v1 does', (text, value) => {
  expect(resolveScalarV1({ text, isPlain: true, tag: '' })).toEqual(value)
})

const MISPLACED = 'YAML error: line 1: mapping values are not allowed in this context'

describe('parser error messages (spec 2.3)', () => {
  test.each([
    ['a:\n  b: 1\n c: 2\n', 'YAML error: line 3: did not find expected key'],
    ['a:\n  - b: 1\n   c: 2\n', "YAML error: line 3: did not find expected '-' indicator"],
    ['a\nb: 1\n', 'YAML error: line 2: mapping values are not allowed in this context'],
    ['a: b: c\n', 'YAML error: line 1: mapping values are not allowed in this context'],
    ['a:\n\tb: 1\n', 'YAML error: line 2: found character that cannot start any token'],
    ['a:\n  b: x\n\tc: 1\n', 'YAML error: line 3: found a tab character that violate intendation'],
    ['a: "b\n', 'YAML error: line 2: found unexpected end of stream'],
    ['a: [b\n', "YAML error: line 2: did not find expected ',' or ']'"],
    ['a: {b: c\n', "YAML error: line 2: did not find expected ',' or '}'"],
    ['a: "\\q"\n', 'YAML error: line 1: found unknown escape character'],
    ['a: 1\nb\nc: 1\n', "YAML error: line 3: could not find expected ':'"],
    ['hostname: *x\n', "YAML error: Unknown anchor 'x' referenced"],
    ['a: \x01\n', 'YAML error: control characters are not allowed'],
    ['a: x\udce9\n', 'YAML error: incomplete UTF-8 octet sequence'],
    ['a: x\udce9\nb: c\n', 'YAML error: invalid trailing UTF-8 octet'],
    ['a: \udc93x\udc94\n', 'YAML error: invalid leading UTF-8 octet'],
    // The input is read in 512-byte chunks, so an error in an earlier chunk is reported first.
    [`a: b: c\n#${'x'.repeat(510)}\n# \x01\n`, MISPLACED],
    ['? a\n: b\n: c\n', 'YAML error: line 3: did not find expected key'],
    ['%TAG !a! x\n%TAG !a! y\n--- a\n', 'YAML error: line 2: found duplicate %TAG directive'],
    ['hostname: !!int x\n', 'YAML error: cannot decode !!str `x` as a !!int'],
    ['hostname: !!binary x\n', 'YAML error: !!binary value contains invalid base64 data'],
    ['<<: 1\n', 'YAML error: map merge requires map or sequence of maps as the value'],
    // Values that do not match the schema are never visited.
    ['hostname: {{ name }}\n', undefined],
    ['a: *x\n', undefined],
    ['a: 1\n---\n\tb\n', undefined],
    ['coreos: &x { <<: *x }\n', "YAML error: Anchor 'x' value contains itself"],
  ])('%j', (body, message) => {
    expect(parseError(body)).toBe(message)
  })
})

describe('decoding of values (spec 2.3, 4.3)', () => {
  test.each([
    ['    name: 010\n', [['ETCD_NAME', '010']]],
    ['    name: ~\n', []],
    ['    name: a\n    name: b\n', [['ETCD_NAME', 'b']]],
    [
      '    peer-addr: a\n    bind_addr: b\n',
      [
        ['ETCD_BIND_ADDR', 'b'],
        ['ETCD_PEER_ADDR', 'a'],
      ],
    ],
    ['    snapshot: no\n    snapshot-count: 0\n', []],
    ['    snapshot-count: 100.5\n', [['ETCD_SNAPSHOTCOUNT', '100']]],
    ['    snapshot-count: "3"\n    verbose: "true"\n', []],
    [
      '    verbose: y\n    cluster-remove-delay: 1800.0\n',
      [
        ['ETCD_CLUSTER_REMOVE_DELAY', '1800'],
        ['ETCD_VERBOSE', 'true'],
      ],
    ],
    ['    peers: [a, b]\n', []],
    [
      '    <<: { name: m }\n    addr: x\n',
      [
        ['ETCD_ADDR', 'x'],
        ['ETCD_NAME', 'm'],
      ],
    ],
    ['    name: >-\n      a\n      b\n', [['ETCD_NAME', 'a b']]],
  ])('%j', (body, variables) => {
    expect(etcdVariables(body)).toEqual(variables)
  })

  test('merges two maps with the same key', () => {
    const result = parseCloudConfig(
      '#cloud-config\ncoreos:\n  etcd: { name: a }\ncoreos:\n  units: [{ name: x.service }]\n',
    )

    expect(result).toMatchObject({ kind: 'parsed', config: { units: [{ name: 'x.service' }] } })
    expect(result.kind === 'parsed' && result.config.etcd.fields.size).toBe(1)
  })

  test('concatenates two lists with the same key', () => {
    const result = parseCloudConfig(
      '#cloud-config\ncoreos:\n  units: [{ name: a }]\n  units: [{ name: b }]\n',
    )

    expect(result).toMatchObject({ config: { units: [{ name: 'a' }, { name: 'b' }] } })
  })

  test('decodes a !!binary scalar from base64', () => {
    const result = parseCloudConfig('#cloud-config\nhostname: !!binary |\n  Y29y\n  ZQ==\n')

    expect(result).toMatchObject({ config: { hostname: 'core' } })
  })

  test('generates no drop-in without options, and does not escape values', () => {
    expect(formatDropIn([])).toBeUndefined()
    expect(formatDropIn([['A', 'b"c']])).toBe('[Service]\nEnvironment="A=b"c"\n')
  })
})

test.each([
  ['$private_ipv4:4001 # $public_ipv4', '10.0.0.1:4001 # '],
  ['a $private_ipv4$private_ipv4,$private_ipv4', 'a 10.0.0.1$private_ipv4,10.0.0.1'],
  ['\\$private_ipv4 $private_ipv4_x', '$private_ipv4 10.0.0.1_x'],
  ['$' + '{private_ipv4} $PRIVATE_IPV4', '$' + '{private_ipv4} $PRIVATE_IPV4'],
  ['a\n$private_ipv4', 'a\n10.0.0.1'],
])('substitutes the address variables in %j', (text, expected) => {
  const addresses = resolveAddresses({
    privateIpv4: '10.0.0.1',
    publicIpv4: null,
    environment: new Map(),
  })

  expect(substituteAddresses(text, addresses)).toBe(expected)
})
