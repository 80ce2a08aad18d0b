import type { MessageInit } from '../../etcd/api/schema.ts'
import { type GrpcBody, type Headers, isGrpcBody } from '../../sim/network/http.ts'
import type { UpstreamRequest } from '../wire/upstream.ts'

/**
 * Matches the paths whose responses contain URLs: member lists, and `/new` on the discovery
 * service.
 */
const PATHS_WITH_URLS =
  /^\/(?:v3(?:beta)?\/cluster\/|v[12]\/(?:admin\/)?(?:members|machines)\b|new\b)/

/**
 * Wraps a request so that the simulated URLs in its response's member list or redirect are replaced
 * with real ones. Stored values are never changed.
 * @param translate Replaces the simulated client URLs in a string.
 */
export function withRealUrls(
  submitted: UpstreamRequest,
  translate: (text: string) => string,
): UpstreamRequest {
  const { request, onEvent } = submitted
  if (isGrpcBody(request.body)) {
    if (!request.path.startsWith('/etcdserverpb.Cluster/')) return submitted
    return {
      ...submitted,
      onEvent(event) {
        if (event.kind !== 'client.chunk' || event.grpc === undefined) return onEvent(event)
        return onEvent({ ...event, grpc: mapClientUrls(event.grpc, translate) })
      },
    }
  }
  if (!PATHS_WITH_URLS.test(request.path)) {
    return {
      ...submitted,
      onEvent(event) {
        if (event.kind !== 'client.head' || event.status !== 307) return onEvent(event)
        return onEvent({ ...event, headers: mapHeader(event.headers, 'Location', translate) })
      },
    }
  }
  return {
    ...submitted,
    // Translation changes the length of the body, so the response is held back until it is
    // complete.
    onEvent(event) {
      if (event.kind === 'client.head' || event.kind === 'client.chunk') return 'head'
      if (event.kind !== 'client.responded') return onEvent(event)
      const { id, status } = event
      const body = translate(event.body)
      const redirected = mapHeader(event.headers, 'Location', translate)
      const headers =
        request.method === 'HEAD'
          ? redirected
          : mapHeader(redirected, 'Content-Length', () => String(body.length))
      onEvent({ kind: 'client.head', id, status, headers })
      onEvent({ kind: 'client.chunk', id, body })
      return onEvent({ ...event, headers, body })
    },
  }
}

const mapHeader = (headers: Headers, name: string, change: (value: string) => string): Headers =>
  headers.map(([key, value]) => [key, key === name ? change(value) : value])

function mapClientUrls(body: GrpcBody, translate: (url: string) => string): GrpcBody {
  const messages = body.messages.map((message: MessageInit<'MembersResponse'>) => ({
    ...message,
    members: message.members?.map((member) => ({
      ...member,
      clientUrls: member.clientUrls?.map(translate),
    })),
  }))
  return { ...body, messages }
}
