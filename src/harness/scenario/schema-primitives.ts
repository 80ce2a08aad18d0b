import * as z from 'zod'
import type { ConnectionFailure } from '../../sim/network/http.ts'

/** A text; whole numbers are taken as written, so that `seed: 1` needs no quotes. */
export const text = z.union([z.string(), z.int()]).transform(String)

/** The name of a machine. */
export const machineName = z.string()

const SPAN = '(\\d+(\\.\\d+)?(us|µs|ms|s|m|h|d))+'

/**
 * A text of which editors know more than its type: `parse` gives its mistakes words of their own.
 *
 * @param hints Words of JSON Schema.
 */
const hinted = (hints: { readonly enum?: (string | number)[]; readonly pattern?: string }) =>
  z
    .union([z.string(), z.number()])
    .transform(String)
    .meta({ type: 'string', ...hints })
/** The name of a program. What stories of former times call "etcd-3.4" is etcd in the story's edition. */
export const program = text.transform((name) => name.replace(/^etcd-(0\.4|3\.4)$/, 'etcd'))

/** A span of time with its unit: `50ms`, `4s`, `7d`. */
export const duration = hinted({ pattern: `^(never|-?${SPAN})$` })

/** A range of spans, `0.2ms..1.5ms`, or a single one. */
export const range = hinted({ pattern: `^${SPAN}(\\.\\.${SPAN})?$` })

/** One of the names of a list. */
export const named = (names: readonly string[]) => text.meta({ enum: [...names] })

const NUMBER = '(25[0-5]|2[0-4]\\d|1?\\d?\\d)'

/** An IPv4 address. */
export const address = text.meta({ pattern: `^(${NUMBER}\\.){3}${NUMBER}$` })

/** Why a request has no answer. */
export const FAILURES: readonly ConnectionFailure[] = [
  'refused',
  'dial-timeout',
  'no-route',
  'unknown-host',
  'header-timeout',
  'total-timeout',
  'reset',
]

/** A part of all packets: `5%`. */
export const rate = z.string()

/** The methods of requests whose parts are known; a relayed one can have any. */
export const method = z.enum(['GET', 'HEAD', 'PUT', 'POST', 'DELETE', 'OPTIONS', 'PATCH'])

/** A method as it is written; what a step cannot say is read as GET. */
export const writeMethod = (name: string): z.input<typeof method> =>
  method.options.find((known) => known === name) ?? 'GET'

/** A rule of a firewall. */
export const firewallRule = {
  from: machineName.optional().describe('Who dials; all hosts when left out.'),
  to: machineName.optional().describe('Who is dialled; all hosts when left out.'),
  port: z.int().min(1).max(65535).optional().describe('Every port when left out.'),
  action: z
    .enum(['silent', 'refused', 'open'])
    .optional()
    .describe('Drops dials, refuses them, or lets them pass; silent when left out.'),
}

/** One machine, or several. */
export const machines = z.union([z.string(), z.array(z.string())])
