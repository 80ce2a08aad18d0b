import * as z from 'zod'
import { formatDuration } from '../../../base/text/duration.ts'
import { v3SizeKey } from '../../../etcd/discovery/v3/registry.ts'
import { isV3Registry } from '../../../world/runtime/config.ts'
import { discoveryServiceOf, getTokenLocation } from '../../../world/runtime/discovery-storage.ts'
import { createIssue } from '../issues.ts'
import { resolveDuration, validateHostName } from '../resolve/context.ts'
import {
  durationSchema,
  machineNameSchema,
  methodSchema,
  serializeMethod,
  stringSchema,
} from '../schema-primitives.ts'
import { resolveCurl } from './clients.ts'
import {
  type ActionOfKind,
  defineFaultStep,
  defineShorthandStep,
  type StepContext,
} from './define-step.ts'
import { resolveEtcdctl } from './etcdctl.ts'

const responseFields = {
  from: machineNameSchema.describe('The host that sends the request.'),
  method: methodSchema.optional().describe('The method of the request. Default: any.'),
  path: stringSchema
    .optional()
    .describe(
      'The request path, compared without its query. A leading * matches any prefix. Default: any.',
    ),
  nth: z.int().min(1).optional().describe('Which matching request from now on. Default: 1.'),
}

type ResponseSelector = z.output<z.ZodObject<typeof responseFields>>

function resolveResponseSelector(
  step: StepContext,
  { from, method, path = '*', nth = 1 }: ResponseSelector,
) {
  validateHostName(step.context, [...step.path, 'from'], from)
  return {
    kind: 'tamper-response',
    from,
    ...(method === undefined ? {} : { method }),
    path,
    nth,
  } as const
}

const serializeResponseSelector = ({
  from,
  method,
  path,
  nth,
}: ActionOfKind<'tamper-response'>) => {
  return { from, ...(method === undefined ? {} : { method: serializeMethod(method) }), path, nth }
}

function requireDiscovery(step: StepContext, key: string): void {
  if (step.context.discovery !== null) return
  step.context.errors.push(createIssue('SCENARIO_NO_DISCOVERY', step.path, { key }, 'key'))
}

/** Faults of the discovery service and of single responses. */
export const DISCOVERY_STEPS = {
  discovery: defineFaultStep({
    schema: z
      .enum(['up', 'refusing', 'silent', 'hanging', 'storage-down', 'unknown-host', 'new-token'])
      .describe(
        'Sets the state of the discovery service. `refusing` resets connections, `silent` drops packets, `hanging` never responds, `storage-down` has lost its own etcd, and `unknown-host` has no DNS record. `new-token` is not a fault: it requests /new.',
      ),
    resolve(step, state) {
      requireDiscovery(step, 'discovery')
      if (state !== 'new-token') return { kind: 'discovery', state }
      if (isV3Registry(step.context.discovery)) {
        const data = { step: 'new-token', other: 'create-token: { token: NAME, size: 3 }' }
        step.context.errors.push(createIssue('SCENARIO_WRONG_DISCOVERY', step.path, data))
      }
      return resolveCurl(step, { url: `http://${step.context.discovery?.ip ?? '0.0.0.0'}/new` })
    },
    serialize: ({ state }: ActionOfKind<'discovery'>) => state,
  }),
  'create-token': defineShorthandStep({
    schema: z
      .strictObject({
        token: stringSchema.describe('The value of --discovery-token.'),
        size: z.int().min(1).describe('The expected number of members.'),
      })
      .describe('Creates a token for v3 discovery: puts its size into the service with etcdctl.'),
    resolve(step, { token, size }) {
      const { discovery, machines, errors } = step.context
      requireDiscovery(step, 'create-token')
      if (discovery === null) return []
      if (!isV3Registry(discovery)) {
        const data = { step: 'create-token', other: 'discovery: new-token' }
        errors.push(createIssue('SCENARIO_WRONG_DISCOVERY', step.path, data, 'key'))
      }
      const { port } = getTokenLocation(discoveryServiceOf(discovery))
      const run = ['put', v3SizeKey(token), String(size), `--endpoints=${discovery.ip}:${port}`]
      const [to] = machines.keys()
      return resolveEtcdctl(step, { run, from: 'operator', to })
    },
  }),
  'drop-response': defineFaultStep({
    schema: z
      .strictObject(responseFields)
      .describe('Loses the response to one HTTP request. The server still executes the request.'),
    resolve: (step, input) => ({
      ...resolveResponseSelector(step, input),
      effect: { kind: 'lost' },
    }),
    serialize: (action: ActionOfKind<'tamper-response'>) => serializeResponseSelector(action),
  }),
  'delay-response': defineFaultStep({
    schema: z
      .strictObject({ ...responseFields, by: durationSchema.describe('The delay.') })
      .describe('Delays the response to one HTTP request.'),
    resolve(step, input) {
      const byUs = resolveDuration(step.context, [...step.path, 'by'], input.by)
      return {
        ...resolveResponseSelector(step, input),
        effect: { kind: 'delayed', byUs },
      }
    },
    serialize(action: ActionOfKind<'tamper-response'>) {
      const byUs = action.effect.kind === 'delayed' ? action.effect.byUs : 0
      return { ...serializeResponseSelector(action), by: formatDuration(byUs) }
    },
  }),
}
