import * as z from 'zod'
import { formatDuration } from '../../../base/text/duration.ts'
import { createIssue } from '../errors/issues.ts'
import { resolveDuration } from '../resolve/context.ts'
import {
  durationSchema,
  methodSchema,
  oneOrMoreNamesSchema,
  serializeMethod,
  stringSchema,
} from '../schema-primitives.ts'
import {
  type ActionOfKind,
  defineFaultStep,
  resolveHosts,
  type StepContext,
} from './define-step.ts'

const responseFields = {
  from: oneOrMoreNamesSchema.describe('The hosts that send the request.'),
  method: methodSchema.optional().describe('The method of the request. Default: any.'),
  path: stringSchema
    .optional()
    .describe(
      'The path of the request, without its query string. A leading `*` stands for any text, so `*/Txn` matches every path that ends in `/Txn`. Default: any.',
    ),
  nth: z
    .int()
    .min(1)
    .optional()
    .describe('Which of the matching requests to affect, counted from this step. Default: 1.'),
}

type ResponseSelector = z.output<z.ZodObject<typeof responseFields>>

function resolveResponseSelectors(
  step: StepContext,
  { from: names, method, path = '*', nth = 1 }: ResponseSelector,
) {
  const request = { ...(method === undefined ? {} : { method }), path, nth }
  return resolveHosts(step, 'from', names).map(
    (from) => ({ kind: 'tamper-response', from, ...request }) as const,
  )
}

const serializeResponseSelector = ({
  from,
  method,
  path,
  nth,
}: ActionOfKind<'tamper-response'>) => {
  return { from, ...(method === undefined ? {} : { method: serializeMethod(method) }), path, nth }
}

function requireDiscovery(step: StepContext): void {
  if (step.context.discovery !== null) return
  step.context.errors.push(
    createIssue('SCENARIO_NO_DISCOVERY', step.path, { key: 'discovery' }, 'key'),
  )
}

/** Faults of the discovery service and of single responses. */
export const DISCOVERY_STEPS = {
  discovery: defineFaultStep({
    schema: z
      .enum(['up', 'refusing', 'silent', 'hanging', 'storage-down', 'unknown-host'])
      .describe(
        'Sets the state of the discovery service. With `refusing`, the service resets connections. With `silent`, it drops all packets. With `hanging`, it accepts connections but never responds. With `storage-down`, the service runs, but the etcd in which it stores its data is unavailable. With `unknown-host`, its name has no DNS record.',
      ),
    resolve(step, state) {
      requireDiscovery(step)
      return { kind: 'discovery', state }
    },
    serialize: ({ state }: ActionOfKind<'discovery'>) => state,
  }),
  'drop-response': defineFaultStep({
    schema: z
      .strictObject(responseFields)
      .describe('Loses the response to one HTTP request. The server still executes the request.'),
    resolve: (step, input) =>
      resolveResponseSelectors(step, input).map((selector) => ({
        ...selector,
        effect: { kind: 'lost' },
      })),
    serialize: (action: ActionOfKind<'tamper-response'>) => serializeResponseSelector(action),
  }),
  'delay-response': defineFaultStep({
    schema: z
      .strictObject({ ...responseFields, by: durationSchema.describe('The delay.') })
      .describe('Delays the response to one HTTP request.'),
    resolve(step, input) {
      const byUs = resolveDuration(step.context, [...step.path, 'by'], input.by)
      return resolveResponseSelectors(step, input).map((selector) => ({
        ...selector,
        effect: { kind: 'delayed', byUs },
      }))
    },
    serialize(action: ActionOfKind<'tamper-response'>) {
      const byUs = action.effect.kind === 'delayed' ? action.effect.byUs : 0
      return { ...serializeResponseSelector(action), by: formatDuration(byUs) }
    },
  }),
}
