// Reads keys, TTLs and leases from clients' requests. No other part of diagnosis parses etcdctl's
// arguments, the output of its lease commands or a request to the v2 keys API.

import { parseEtcdctlArgs } from '../../../etcd/etcdctl/command-line.ts'
import type { ParsedFlags } from '../../../etcd/etcdctl/flags.ts'
import type { Action } from '../../../world/actions/action.ts'

/** An etcdctl command line, as etcdctl parses it. Variables such as `$m2` are not expanded. */
export interface ParsedCommand extends ParsedFlags {
  /**
   * The command name, such as `put` or `lease grant`. Empty if etcdctl rejects the command line.
   */
  readonly name: string
}

export function parseCommand({
  args,
  tool,
}: Extract<Action, { readonly kind: 'etcdctl' }>): ParsedCommand {
  const line = parseEtcdctlArgs(args, tool)
  if ('kind' in line) return { name: '', positionals: [], flags: new Map() }
  const { name, positionals, flags } = line
  return { name, positionals, flags }
}

/** The state of a lease, as a `lease` command prints it. */
export interface LeaseReport {
  /** What happened to the lease. A grant counts as `renewed`. */
  readonly kind: 'renewed' | 'remaining' | 'expired' | 'revoked'
  /** The lease ID in hexadecimal. */
  readonly lease: string
  /** The new TTL (`renewed`) or the time left (`remaining`). Otherwise 0. */
  readonly seconds: number
}

/** Source: etcd v3.4.23, etcdctl/ctlv3/command/printer_simple.go and lease_command.go. */
const LEASE_LINES: readonly (readonly [LeaseReport['kind'], RegExp])[] = [
  ['renewed', /^lease (\w+) (?:granted|keepalived) with TTL\((\d+)s?\)$/],
  ['remaining', /^lease (\w+) granted with TTL\(\d+s\), remaining\((\d+)s\)/],
  ['expired', /^lease (\w+) expired or revoked/],
  ['revoked', /^lease (\w+) revoked/],
]

/** Parses the last line of etcdctl's output. Returns undefined if it is not about a lease. */
export function parseLeaseReport(output: string): LeaseReport | undefined {
  const line = output.trim().split('\n').at(-1) ?? ''
  for (const [kind, pattern] of LEASE_LINES) {
    const [, lease, seconds = 0] = pattern.exec(line) ?? []
    if (lease !== undefined) return { kind, lease, seconds: Number(seconds) }
  }
  return undefined
}

/** The parameters of a request to the v2 keys API. */
interface V2KeyRequest {
  /** Includes the leading slash. */
  readonly key: string
  readonly value: string
  /** Null if the request sets no TTL. */
  readonly ttlSeconds: number | null
}

/** Parses a request to the v2 keys API. Returns undefined if the URL does not name a key. */
export function parseV2KeyRequest(url: string, body: string): V2KeyRequest | undefined {
  const [, key, query = ''] = /\/v2\/keys(\/[^?]*)(?:\?(.*))?/.exec(url) ?? []
  if (key === undefined) return undefined
  const form = new URLSearchParams(`${body}&${query}`)
  const ttl = Number.parseInt(form.get('ttl') ?? '', 10)
  return { key, value: form.get('value') ?? '', ttlSeconds: Number.isNaN(ttl) ? null : ttl }
}
