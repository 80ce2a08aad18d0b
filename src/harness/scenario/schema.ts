import * as z from 'zod'
import { PROVIDER_NAMES } from '../../machine/cloudinit/datasource.ts'
import { EVENT_KINDS } from '../../world/trace/event-schema.ts'
import { knownNames } from './known-names.ts'
import {
  address,
  duration,
  FAILURES,
  firewallRule,
  machineName,
  named,
  program,
  range,
  text,
} from './schema-primitives.ts'
import { STEP_FIELDS } from './steps/registry.ts'

const network = z.strictObject({
  latency: range.optional().describe('One way between two hosts.'),
  'between-regions': range.optional().describe('One way between hosts of two regions.'),
  loopback: range.optional().describe('Within one host.'),
  'service-time': range.optional().describe('Time a server takes for an answer.'),
  'start-time': range.optional().describe('From the start of a process until it runs.'),
  'boot-time': range.optional().describe('From power-on until user-data is read.'),
  'sync-time': range.optional().describe('Time a disk takes to make writes durable.'),
  links: z
    .array(z.strictObject({ from: machineName, to: machineName, latency: range }))
    .optional()
    .describe('Links, one way each, that differ from the rest.'),
  firewall: z
    .array(z.strictObject(firewallRule))
    .optional()
    .describe('Rules from the start; the last one that is about a dial decides.'),
})

const discovery = z.strictObject({
  url: text.describe('The discovery URL with its token.'),
  service: z
    .enum(['public-2014', 'public-2019', 'registry'])
    .optional()
    .describe(
      'The public service of a year, or an etcd 3.4 asked directly; public-2014 when left out. The last two can be asked after some three seconds.',
    ),
  ip: address.optional().describe('Address of the service; 10.10.10.200 when left out.'),
  names: z.array(text).optional().describe('Further names of the service.'),
  tokens: z.array(text).optional().describe('Further tokens that exist from the start.'),
  size: z
    .int()
    .min(1)
    .optional()
    .describe('Cluster size of the tokens, 3 when left out; edition 3.4 only.'),
  members: z.int().min(1).optional().describe("Machines of the service's own cluster."),
  'further-ips': z
    .array(text)
    .length(2)
    .optional()
    .describe('Addresses of those machines besides the first; the two after `ip` when left out.'),
  'public-url': text
    .optional()
    .describe('What /new puts before a token; https://discovery.etcd.io when left out.'),
})

const answer = z.union([z.int().min(200).max(599), z.literal('unreachable')])

const datasource = z.strictObject({
  provider: z
    .enum(PROVIDER_NAMES)
    .describe('Whose datasource it is, and so the unit that asks it.'),
  'user-data': text.optional().describe('A file beside the scenario, or the text itself.'),
  path: text.optional().describe('Of a file on the machine; that of coreos-install when left out.'),
  url: text.optional().describe('Where the user-data of url and proc-cmdline lie.'),
  available: duration
    .optional()
    .describe('When it is there; from the start when left out. "never": not at all.'),
  answers: answer
    .optional()
    .describe('HTTP status for who fetches the user-data, or "unreachable"; 200 when left out.'),
  'meta-data-answers': answer.optional().describe('The same for the addresses.'),
  recovers: duration.optional().describe('From then on it answers 200.'),
})

const machine = z.strictObject({
  name: machineName,
  'private-ipv4': address
    .optional()
    .describe(
      'Left out where there is a public one only; the same on several where it is not the way.',
    ),
  'public-ipv4': address.optional(),
  names: z.array(text).optional().describe('Names that lead to it, such as etcd-1.example.com.'),
  region: text.optional().describe('Its private address leads nowhere from another region.'),
  provider: z
    .enum(PROVIDER_NAMES)
    .optional()
    .describe('Whose datasource hands out user-data and addresses; ec2 when left out.'),
  'machine-id': text.optional().describe('32 lowercase hexadecimal digits.'),
  boots: duration.optional().describe('Power-on; a machine without it waits for a boot step.'),
  'user-data': text.optional().describe('A file beside the scenario, or the text itself.'),
  datasources: z
    .array(datasource)
    .min(1)
    .optional()
    .describe('Further datasources; the only ones without provider and user-data.'),
  bare: z.boolean().optional().describe('True: no provisioning; programs come from start steps.'),
})

const pattern = z
  .looseObject({ kind: named(EVENT_KINDS) })
  .describe(
    'Fields of the event with their values, { contains: part }, or { matches: regular expression } for a text or the decimal digits of a number.',
  )

const { invariants, diagnoses, bugs } = knownNames()

