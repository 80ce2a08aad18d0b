import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: etcd issue 6102: what is to become of a key that has hung on several leases. */
export const KEY_KEEPS_OLD_LEASE: InjectedBug = {
  name: 'key-keeps-old-lease',
  replaces: 'member.movesKeys',
  plant: (rules) => ({
    ...rules,
    member: { ...rules.member, movesKeys: false },
  }),
  story:
    'A key that is written again under another lease goes on hanging on the first one. It goes ' +
    'with that, and stays when its own lease ends.',
}
