import * as z from 'zod'
import { ETCD_VERSIONS } from '../../base/version.ts'

/** A string. Integers are converted, so that `seed: 1` needs no quotes. */
export const stringSchema = z.union([z.string(), z.int()]).transform(String)

export const machineNameSchema = z.string()

const DURATION_PATTERN = '(\\d+(\\.\\d+)?(us|µs|ms|s|m|h|d))+'

/**
 * A string whose format appears only in the JSON Schema. The resolver validates it, with a more
 * specific message than zod would give.
 *
 * @param hints - JSON Schema keywords.
 */
const stringWithHints = (hints: {
  readonly enum?: (string | number)[]
  readonly pattern?: string
  /** The name of the type in the reference and in an editor. */
  readonly title?: string
}) =>
  z
    .union([z.string(), z.number()])
    .transform(String)
    .meta({ type: 'string', ...hints })

/** A number has no unit, so TypeScript refuses it. In a file, it is left for the resolver to explain. */
const timeWithHints = (hints: {
  readonly title: 'duration' | 'duration range'
  readonly pattern: string
}) => stringWithHints(hints) as z.ZodType<string, string>

/** A duration with a unit: `50ms`, `4s`, `7d`. */
export const durationSchema = timeWithHints({
  title: 'duration',
  pattern: `^(never|-?${DURATION_PATTERN})$`,
})

/** The `duration` of a fault that is not meant to end. */
export const FOREVER = 'forever'

/** Like `FOREVER`, except that `heal: true` and `stop-faults` end the fault. */
export const UNTIL_HEALED = 'until-healed'

/** Returns a step whose fault `stop-faults` can end, as it must for a generated one. */
export const toHealable = <S extends { readonly duration?: unknown }>(step: S): S =>
  step.duration === FOREVER ? { ...step, duration: UNTIL_HEALED } : step

export const faultDurationSchema = timeWithHints({
  title: 'duration',
  pattern: `^(${FOREVER}|${UNTIL_HEALED}|${DURATION_PATTERN})$`,
})

/** A range of durations such as `0.2ms..1.5ms`, or a single duration. */
export const durationRangeSchema = timeWithHints({
  title: 'duration range',
  pattern: `^${DURATION_PATTERN}(\\.\\.${DURATION_PATTERN})?$`,
})

/** A time, a range of times, or `never`. */
export const bootTimeSchema = timeWithHints({
  title: 'duration range',
  pattern: `^(never|${DURATION_PATTERN}(\\.\\.${DURATION_PATTERN})?)$`,
})

/** A string with an `enum` in the JSON Schema. The resolver validates it. */
export const enumHintSchema = (names: readonly string[]) => stringSchema.meta({ enum: [...names] })

const OCTET_PATTERN = '(25[0-5]|2[0-4]\\d|1?\\d?\\d)'

export const ipv4Schema = stringSchema.meta({
  pattern: `^(${OCTET_PATTERN}\\.){3}${OCTET_PATTERN}$`,
})

export const rateSchema = z.string().describe('The share of packets, such as 5%.')

/** HTTP methods of structured requests. A `raw-request` step may use any method. */
export const methodSchema = z.enum(['GET', 'HEAD', 'PUT', 'POST', 'DELETE', 'OPTIONS', 'PATCH'])

/** Converts a method name for serialization. Unsupported methods become GET. */
export const serializeMethod = (name: string): z.input<typeof methodSchema> =>
  methodSchema.options.find((known) => known === name) ?? 'GET'

export const firewallRuleFields = {
  from: machineNameSchema.optional().describe('The host that dials. Default: all hosts.'),
  to: machineNameSchema.optional().describe('The host being dialed. Default: all hosts.'),
  port: z.int().min(1).max(65535).optional().describe('The destination port. Default: all ports.'),
  action: z
    .enum(['drop', 'reject', 'accept'])
    .optional()
    .describe('What happens to matching connection attempts, as in iptables. Default: drop.'),
}

/** Numbers and booleans are converted to strings, so that `ETCD_ENABLE_V2: true` needs no quotes. */
export const envSchema = z
  .record(z.string(), z.union([z.string(), z.number(), z.boolean()]).transform(String))
  .optional()
  .describe('Environment variables.')

/** The configuration of an etcd service; see `EtcdService`. */
export const etcdServiceSchema = z.strictObject({
  flags: z.array(stringSchema).optional().describe('Command-line flags, such as --name=m4.'),
  env: envSchema,
  files: z
    .record(z.string(), z.string())
    .optional()
    .describe(
      'Files to put on the machine, such as a configuration file. Each key is a path, and its value is the content of that file.',
    ),
})

/** A name, or a list of at least one. */
export const oneOrMoreNamesSchema = z.union([z.string(), z.array(z.string()).min(1)])

export const machineNamesSchema = z.union([z.string(), z.array(z.string())])

/** An etcd version. The resolver validates it, so that its error can list the supported ones. */
export const etcdVersionSchema = z
  .union([
    stringWithHints({
      pattern: `^v?(${ETCD_VERSIONS.join('|').replaceAll('.', '\\.')})(\\.\\d.*)?$`,
    }),
    z.number(),
  ])
  .meta({ examples: [...ETCD_VERSIONS] })
