import * as z from 'zod'
import { formatDuration } from '../../../base/text/duration.ts'
import { type CommandMistake, readCommandLine } from '../../../etcd/etcdctl/command-line.ts'
import { splitWords } from '../../../etcd/etcdctl/shell-split.ts'
import { addressOf } from '../../../world/runtime/config.ts'
import { type Path, problem, type ScenarioIssue } from '../issues.ts'
import { duration, machineName, machines, text } from '../schema-primitives.ts'
import { versionTraits } from '../version-traits.ts'
import { act, type Of, type Step, type StepWriting } from './define-step.ts'
import { askedMember, timeoutOf } from './request-target.ts'

const command = z
  .union([text, z.array(text).min(1)])
  .describe('What stands behind etcdctl on a command line, or the same as a list of words.')

const whole = z.strictObject({
  run: command,
  via: machineName
    .optional()
    .describe(
      'Where it is typed; on the first machine when left out, or on the one that is asked.',
    ),
  to: machines.optional().describe('The members that are asked; that of `via` when left out.'),
  timeout: duration.optional().describe('As --command-timeout; 5s when left out.'),
  input: text.optional().describe('Standard input: the parts of a txn, or a long value.'),
})

type Whole = z.output<typeof whole>

const etcdctl = z
  .union([text, z.array(text).min(1), whole])
  .describe(
    'Edition 3.4: a command of etcdctl for keys of version 3. `$name` is the id of the member on a machine, or of the lease that the step of this name takes.',
  )

/** Keys of version 3 in the words that people know. */
export const ETCDCTL_WORDS = {
  etcdctl: act({ schema: etcdctl, read: readEtcdctl, write: writeEtcdctl }),
}

function readEtcdctl(step: Step, said: z.output<typeof etcdctl>): readonly Of<'etcdctl'>[] {
  const { into, path, name } = step
  if (into.edition === '0.4') {
    into.problems.push(problem('SCENARIO_NO_VERSION_3', path, {}, 'key'))
    return []
  }
  const isWhole = typeof said === 'object' && 'run' in said
  const { run, via, to, timeout, input = '' }: Whole = isWhole ? said : { run: said }
  const at = isWhole ? [...path, 'run'] : path
  const words = typeof run === 'string' ? splitWords(run) : run
  if (words === undefined) {
    into.problems.push(problem('SCENARIO_OPEN_QUOTE', at, { text: String(run) }))
    return []
  }
  const line = readCommandLine(words)
  if ('kind' in line) into.problems.push(problemOf(line, at))
  const [first = 'm1'] = into.machines.keys()
  const asked = [to ?? via ?? first].flat()
  const members = asked.map((one) => askedMember(step, { via, to: one }))
  return [
    {
      kind: 'etcdctl',
      id: name,
      via: members[0]?.via ?? first,
      args: words,
      input,
      endpoints: members.map(({ endpoint }) => endpoint),
      limitUs: timeoutOf(step, timeout) ?? null,
    },
  ]
}

function problemOf(mistake: CommandMistake, at: Path): ScenarioIssue {
  switch (mistake.kind) {
    case 'unknown-command':
      return problem('SCENARIO_UNKNOWN_COMMAND', at, mistake)
    case 'unknown-flag':
      return problem('SCENARIO_UNKNOWN_FLAG', at, mistake)
    case 'flag-without-value':
      return problem('SCENARIO_EMPTY_FLAG', at, mistake)
    case 'other-format':
      return problem('SCENARIO_OTHER_FORMAT', at, mistake)
  }
}

function writeEtcdctl(
  { via, args, input, endpoints, limitUs }: Of<'etcdctl'>,
  { edition, machines }: StepWriting,
): z.input<typeof etcdctl> {
  const { clientPort } = versionTraits(edition)
  const to = endpoints.map((endpoint) => {
    const asked = machines.find((one) => endpoint === `http://${addressOf(one)}:${clientPort}`)
    const [, found = via] = /^http:\/\/([A-Za-z][^:]*):/.exec(endpoint) ?? []
    return asked?.name ?? found
  })
  return {
    run: [...args],
    via,
    to,
    ...(limitUs === null ? {} : { timeout: formatDuration(limitUs) }),
    ...(input === '' ? {} : { input }),
  }
}
