import { formValue, parseForm } from '../../base/go/form.ts'
import type { Endpoint } from '../../sim/network/http.ts'
import { encodeForm, parseRequestTarget } from '../../sim/network/request-url.ts'

/** The directory that holds the member registry. Source: etcd v0.4.9, server/registry.go. */
export const MACHINES_KEY = '/_etcd/machines'

/** An entry of the member registry. */
export interface Member {
  readonly name: string
  readonly peerUrl: string
  readonly clientUrl: string
  /** Host and port of the peer URL; null if the URL is invalid. */
  readonly endpoint: Endpoint | null
}

/** Returns a member's registry key. An empty name gives the directory itself. */
export function memberKey(name: string): string {
  return name === '' ? MACHINES_KEY : `${MACHINES_KEY}/${name}`
}

/** Encodes a member's registry value as a URL query string with sorted keys. */
export function encodeMemberValue(peerUrl: string, clientUrl: string): string {
  return encodeForm([
    ['etcd', clientUrl],
    ['raft', peerUrl],
  ])
}

/** Parses a member's registry value. A missing URL becomes ''. */
export function parseMember(name: string, value: string): Member {
  const form = parseForm(value)
  const peerUrl = formValue(form, 'raft')
  const clientUrl = formValue(form, 'etcd')
  return { name, peerUrl, clientUrl, endpoint: parseRequestTarget(peerUrl)?.endpoint ?? null }
}
