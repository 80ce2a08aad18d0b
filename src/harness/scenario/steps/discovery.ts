import * as z from 'zod'
import { formatDuration } from '../../../base/text/duration.ts'
import { problem } from '../issues.ts'
import { checkHost, durationAt } from '../resolve/context.ts'
import { duration, machineName, method, text, writeMethod } from '../schema-primitives.ts'
import { readCurl } from './clients.ts'
import { fault, type Of, type Step } from './define-step.ts'

const reply = {
  from: machineName,
  method,
  path: text.describe('Compared without query; a leading * matches any beginning.'),
  nth: z.int().min(1).optional(),
}

type Reply = z.output<z.ZodObject<typeof reply>>

function readReply(step: Step, key: string, { from, method, path, nth = 1 }: Reply) {
  checkDiscovery(step, key)
  checkHost(step.into, [...step.path, 'from'], from)
  return { kind: 'tamper-reply', from, method, path, nth } as const
}

const writeReply = ({ from, method, path, nth }: Of<'tamper-reply'>) => {
  return { from, method: writeMethod(method), path, nth }
}

function checkDiscovery(step: Step, key: string): void {
  if (step.into.discovery !== null) return
  step.into.problems.push(problem('SCENARIO_NO_DISCOVERY', step.path, { key }, 'key'))
}

/** What can happen to the discovery service and to what it answers. */
export const DISCOVERY_WORDS = {
  discovery: fault({
    schema: z.enum([
      'up',
      'refusing',
      'silent',
      'hanging',
      'storage-down',
      'unknown-host',
      'new-token',
    ]),
    read(step, state) {
      checkDiscovery(step, 'discovery')
      if (state !== 'new-token') return { kind: 'discovery', state }
      return readCurl(step, { url: `http://${step.into.discovery?.ip ?? '0.0.0.0'}/new` })
    },
    write: ({ state }: Of<'discovery'>) => state,
  }),
  'lose-reply': fault({
    schema: z.strictObject(reply),
    read: (step, said) => ({ ...readReply(step, 'lose-reply', said), effect: { kind: 'lost' } }),
    write: (does: Of<'tamper-reply'>) => writeReply(does),
  }),
  'delay-reply': fault({
    schema: z.strictObject({ ...reply, by: duration }),
    read(step, said) {
      const byUs = durationAt(step.into, [...step.path, 'by'], said.by)
      return { ...readReply(step, 'delay-reply', said), effect: { kind: 'delayed', byUs } }
    },
    write(does: Of<'tamper-reply'>) {
      const byUs = does.effect.kind === 'delayed' ? does.effect.byUs : 0
      return { ...writeReply(does), by: formatDuration(byUs) }
    },
  }),
}
