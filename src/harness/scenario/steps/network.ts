import * as z from 'zod'
import { formatDuration } from '../../../base/text/duration.ts'
import type { Micros } from '../../../base/time.ts'
import { problem } from '../issues.ts'
import { checkHost, durationAt, rateAt } from '../resolve/context.ts'
import { duration, firewallRule, machineName, rate, text } from '../schema-primitives.ts'
import { act, fault, type Of, type Step } from './define-step.ts'
import { firewallRuleOf, writeRule } from './firewall-rule.ts'

const between = { from: machineName, to: machineName }

interface Between {
  readonly from: string
  readonly to: string
}

function readBetween(step: Step, said: Between): Between {
  checkHost(step.into, [...step.path, 'from'], said.from, ['*'])
  checkHost(step.into, [...step.path, 'to'], said.to, ['*'])
  return { from: said.from, to: said.to }
}

const writeBetween = ({ from, to }: Between): Between => ({ from, to })

const readBy = (step: Step, said: { readonly by: string }): Micros =>
  durationAt(step.into, [...step.path, 'by'], said.by)

const readRate = (step: Step, said: { readonly rate: string }): number =>
  rateAt(step.into, [...step.path, 'rate'], said.rate)

/** Whole millionths as `rateAt` reads them: 12345 is "1.2345%". */
function writeRate(perMillion: number): string {
  const fraction = String(perMillion % 10_000).padStart(4, '0')
  return `${Math.floor(perMillion / 10_000)}.${fraction}%`
}

function checkGroups(step: Step, groups: readonly (readonly string[])[]): void {
  const seen = new Set<string>()
  for (const [side, group] of groups.entries()) {
    for (const [position, name] of group.entries()) {
      const path = [...step.path, side, position]
      checkHost(step.into, path, name)
      if (seen.has(name)) step.into.problems.push(problem('SCENARIO_HOST_TWICE', path, { name }))
      seen.add(name)
    }
  }
}

/** What can happen to the network between the hosts, and to how they treat packets. */
export const NETWORK_WORDS = {
  partition: fault({
    schema: z.array(z.array(machineName)).min(2),
    read(step, groups) {
      checkGroups(step, groups)
      return { kind: 'partition', groups }
    },
    write: ({ groups }: Of<'partition'>) => groups.map((group) => [...group]),
  }),
  cut: fault({
    schema: z.strictObject(between),
    read: (step, said) => ({ kind: 'cut', ...readBetween(step, said) }),
    write: (does: Of<'cut'>) => writeBetween(does),
  }),
  block: fault({
    schema: z
      .strictObject({ ...between, port: z.int().min(1).max(65535).optional() })
      .describe('A firewall drops dials in this direction; connections that stand go on.'),
    read(step, said) {
      const { port } = said
      return { kind: 'block', ...readBetween(step, said), ...(port === undefined ? {} : { port }) }
    },
    write: ({ from, to, port }: Of<'block'>) => {
      return { from, to, ...(port === undefined ? {} : { port }) }
    },
  }),
  firewall: fault({
    schema: z
      .strictObject(firewallRule)
      .describe(
        'A rule about dials; the last one that is about a dial decides. Only a heal by its name ends it.',
      ),
    read: (step, said) => ({ kind: 'firewall', ...firewallRuleOf(step.into, step.path, said) }),
    write: (does: Of<'firewall'>) => writeRule(does),
  }),
  heal: act({
    schema: z
      .union([z.literal(true), z.null(), text])
      .describe('Ends all faults of links, or those that a step has named by its `as`.'),
    read: (_, name) => ({ kind: 'heal', ...(typeof name === 'string' ? { id: name } : {}) }),
    write: ({ id }: Of<'heal'>) => id ?? true,
  }),
  slow: fault({
    schema: z.strictObject({ ...between, by: duration }),
    read: (step, said) => ({ kind: 'slow', ...readBetween(step, said), byUs: readBy(step, said) }),
    write: (does: Of<'slow'>) => ({ ...writeBetween(does), by: formatDuration(does.byUs) }),
  }),
  lose: fault({
    schema: z.strictObject({ ...between, rate }),
    read(step, said) {
      return { kind: 'lose', ...readBetween(step, said), perMillion: readRate(step, said) }
    },
    write: (does: Of<'lose'>) => ({ ...writeBetween(does), rate: writeRate(does.perMillion) }),
  }),
  duplicate: fault({
    schema: z.strictObject({ ...between, rate }),
    read(step, said) {
      return { kind: 'duplicate', ...readBetween(step, said), perMillion: readRate(step, said) }
    },
    write: (does: Of<'duplicate'>) => ({ ...writeBetween(does), rate: writeRate(does.perMillion) }),
  }),
  reorder: fault({
    schema: z.strictObject({ ...between, rate, by: duration }),
    read(step, said) {
      const perMillion = readRate(step, said)
      return { kind: 'reorder', ...readBetween(step, said), perMillion, byUs: readBy(step, said) }
    },
    write(does: Of<'reorder'>) {
      const { perMillion, byUs } = does
      return { ...writeBetween(does), rate: writeRate(perMillion), by: formatDuration(byUs) }
    },
  }),
  host: fault({
    schema: z.strictObject({
      host: machineName,
      state: z.enum(['up', 'silent', 'refusing', 'absent', 'hanging']),
    }),
    read(step, said) {
      checkHost(step.into, [...step.path, 'host'], said.host)
      return { kind: 'host', ...said }
    },
    write: ({ host, state }: Of<'host'>) => ({ host, state }),
  }),
}