const claims = {
  leader: machineName
    .optional()
    .describe('This machine leads; "any": some machine does; "none": nobody does.'),
  leaders: z.array(machineName).optional().describe('Exactly these call themselves leader.'),
  followers: z.array(machineName).optional(),
  members: z
    .array(machineName)
    .optional()
    .describe('Exactly these have etcds that are members, as `on` or the leader knows it.'),
  registry: z.array(machineName).optional().describe('Exactly these are listed at the token.'),
  state: z.enum(['started', 'none']).optional().describe('Whether _state is recorded.'),
  on: machineName
    .optional()
    .describe(
      'The machine that journal, exit, store and members mean; with several etcds, the leader or the oldest follower there.',
    ),
  source: text
    .optional()
    .describe('Who wrote the line: etcd, or etcd-wrapper where a unit of Flatcar runs it.'),
  journal: z
    .union([text, z.strictObject({ matches: text })])
    .optional()
    .describe('Text within a line of the journal, or { matches: regular expression }.'),
  exit: z
    .int()
    .min(0)
    .max(255)
    .optional()
    .describe('Code with which the program ended, or the etcdctl of `response`.'),
  program: program.optional().describe('The program that exit means; etcd when left out.'),
  response: text.optional().describe("A step's name, given by its `as`."),
  status: z.int().min(100).max(599).optional(),
  body: text.optional().describe('Text within the body of the response.'),
  output: text
    .optional()
    .describe('Text within what etcdctl printed, errors included; empty: it printed nothing.'),
  failure: named(FAILURES).optional().describe('Why there was no answer, e.g. total-timeout.'),
  store: z.record(z.string(), text.nullable()).optional().describe('Key to value; null: no key.'),
  violated: named(invariants)
    .optional()
    .describe('An invariant that is broken, as the scenario means it.'),
  kept: named(invariants).optional().describe('An invariant that is not broken.'),
  diagnosis: named(diagnoses).optional(),
  linearizable: z
    .boolean()
    .optional()
    .describe('Whether one key space could have given all answers; edition 3.4 only.'),
  event: pattern.optional(),
  count: z.int().min(0).optional().describe('How often the event happens; else at least once.'),
}

const expectation = z.strictObject({
  by: duration.optional().describe('True at some moment not later than this.'),
  at: duration.optional().describe('True exactly then.'),
  always: z.union([named(invariants), z.strictObject(claims)]).optional(),
  never: z.union([named(invariants), z.strictObject(claims)]).optional(),
  from: duration.optional().describe('Where always and never begin; 0s when left out.'),
  until: duration.optional().describe('Where always and never end; the end when left out.'),
  ...claims,
})

/** One line of `steps`. */
export const stepSchema = z.strictObject({
  at: duration,
  do: z.union([z.literal('heal'), z.strictObject(STEP_FIELDS)]),
  lasts: duration.optional().describe('How long a fault lasts; until it is healed when left out.'),
  as: text.optional().describe('Names the response for expectations, or the fault for heal.'),
})

const clause = z.strictObject({ text: text.describe('As it stands in `say`.'), when: pattern })

const storyStep = z.strictObject({
  step: z.int().min(1).describe("The document's number."),
  say: text,
  when: pattern.describe('The event with which it begins; the step stands before it.'),
  clauses: z
    .array(clause)
    .min(1)
    .optional()
    .describe('Parts of the sentence with the events that make them true, in order.'),
  known: z
    .literal(true)
    .optional()
    .describe('How a cluster comes to be is known: what happens below is folded to one line.'),
})

/** The shape of a scenario file; what names and times mean is checked afterwards. */
export const scenarioSchema = z.strictObject({
  title: text,
  why: text.optional().describe('What is at stake, in a sentence or two.'),
  source: text.optional(),
  edition: z
    .union([text, z.number()])
    .meta({ enum: ['0.4', '3.4', 0.4, 3.4] })
    .describe('"0.4" or "3.4".'),
  seed: text,
  'any-seed': z
    .boolean()
    .optional()
    .describe('false: it is true of its own seed only; --seeds runs it once, with that.'),
  fails: text
    .optional()
    .describe('Why it is known to fail, e.g. "issue 123"; the run is red when it passes.'),
  start: text.optional().describe('RFC 3339; 2014-08-10T00:00:00Z when left out.'),
  network: network.optional(),
  discovery: discovery.optional(),
  machines: z.array(machine).min(1),
  steps: z.array(stepSchema).optional(),
  'more-steps': text
    .optional()
    .describe('A file beside the scenario with further steps, one in JSON on each line.'),
  bugs: z.array(named(bugs)).optional().describe('Bug switches that are on from the start.'),
  expect: z.array(expectation).optional(),
  story: z.array(storyStep).optional(),
  remember: text.optional().describe('The one sentence that should stay.'),
  ends: duration,
})

/**
 * What a person writes: the value of a scenario file, or of `scenario({...})`. Spans and times are texts with a
 * unit, such as `'1.5s'`. `etcdsim schema` prints all of it as a JSON Schema.
 */
export type ScenarioInput = z.input<typeof scenarioSchema>

/** A scenario whose shape is right. */
export type ScenarioShape = z.output<typeof scenarioSchema>

export type ExpectationShape = z.output<typeof expectation>
export type ClaimsShape = Omit<
  ExpectationShape,
  'by' | 'at' | 'always' | 'never' | 'from' | 'until'
>
export type StepShape = z.output<typeof stepSchema>
export type ClauseShape = z.output<typeof clause>
export type PatternShape = z.output<typeof pattern>

/** The JSON Schema of scenario files, for editors. */
export function scenarioJsonSchema(): object {
  return z.toJSONSchema(scenarioSchema, {
    io: 'input',
    // `<<: *name` adds the keys of another map.
    override({ jsonSchema }) {
      if (jsonSchema.additionalProperties !== false) return
      jsonSchema.properties = { ...jsonSchema.properties, '<<': {} }
    },
  })
}
