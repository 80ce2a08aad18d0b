import { decodeFirstJsonObject } from '../../../base/go/json-syntax.ts'
import type { System } from '../../../sim/host/system.ts'
import type { ExchangeId, HttpRequest } from '../../../sim/network/http.ts'
import { mergeClusterConfig, renderClusterConfig } from '../apply/cluster-config.ts'
import {
  type ConfigCommand,
  createCommand,
  type EtcdCommand,
  type RemoveCommand,
} from '../apply/command.ts'
import type { Member } from '../member.ts'
import { propose } from '../raft/raft-driver.ts'
import { findMember, getClusterConfig, isMemberRegistered, listMembers } from '../registry.ts'
import type { PendingRequest, Server } from '../state.ts'
import { bodyText } from './keys-api.ts'
import { noLeaderResponse } from './pending-requests.ts'
import {
  type ApiResponse,
  internalErrorResponse,
  jsonResponse,
  redirectResponse,
  sendApiResponse,
} from './responses.ts'

const MACHINES = '/v2/admin/machines'
const MACHINE = /^(?:\/v2\/admin\/machines|\/remove)\/([^/]+)$/

/**
 * Serves the admin endpoints of the peer port. Returns false if the request matches none.
 *
 * Source: etcd v0.4.9, server/peer_server_handlers.go.
 */
export function handleAdminRequest(
  server: Server,
  exchange: ExchangeId,
  request: HttpRequest,
  path: string,
  system: System,
): boolean {
  const { method } = request
  if (path === '/v2/admin/config' && (method === 'GET' || method === 'PUT')) {
    if (method === 'GET') sendApiResponse(system, exchange, configResponse(server))
    else changeConfig(server, exchange, request, system)
    return true
  }
  if (path === MACHINES && method === 'GET') {
    const machines = listMembers(server).map((member) => toMachineJson(server, member))
    sendApiResponse(system, exchange, jsonResponse(`${JSON.stringify(machines)}\n`))
    return true
  }
  const name = MACHINE.exec(path)?.[1]
  if (name === undefined) return false
  if (method === 'DELETE') {
    const removal = createCommand<RemoveCommand>({ name: 'etcd:remove', member: name })
    dispatch(server, { exchange, request, kind: 'removal' }, removal, system)
    return true
  }
  if (method !== 'GET' || !path.startsWith(MACHINES)) return false
  const member = isMemberRegistered(server, name) ? findMember(server, name) : undefined
  const body = member === undefined ? 'null' : JSON.stringify(toMachineJson(server, member))
  sendApiResponse(system, exchange, jsonResponse(`${body}\n`))
  return true
}

function configResponse(server: Server): ApiResponse {
  return jsonResponse(`${renderClusterConfig(getClusterConfig(server))}\n`)
}

/** Fields are in upstream's order. */
function toMachineJson(server: Server, member: Member): object {
  const { name, clientUrl, peerUrl } = member
  const state = name === server.raft.leader ? 'leader' : 'follower'
  return { name, state, clientURL: clientUrl, peerURL: peerUrl }
}

function changeConfig(
  server: Server,
  exchange: ExchangeId,
  request: HttpRequest,
  system: System,
): void {
  const change = decodeFirstJsonObject(bodyText(request.body), 'map[string]interface {}')
  if (change.kind === 'failed') {
    sendApiResponse(system, exchange, internalErrorResponse(change.message))
    return
  }
  const config = mergeClusterConfig(getClusterConfig(server), change.fields)
  const proposal = createCommand<ConfigCommand>({ name: 'etcd:setClusterConfig', config })
  dispatch(server, { exchange, request, kind: 'config' }, proposal, system)
}

/** Proposes a command on the leader; otherwise redirects to the leader's peer URL. */
function dispatch(
  server: Server,
  incoming: {
    readonly exchange: ExchangeId
    readonly request: HttpRequest
    readonly kind: PendingRequest['kind']
  },
  proposal: EtcdCommand,
  system: System,
): void {
  const { exchange, request, kind } = incoming
  const { raft } = server
  if (raft.state === 'leader') {
    propose(server, proposal, system, { exchange, waiting: { kind, isHead: false } })
    return
  }
  if (raft.leader === '') {
    sendApiResponse(system, exchange, noLeaderResponse(server, kind))
    return
  }
  const leader = findMember(server, raft.leader)?.peerUrl ?? ''
  const response = redirectResponse(leader + request.path)
  sendApiResponse(system, exchange, kind === 'config' ? withConfigBody(server, response) : response)
}

/**
 * Upstream's handler continues after the redirect and writes the current config as the body
 * (measured).
 */
function withConfigBody(server: Server, response: ApiResponse): ApiResponse {
  const type = ['Content-Type', 'text/plain; charset=utf-8'] as const
  return { ...response, headers: [...response.headers, type], body: configResponse(server).body }
}
