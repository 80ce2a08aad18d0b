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
        'A key or prefix. The step finds the oldest key that has this prefix and a lease, and revokes that lease. For the prefix of a lock or an election, this is the lease of the current holder. The lease ends before its TTL has elapsed, as it does with `etcdctl lease revoke`. A lease never expires early by itself, so a correct client may rely on the whole TTL. To test such a client, do not use this step. Isolate or pause the client for longer than the TTL instead.',
      ),
      nth: z
        .int()
        .min(1)
        .optional()
        .describe(
          'Which lease to revoke, if several leases have keys with the prefix. The leases are numbered by the age of those keys, oldest first. For a lock, 1 is the lease of the holder, and 2 is the lease of the first client that waits. Default: 1.',
        ),
    }),
  ])
  .describe(
    'Triggers an expiry or a compaction now, so that you need not wait for etcd 3.x to do it. The step needs no credentials, even if auth is enabled. Its value says what expires:\n\n- `history`: the leader compacts the store at its current revision, so a watch cannot resume from an earlier revision.\n- `discovery-history`: the v3 discovery service compacts its own store in the same way.\n- `auth-tokens`: the running members forget every token, so clients must authenticate again.\n- `{ lease-of: /lock/ }`: the leader revokes the lease of a key with the prefix `/lock/`.',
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
