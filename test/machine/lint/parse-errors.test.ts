import { expect, test } from 'vitest'
import { formatIssue } from '../../../src/base/errors.ts'
import { createSourceText } from '../../../src/base/text/source.ts'
import { explainCloudConfig } from '../../../src/machine/lint/parse-errors.ts'
import { EXAMPLE_CLOUD_CONFIG } from '../cloudinit/example-config.ts'

const explained = (text: string): string =>
  explainCloudConfig(createSourceText('user-data.yaml', text))
    .map((issue) => `${formatIssue(issue)}\n${issue.excerpt ?? ''}`)
    .join('\n')

test('accepts the example cloud-config', () => {
  expect(explained(EXAMPLE_CLOUD_CONFIG)).toBe('')
})

test('explains a key that is off by one space and lists the valid indents', () => {
  expect(explained(EXAMPLE_CLOUD_CONFIG.replace('  units:', '   units:'))).toMatchInlineSnapshot(`
    "user-data.yaml:10:4: The line is indented by 3 spaces, which matches no open block. Remove 1 space so that "units" lines up with "etcd". [CLOUD_CONFIG_INDENTATION]
       9 |     peer-addr: $private_ipv4:7001
      10 |    units:
         |    ^ valid indents: 0 (top level), 2 (coreos), 4 (coreos.etcd)"
  `)
  expect(explained(EXAMPLE_CLOUD_CONFIG.replace('    addr:', '   addr:'))).toMatchInlineSnapshot(`
    "user-data.yaml:8:4: The line is indented by 3 spaces, which matches no open block. Add 1 space so that "addr" lines up with "discovery". [CLOUD_CONFIG_INDENTATION]
       7 |     # several regions need $public_ipv4
       8 |    addr: $private_ipv4:4001
         |    ^ valid indents: 0 (top level), 2 (coreos), 4 (coreos.etcd)"
  `)
  expect(
    explained(EXAMPLE_CLOUD_CONFIG.replace('    peer-addr:', '     peer-addr:')),
  ).toMatchInlineSnapshot(`
    "user-data.yaml:9:6: The line is indented by 5 spaces, which matches no open block. Remove 1 space so that "peer-addr" lines up with "addr". [CLOUD_CONFIG_INDENTATION]
       8 |     addr: $private_ipv4:4001
       9 |      peer-addr: $private_ipv4:7001
         |      ^ valid indents: 0 (top level), 2 (coreos), 4 (coreos.etcd)"
  `)
  expect(
    explained(EXAMPLE_CLOUD_CONFIG.replace('      command', '     command')),
  ).toMatchInlineSnapshot(`
    "user-data.yaml:12:6: The line is indented by 5 spaces, which matches no open block. Add 1 space so that "command" lines up with "name". [CLOUD_CONFIG_INDENTATION]
      11 |     - name: etcd.service
      12 |      command: start
         |      ^ valid indents: 0 (top level), 2 (coreos), 4 (coreos.units), 6 (coreos.units)"
  `)
})

test('explains other common syntax errors', () => {
  expect(explained(EXAMPLE_CLOUD_CONFIG.replace('  etcd:', '\tetcd:'))).toMatchInlineSnapshot(`
    "user-data.yaml:4:1: The line is indented with a tab. YAML allows only spaces. Replace each tab with two spaces. [CLOUD_CONFIG_TAB]
       3 | coreos:
       4 | \\tetcd:
         | ^ this is a tab"
  `)
  expect(explained(EXAMPLE_CLOUD_CONFIG.replace('  etcd:', '  etcd'))).toMatchInlineSnapshot(`
    "user-data.yaml:4:7: Missing colon after the key. Write "key:", followed by a space and the value, or by an indented block. [CLOUD_CONFIG_COLON]
       3 | coreos:
       4 |   etcd
         |       ^"
  `)
  expect(explained(EXAMPLE_CLOUD_CONFIG.replace('- name', '-name'))).toMatchInlineSnapshot(`
    "user-data.yaml:11:6: Missing space after "-". Write "- name: ...". [CLOUD_CONFIG_COLON]
      10 |   units:
      11 |     -name: etcd.service
         |      ^"
  `)
  expect(
    explained(EXAMPLE_CLOUD_CONFIG.replace('$private_ipv4:4001', '"$private_ipv4:4001')),
  ).toMatchInlineSnapshot(`
    "user-data.yaml:8:11: This quote is never closed. Add the closing quote at the end of the value, as in "10.10.10.1". [CLOUD_CONFIG_QUOTE]
       7 |     # several regions need $public_ipv4
       8 |     addr: "$private_ipv4:4001
         |           ^"
  `)
  expect(
    explained(EXAMPLE_CLOUD_CONFIG.replace('$private_ipv4:4001', '%m')),
  ).toMatchInlineSnapshot(`
    "user-data.yaml:8:11: An unquoted value cannot start with "%". Quote the value. [CLOUD_CONFIG_CHARACTER]
       7 |     # several regions need $public_ipv4
       8 |     addr: %m
         |           ^"
  `)
  expect(explained(EXAMPLE_CLOUD_CONFIG.replace('#cloud', '# cloud'))).toMatchInlineSnapshot(`
    "user-data.yaml:1:1: The first line must be exactly "#cloud-config". Make "#cloud-config" the first line, with nothing before or after it. [CLOUD_CONFIG_HEADER]
       1 | # cloud-config
         | ^"
  `)
})

test('rejects a binary or oversized file', () => {
  expect(explained('#cloud-config\n\x00\n')).toMatchInlineSnapshot(`
    "user-data.yaml:2:1: The file is not text: it contains the character "\\x00". Save it as UTF-8 text, or check the file name. [TEXT_BINARY]
       1 | #cloud-config
       2 | \\x00
         | ^"
  `)
  expect(explained(`#cloud-config\n${'#'.repeat(10_000_000)}`)).toMatchInlineSnapshot(`
    "user-data.yaml: The file has 10000014 characters; the limit is 1048576 (1 MiB). Check that this is the file you meant, and split it if it is. [TEXT_TOO_LARGE]
    "
  `)
})
