import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: etcd issue 14370. */
export const SINGLE_NODE_EARLY_ACK: InjectedBug = {
  name: 'single-node-early-ack',
  replaces: 'member.appliesUnsaved',
  plant: (rules) => ({
    ...rules,
    member: { ...rules.member, appliesUnsaved: true },
  }),
  story:
    'The only member of a cluster answers a writer before its disk has the entry. A power cut ' +
    'makes the answer untrue.',
}
