import * as z from 'zod'
import { decodeUtf8, encodeUtf8 } from '../../../base/text/utf8.ts'
import { hasV3Api } from '../../../base/version.ts'
import { isV3Registry } from '../../../world/config.ts'
import { createIssue } from '../errors/issues.ts'
import { stringSchema } from '../schema-primitives.ts'
import { type ActionOfKind, defineInstantStep } from './define-step.ts'

const expire = z
  .union([
    z.enum(['history', 'discovery-history', 'auth-tokens']),
    z.strictObject({
      'lease-of': stringSchema.describe(
        'A key or prefix. The lease of the oldest leased key with it is revoked: in a lock or an election, that of the holder. This ends the lease before its TTL, as `etcdctl lease revoke` does. To test a holder that relies on its TTL, isolate or pause it for longer than that instead.',
      ),
      nth: z
        .int()
        .min(1)
        .optional()
        .describe(
          'Which of the leases to revoke, in the order of their oldest keys with the prefix: 2 is that of the first waiter. Default: 1.',
        ),
    }),
  ])
  .describe(
    'Ends something at once that etcd 3.x otherwise ends after a long time, and needs no credentials. `history`: the leader compacts the store at its current revision, so a watch cannot resume from an earlier one. `discovery-history`: the service of v3 discovery compacts its own store in that way. `auth-tokens`: the running members forget every token, so clients must authenticate again. `lease-of`: the leader revokes a lease.',
  )

export const EXPIRE_STEPS = {
  expire: defineInstantStep({
    schema: expire,
    resolve({ context, path }, value) {
      if (value === 'discovery-history' && !isV3Registry(context.discovery))
        context.errors.push(createIssue('SCENARIO_NO_DISCOVERY_HISTORY', path, {}))
      else if (!hasV3Api(context.etcdVersion))
        context.errors.push(createIssue('SCENARIO_NO_V3_API', path, { step: 'expire' }, 'key'))
      if (typeof value === 'string') return { kind: 'expire', target: { kind: value } }
      const prefix = encodeUtf8(value['lease-of'])
      return {
        kind: 'expire',
        target: { kind: 'lease', prefix, ...(value.nth && { nth: value.nth }) },
      }
    },
    serialize: ({ target }: ActionOfKind<'expire'>) =>
      target.kind === 'lease'
        ? { 'lease-of': decodeUtf8(target.prefix), ...(target.nth && { nth: target.nth }) }
        : target.kind,
  }),
}
