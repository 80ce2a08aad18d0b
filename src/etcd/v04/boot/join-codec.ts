import { readFirstObject } from '../../../base/go/json-syntax.ts'
import { numberField, textField } from '../../../base/json.ts'
import { encodeVarint } from '../../../base/varint.ts'
import { command, type JoinCommand } from '../apply/command.ts'

/** Version of the peer protocol that 0.4 speaks. Source: etcd v0.4.9, store/v2. */
export const PEER_VERSION = 2

/** Who wants to join, as far as the request says. */
export interface JoinRequest {
  readonly member: string
  readonly peerUrl: string
  readonly clientUrl: string
}

/** Body of `PUT /join`, members in upstream's order. */
export function renderJoinRequest({ member, peerUrl, clientUrl }: JoinRequest): string {
  return JSON.stringify({
    minVersion: PEER_VERSION,
    maxVersion: PEER_VERSION,
    name: member,
    raftURL: peerUrl,
    etcdURL: clientUrl,
  })
}

/** A founder's or joiner's command; `lineage` for the founder's own only. */
export function joinCommand(request: JoinRequest, clusterId: string | null): JoinCommand {
  return command<JoinCommand>({
    ...request,
    name: 'etcd:join',
    minVersion: PEER_VERSION,
    maxVersion: PEER_VERSION,
    clusterId,
  })
}

/** What a body of `/join` asks for, or why it cannot be read. */
export type JoinReading =
  | { readonly kind: 'command'; readonly command: JoinCommand }
  | { readonly kind: 'malformed'; readonly error: string }

/**
 * Reads a body of `/join`. An empty one is a join of a machine without a name: etcd takes the end
 * of the input for no error.
 *
 * Source: etcd v0.4.9, server/peer_server_handlers.go, JoinHttpHandler.
 */
export function readJoinRequest(body: string): JoinReading {
  const reading = readFirstObject(body, 'server.JoinCommand')
  if (reading.kind === 'refused' && reading.complaint !== 'EOF') {
    return { kind: 'malformed', error: reading.complaint }
  }
  const fields = reading.kind === 'object' ? reading.fields : {}
  const joining = command<JoinCommand>({
    name: 'etcd:join',
    member: textField(fields, 'name'),
    peerUrl: textField(fields, 'raftURL'),
    clientUrl: textField(fields, 'etcdURL'),
    minVersion: numberField(fields, 'minVersion'),
    maxVersion: numberField(fields, 'maxVersion'),
    clusterId: null,
  })
  return { kind: 'command', command: joining }
}

/**
 * Body of the answer to an accepted join or removal: the commit index as an unsigned varint in
 * eight bytes, zeros behind it.
 *
 * Source: etcd v0.4.9, server/join_command.go, Apply; Go, encoding/binary, PutUvarint.
 */
export function encodeIndex(index: number): string {
  return encodeVarint(index).padEnd(8, '\0')
}
