import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: etcd issue 21178. */
export const REJOIN_EMPTY_DIRECTORY: InjectedBug = {
  name: 'rejoin-empty-directory',
  replaces: 'discovery.registersAgain',
  plant: (rules) => ({
    ...rules,
    discovery: { ...rules.discovery, registersAgain: true },
    member: { ...rules.member, foundsAgain: true },
  }),
  story:
    'A machine that has lost its disk goes on under its old registration as if it had never ' +
    'voted or acknowledged anything.',
}
