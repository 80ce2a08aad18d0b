import { decodeFirstJsonObject } from '../../../base/go/json-syntax.ts'
import { numberField, stringField } from '../../../base/json.ts'
import { encodeVarint } from '../../../base/varint.ts'
import { createCommand, type JoinCommand } from '../apply/command.ts'

/** Version of the 0.4 peer protocol. Source: etcd v0.4.9, store/v2. */
export const PEER_VERSION = 2

/** The name and URLs of a joining member. */
export interface JoinRequest {
  readonly member: string
  readonly peerUrl: string
  readonly clientUrl: string
}

/** Renders the body of `PUT /join` in upstream's field order. */
export function renderJoinRequest({ member, peerUrl, clientUrl }: JoinRequest): string {
  return JSON.stringify({
    minVersion: PEER_VERSION,
    maxVersion: PEER_VERSION,
    name: member,
    raftURL: peerUrl,
    etcdURL: clientUrl,
  })
}

/** Creates a join command. `clusterId` is null unless the join bootstraps a cluster. */
export function createJoinCommand(request: JoinRequest, clusterId: string | null): JoinCommand {
  return createCommand<JoinCommand>({
    ...request,
    name: 'etcd:join',
    minVersion: PEER_VERSION,
    maxVersion: PEER_VERSION,
    clusterId,
  })
}

export type ParsedJoinRequest =
  | { readonly kind: 'command'; readonly command: JoinCommand }
  | { readonly kind: 'malformed'; readonly error: string }

/**
 * Parses the body of `/join`. etcd does not treat EOF as an error, so an empty body joins a member
 * with an empty name.
 *
 * Source: etcd v0.4.9, server/peer_server_handlers.go, JoinHttpHandler.
 */
export function parseJoinRequest(body: string): ParsedJoinRequest {
  const decoded = decodeFirstJsonObject(body, 'server.JoinCommand')
  if (decoded.kind === 'failed' && decoded.message !== 'EOF') {
    return { kind: 'malformed', error: decoded.message }
  }
  const fields = decoded.kind === 'object' ? decoded.fields : {}
  const joining = createCommand<JoinCommand>({
    name: 'etcd:join',
    member: stringField(fields, 'name'),
    peerUrl: stringField(fields, 'raftURL'),
    clientUrl: stringField(fields, 'etcdURL'),
    minVersion: numberField(fields, 'minVersion'),
    maxVersion: numberField(fields, 'maxVersion'),
    clusterId: null,
  })
  return { kind: 'command', command: joining }
}

/**
 * Encodes the response to a successful join or removal: the commit index as a uvarint, zero-padded
 * to eight bytes.
 *
 * Source: etcd v0.4.9, server/join_command.go, Apply; Go, encoding/binary, PutUvarint.
 */
export function encodeCommitIndex(index: number): string {
  return encodeVarint(index).padEnd(8, '\0')
}
