import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: Reserve of the catalogue: lifetimes belong into the log. */
export const OWN_CLOCK_EXPIRY: InjectedBug = {
  name: 'ttl-uses-local-clock',
  replaces: 'expiry.dueBy',
  plant: (rules) => ({
    ...rules,
    expiry: { dueBy: ({ ownUs }) => ownUs },
  }),
  story:
    'Every member lets keys expire by its own clock, so that members with other clocks hold ' +
    'other keys.',
}
