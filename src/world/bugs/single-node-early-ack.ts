import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: etcd issue 14370. */
export const SINGLE_NODE_EARLY_ACK: InjectedBug = {
  name: 'single-node-early-ack',
  replaces: 'member.appliesBeforeSync',
  inject: (hooks) => ({
    ...hooks,
    member: { ...hooks.member, appliesBeforeSync: true },
  }),
  description:
    'A single-member cluster responds to a write before the WAL fsync completes. A power ' +
    'failure then loses an acknowledged write.',
}
