import {
  type Change,
  type FixStep,
  FRESH_TOKEN,
  withFlags,
} from '../../../analysis/diagnosis/fixes/fix.ts'
import { ms, seconds } from '../../../base/time.ts'
import { mendedDocument } from '../../../machine/lint/autofix.ts'
import type { Action } from '../../../world/runtime/action.ts'
import { serviceOf, tokenPlaceOf } from '../../../world/runtime/discovery-storage.ts'
import { resolveDiscovery } from '../../scenario/resolve/discovery.ts'
import type { Scenario } from '../../scenario/scenario.ts'
import { withOptions } from './options.ts'

/** A scenario with one setting in place of another. */
export function changed(scenario: Scenario, change: Change): Scenario {
  const { discovery } = scenario
  switch (change.kind) {
    case 'token-size':
      return discovery === null
        ? scenario
        : { ...scenario, discovery: { ...discovery, size: change.size } }
    case 'service': {
      const { edition } = scenario
      const service = change.url.includes('/v2/keys/') ? { service: 'registry' as const } : {}
      const size = edition === '3.4' ? { size: change.size } : {}
      const shape = { url: change.url, ...service, ...size }
      return { ...scenario, discovery: resolveDiscovery({ edition, problems: [] }, shape).service }
    }
    case 'flags': {
      const violationExpected = (at: number): boolean => at >= change.from - ms(100)
      const steps = scenario.steps.map((step) => ({
        ...step,
        does: step.does.map((does) =>
          does.kind === 'start' && does.machine === change.machine && violationExpected(step.at)
            ? withFlags(does, change.flags)
            : does,
        ),
      }))
      const isByHand = steps.some(({ does }) =>
        does.some((one) => one.kind === 'start' && one.machine === change.machine),
      )
      const machines = scenario.machines.map((machine) =>
        isByHand || machine.name !== change.machine || machine.userData === null
          ? machine
          : { ...machine, userData: withOptions(machine.userData, change.flags) },
      )
      return withToken({ ...scenario, machines, steps }, Object.values(change.flags).join(' '))
    }
    case 'autofix': {
      const machines = scenario.machines.map((machine) =>
        machine.name !== change.machine || machine.userData === null
          ? machine
          : { ...machine, userData: mendedDocument(machine.userData) },
      )
      return { ...scenario, machines }
    }
    case 'user-data': {
      const machines = scenario.machines.map((machine) => {
        const { userData, name } = machine
        const violationExpected = change.machine === '*' || change.machine === name
        if (!violationExpected || userData === null) return machine
        return { ...machine, userData: replaceIndented(userData, change) }
      })
      return withToken({ ...scenario, machines }, change.put)
    }
  }
}

/** The new token exists as soon as a setting names it. */
function withToken(scenario: Scenario, text: string): Scenario {
  const { discovery } = scenario
  const isKnown = discovery === null || discovery.tokens.includes(FRESH_TOKEN)
  if (isKnown || !text.includes(FRESH_TOKEN)) return scenario
  return { ...scenario, discovery: { ...discovery, tokens: [...discovery.tokens, FRESH_TOKEN] } }
}

/** Lines that are put in stand as deep as what they replace. */
function replaceIndented(
  text: string,
  { find, put }: Extract<Change, { readonly kind: 'user-data' }>,
): string {
  return text.split(find).reduce((before, after) => {
    const column = before.length - before.lastIndexOf('\n') - 1
    return before + put.replace(/\n(?=.)/g, `\n${' '.repeat(column)}`) + after
  })
}

/** Makes the machines anew whose settings are others than they were, one after the other. */
export function rebuilding(before: Scenario, after: Scenario): readonly FixStep[] {
  const startOf = ({ steps }: Scenario, machine: string) =>
    steps
      .flatMap(({ does }) => does)
      .findLast((does) => does.kind === 'start' && does.machine === machine)
  const token = after.discovery?.tokens.find((one) => !before.discovery?.tokens.includes(one))
  const anew = after.machines.filter(
    ({ name, userData }, place) =>
      userData !== before.machines[place]?.userData ||
      JSON.stringify(startOf(after, name)) !== JSON.stringify(startOf(before, name)),
  )
  return [
    ...(token === undefined ? [] : [{ afterUs: 0, does: makingToken(after, token) }]),
    ...anew.map(({ name: machine }) => {
      return { afterUs: 0, does: { kind: 'crash', machine, disk: 'wiped' } as const }
    }),
    ...anew.flatMap(({ name: machine, userData }, place): readonly FixStep[] => {
      const afterUs = seconds(1 + place)
      const start = startOf(after, machine)
      const change = userData === null ? {} : { change: { userData } }
      const boot = { kind: 'boot', machine, ...change } as const
      return [{ afterUs, does: boot }, ...(start === undefined ? [] : [{ afterUs, does: start }])]
    }),
  ]
}

/** What `/new` does at the service. */
function makingToken({ discovery }: Scenario, token: string): Action {
  const { port, directory } = tokenPlaceOf(serviceOf(discovery))
  const size = discovery?.size
  const key = size === undefined ? token : `${token}/_config/size`
  return {
    kind: 'request',
    id: 'cure:token',
    via: 'discovery',
    method: 'PUT',
    url: `http://127.0.0.1:${port}/v2/keys${directory}/${key}`,
    headers: [['Content-Type', 'application/x-www-form-urlencoded']],
    body: size === undefined ? 'dir=true' : `value=${size}`,
    redirects: 0,
    timeoutUs: seconds(5),
  }
}
