import * as z from 'zod'
import { formatDuration } from '../../../base/text/duration.ts'
import { bytesFromText, type Endpoint, methodOf, textFromBytes } from '../../../sim/network/http.ts'
import { problem } from '../issues.ts'
import { checkHost, durationAt } from '../resolve/context.ts'
import { duration, machineName, text } from '../schema-primitives.ts'
import { isWritable, type WrittenFiles } from '../written-files.ts'
import { act, type Of, type Step } from './define-step.ts'

const relay = z
  .strictObject({
    to: text.describe('Address and port: 10.10.10.1:4001.'),
    via: machineName.optional().describe('The host on which it is made; operator when left out.'),
    method: text.optional().describe('GET when left out.'),
    path: text.describe('With its query.'),
    headers: z.array(z.array(text).length(2)).optional().describe('Names with values, in order.'),
    body: text.optional(),
    'body-file': text.optional().describe('A file beside the scenario that holds the body.'),
    'connect-timeout': duration.optional().describe('Limit of the dial; none when left out.'),
    open: z.boolean().optional().describe('More of the body follows: see send.'),
  })
  .describe('One request word for word, without limits of time; `as` names it for hang-up.')

const send = z
  .strictObject({
    to: text.describe('Name of the relay step.'),
    body: text.optional().describe('Its end when left out.'),
  })
  .describe('More of the body of an open relay step.')

/** Requests of clients outside of the world, as a recorded session has them. */
export const RELAY_WORDS = {
  relay: act({ schema: relay, read: readRelay, write: writeRelay }),
  send: act({
    schema: send,
    read: (_, { to, body }) => {
      return { kind: 'send', id: to, body: body === undefined ? null : bytesFromText(body) }
    },
    write: ({ id, body }: Of<'send'>) => {
      return body === null ? { to: id } : { to: id, body: textFromBytes(body) }
    },
  }),
  'hang-up': act({
    schema: text.describe('The client of this relay step closes its connection, answered or not.'),
    read: (_, id) => ({ kind: 'hang-up', id }),
    write: ({ id }: Of<'hang-up'>) => id,
  }),
}

function readRelay(step: Step, said: z.output<typeof relay>): Of<'relay'> {
  const { into, path, name } = step
  const { via = 'operator', method: word = 'GET', 'connect-timeout': limit } = said
  if (said.via !== undefined) checkHost(into, [...path, 'via'], via)
  const method = methodOf(word)
  if (method === undefined) {
    into.problems.push(problem('SCENARIO_BAD_METHOD', [...path, 'method'], { text: word }))
  }
  return {
    kind: 'relay',
    id: name,
    via,
    to: endpointOf(step, said.to),
    method: method ?? 'GET',
    path: said.path,
    headers: (said.headers ?? []).map(([header = '', value = '']) => [header, value] as const),
    body: bodyOf(step, said),
    ...(limit === undefined
      ? {}
      : { connectTimeoutUs: durationAt(into, [...path, 'connect-timeout'], limit) }),
    ...(said.open === true ? { isOpen: true } : {}),
  }
}

function endpointOf({ into, path }: Step, text: string): Endpoint {
  const [, host, port] = /^([A-Za-z0-9.-]+):(\d{1,5})$/.exec(text) ?? []
  if (host !== undefined && Number(port) <= 65_535) return { host, port: Number(port) }
  into.problems.push(problem('SCENARIO_BAD_ENDPOINT', [...path, 'to'], { text }))
  return { host: '0.0.0.0', port: 0 }
}

function bodyOf({ into, path }: Step, said: z.output<typeof relay>): string {
  const file = said['body-file']
  if (file === undefined) return bytesFromText(said.body ?? '')
  if (said.body !== undefined) {
    into.problems.push(problem('SCENARIO_TWO_BODIES', [...path, 'body-file'], {}, 'key'))
  }
  const bytes = into.readBytes(file)
  if (bytes === undefined) {
    into.problems.push(problem('SCENARIO_MISSING_FILE', [...path, 'body-file'], { path: file }))
  }
  return bytes ?? ''
}

function writeRelay(
  does: Of<'relay'>,
  { beside }: { readonly beside: WrittenFiles },
): z.input<typeof relay> {
  const { via, to, method, path, headers, body, connectTimeoutUs, isOpen } = does
  return {
    to: `${to.host}:${to.port}`,
    ...(via === 'operator' ? {} : { via }),
    ...(method === 'GET' ? {} : { method }),
    path,
    ...(headers.length === 0 ? {} : { headers: headers.map(([name, value]) => [name, value]) }),
    ...writeBody(beside, body),
    ...(connectTimeoutUs === undefined
      ? {}
      : { 'connect-timeout': formatDuration(connectTimeoutUs) }),
    ...(isOpen === true ? { open: true } : {}),
  }
}

function writeBody(beside: WrittenFiles, body: string) {
  if (body === '') return {}
  const text = textFromBytes(body)
  // What is no UTF-8 has become the replacement character.
  if (!text.includes('\ufffd') && isWritable(text)) return { body: text }
  return { 'body-file': beside.add('body', body, 'bin') }
}
