import { mkdtempSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path/posix'
import { expect } from 'vitest'
import { runCommandLine } from '../../../src/frontends/cli/command-line.ts'
import type { ProcessIo } from '../../../src/frontends/cli/terminal.ts'

/** The exit code and output of a command. */
export interface Outcome {
  readonly code: number
  readonly out: string
  readonly err: string
}

/** Runs the CLI in this process. The terminal defaults to a non-interactive pipe. */
export async function runCli(
  args: readonly string[],
  overrides: Partial<ProcessIo> = {},
): Promise<Outcome> {
  let out = ''
  let err = ''
  const code = await runCommandLine(args, {
    name: 'etcdsim',
    env: {},
    isTerminal: false,
    isErrTerminal: false,
    columns: undefined,
    out: (text) => {
      out += text
    },
    err: (text) => {
      err += text
    },
    ...overrides,
  })
  return { code, out, err }
}

/** Runs the CLI with the default terminal. */
export const etcdsim = (...args: readonly string[]): Promise<Outcome> => runCli(args)

const foldersByTestFile = new Map<string | undefined, string>()

/** Each test file has its own folder, because the files that a worker runs share this module. */
export function getTempFolder(): string {
  const { testPath } = expect.getState()
  const folder = foldersByTestFile.get(testPath) ?? mkdtempSync(join(tmpdir(), 'etcdsim-cli-'))
  foldersByTestFile.set(testPath, folder)
  return folder
}

/** Writes a file into the temporary folder of the current test file, and returns its path. */
export function writeTempFile(name: string, content: string | Uint8Array): string {
  const path = join(getTempFolder(), name)
  writeFileSync(path, content)
  return path
}

/**
 * Masks output that varies between test runs: the temporary directory, versions and wall-clock
 * times. Also masks fingerprints and trace hashes, which the golden files assert.
 */
export function normalizeOutput(text: string): string {
  const folder = getTempFolder()
  return (
    text
      .replace(/(Nothing to check for )[a-z0-9, -]+/g, '$1INVARIANTS')
      .replace(/\b(?!\d{16})[0-9a-f]{16}\b/g, 'HASH')
      .replace(/'([^'\n]*\.yaml)'/g, (quoted, path) => (path.startsWith(folder) ? path : quoted))
      .replaceAll(`${folder}/`, '')
      // A GitHub annotation escapes the colon after a drive letter of Windows.
      .replaceAll(`${folder.replace(':', '%3A')}/`, '')
      .replace(/etcdsim [\w.-]+, Node [\d.]+/g, 'etcdsim X, Node Y')
      .replace(/(<property name="(?:etcdsim|node)" value=")[\w.-]+/g, '$1X')
      .replace(/ time="[\d.]+"/g, ' time="T"')
  )
}

/** A scenario with one idle machine and no discovery. */
export const IDLE_MACHINE = `title: One machine
etcd-version: "0.4"
allow-etcd-failure: true
machines: [{ name: m1, private-ipv4: 10.10.10.1, boot-at: 0s }]
duration: 5s
`

/** Two regions with two machines each, whose members register their public addresses. */
export const TWO_REGIONS = `title: Two regions
allow-etcd-failure: true
etcd-version: "0.4"
seed: "1"
network:
  inter-region-latency: 40ms..45ms
  firewall: [{ to: m2, port: 4001, action: reject }]
machines:
  - { name: m1, private-ipv4: 10.0.0.1, public-ipv4: 203.0.113.1, region: eu, bare: true }
  - { name: m2, private-ipv4: 10.0.0.2, public-ipv4: 203.0.113.2, region: eu, bare: true }
  - { name: m3, private-ipv4: 10.1.0.1, public-ipv4: 203.0.113.3, region: us, bare: true }
steps:
  - at: 0s
    start: { machine: m1, env: { ETCD_NAME: m1, ETCD_ADDR: "10.0.0.1:4001", ETCD_PEER_ADDR: "10.0.0.1:7001" } }
  - at: 0s
    start: { machine: m2, env: { ETCD_NAME: m2, ETCD_ADDR: "203.0.113.2:4001", ETCD_PEER_ADDR: "203.0.113.2:7001" } }
  - { at: 10s, curl: { url: "http://10.0.0.1:4001/version", from: m2 }, as: near }
  - { at: 10s, curl: { url: "http://10.0.0.1:4001/version", from: m3, connect-timeout: 2s }, as: far }
  - { at: 10s, curl: { url: "http://203.0.113.1:4001/version", from: m3 }, as: public }
  - { at: 10s, curl: { url: "http://203.0.113.2:4001/version", from: m3 }, as: refused }
  - { at: 15s, firewall: { from: m3, to: m1, port: 4001 } }
  - { at: 17s, curl: { url: "http://203.0.113.1:4001/version", from: m3, timeout: 3s }, as: dropped }
  - { at: 21s, firewall: { action: accept } }
  - { at: 22s, curl: { url: "http://203.0.113.2:4001/version", from: m3 }, as: opened }
expect:
  - { at: 11s, response: near, status: 200 }
  - { at: 11s, response: public, status: 200 }
  - { at: 11s, response: refused, failure: refused }
  - { by: 12s, response: far, failure: dial-timeout }
  - { at: 13s, on: m3, program: curl, exit-code: 28 }
  - { by: 20s, response: dropped, failure: dial-timeout }
  - { at: 23s, response: opened, status: 200 }
duration: 25s
`
