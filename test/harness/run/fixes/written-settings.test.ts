import { expect, test } from 'vitest'
import {
  addSetting,
  listWrittenSettings,
  type Replacement,
  removeSetting,
  rewriteSetting,
  type WrittenSetting,
} from '../../../../src/harness/run/fixes/written-settings.ts'

/** Changes the setting `data-dir` of a text. */
function change(text: string, edit: (setting: WrittenSetting) => Replacement): string {
  const setting = listWrittenSettings(text).find(({ flag }) => flag === 'data-dir')
  if (setting === undefined) throw new Error('The setting was not found.')
  const replacement = edit(setting)
  return text.slice(0, replacement.from) + replacement.text + text.slice(replacement.to)
}

const PEERS = '--initial-advertise-peer-urls=http://a:2380'

test.each([
  ['etcd --data-dir /d --name a', 'etcd --data-dir a,b --name a'],
  [`[--data-dir=/d, ${PEERS}]`, `["--data-dir=a,b", ${PEERS}]`],
  [`[--data-dir=http://a:1, ${PEERS}]`, `["--data-dir=a,b", ${PEERS}]`],
  ['[ETCD_DATA_DIR=http://a:1, HTTP_PROXY=http://p]', '["ETCD_DATA_DIR=a,b", HTTP_PROXY=http://p]'],
  ['data-dir: a=http://a:1, b=http://b:1\nname: a', 'data-dir: a,b\nname: a'],
  ['["--data-dir", "/d"]', '["--data-dir", "a,b"]'],
  ['- --data-dir\n- /d\n', '- --data-dir\n- a,b\n'],
  ['# --data-dir=/c\nETCD_DATA_DIR="/d" # data', '# --data-dir=/c\nETCD_DATA_DIR="a,b" # data'],
  ['- { name: ETCD_DATA_DIR, value: /d }', '- { name: ETCD_DATA_DIR, value: "a,b" }'],
  ['ETCD_OPTS="--name=a --data-dir=/d"', 'ETCD_OPTS="--name=a --data-dir=a,b"'],
])('rewrites only the value in %j', (text, expected) => {
  expect(change(text, (setting) => rewriteSetting(text, setting, 'data-dir', 'a,b'))).toBe(expected)
})

test.each([
  ['etcd \\\n  --data-dir /d\n', 'etcd \\\n  --data-dir /d \\\n  --max-wals=5\n'],
  ['[\n  "etcd",\n  "--data-dir=/d"\n]', '[\n  "etcd",\n  "--data-dir=/d",\n  "--max-wals=5"\n]'],
  ['{ ETCD_DATA_DIR: /d }', '{ ETCD_DATA_DIR: /d, ETCD_MAX_WALS: "5" }'],
  ['Environment=ETCD_DATA_DIR=/d A=1', 'Environment=ETCD_DATA_DIR=/d ETCD_MAX_WALS=5 A=1'],
  ['run -e ETCD_DATA_DIR=/d etcd', 'run -e ETCD_DATA_DIR=/d -e ETCD_MAX_WALS=5 etcd'],
  [
    '- name: ETCD_DATA_DIR\n  value: /d\n',
    '- name: ETCD_DATA_DIR\n  value: /d\n- name: ETCD_MAX_WALS\n  value: "5"\n',
  ],
])('adds a setting in the style of %j', (text, expected) => {
  expect(change(text, (setting) => addSetting(text, setting, 'max-wals', '5'))).toBe(expected)
})

test.each([
  ['etcd \\\n  --data-dir /d\nUser=etcd\n', 'etcd\nUser=etcd\n'],
  ['[\n  "etcd",\n  "--data-dir=/d"\n]', '[\n  "etcd"\n]'],
  ['[--data-dir=/d, --name=a]', '[--name=a]'],
  ['Environment=ETCD_DATA_DIR=/d ETCD_NAME=a\n', 'Environment=ETCD_NAME=a\n'],
  ['Environment="ETCD_DATA_DIR=/d"\nUser=etcd\n', 'User=etcd\n'],
  ['- name: ETCD_DATA_DIR\n  value: /d\n- name: A\n', '- name: A\n'],
])('removes a setting and its separator from %j', (text, expected) => {
  expect(change(text, (setting) => removeSetting(text, setting))).toBe(expected)
})
