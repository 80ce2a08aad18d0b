import type { Issue, IssueData } from '../../base/errors.ts'
import { EXPECTATION_ISSUES } from './expectation-issues.ts'
import { listed, type Named, suggest, type Words, words } from './issue-format.ts'

/** Where in a scenario's value: keys and positions from the root. */
export type Path = readonly (string | number)[]

/** An issue located by its path in the scenario's value, before it is mapped to a line and a column. */
export interface ScenarioIssue extends Issue {
  readonly code: ScenarioIssueCode
  readonly path: Path
  /** Whether the issue is in the last key of `path` or in its value. */
  readonly target: 'key' | 'value'
}

/** Every mistake a scenario can have, with its remedy beside it. */
const ISSUES = {
  SCENARIO_UNKNOWN_KEY: words<Named>({
    message: (d) => `There is no key "${d.name}" here.`,
    hint: (d) => suggest(d, `Use one of ${listed(d.known)}.`),
  }),
  SCENARIO_MISSING_KEY: words<{ key: string; example: string }>({
    message: (d) => `The key "${d.key}" is missing.`,
    hint: (d) => `Add it, for example \`${d.key}: ${d.example}\`.`,
  }),
  SCENARIO_WRONG_TYPE: words<{ found: string; expected: string; example: string }>({
    message: (d) => `Found ${d.found} where ${d.expected} is expected.`,
    hint: (d) => `Write ${d.example}.`,
  }),
  SCENARIO_WRONG_CHOICE: words<Named>({
    message: (d) => `"${d.name}" is not one of the possible values.`,
    hint: (d) => suggest(d, `Use one of ${listed(d.known)}.`),
  }),
  SCENARIO_UNKNOWN_MACHINE: words<Named>({
    message: (d) => `No machine is called "${d.name}".`,
    hint: (d) =>
      suggest(d, `Use one of ${listed(d.known)}, or declare "${d.name}" under machines.`),
  }),
  SCENARIO_DUPLICATE_MACHINE: words<{ name: string }>({
    message: (d) => `Two machines are called "${d.name}".`,
    hint: () => 'Give each machine a name of its own, such as m1, m2, m3.',
  }),
  SCENARIO_BAD_MACHINE_NAME: words<{ name: string }>({
    message: (d) => `"${d.name}" cannot be the name of a machine.`,
    hint: () =>
      'Use letters, digits and dashes, such as m1; "discovery", "operator", "leader", "follower", "any" and "none" are taken.',
  }),
  SCENARIO_DUPLICATE_ADDRESS: words<{ address: string; other: string }>({
    message: (d) => `The address ${d.address} already belongs to ${d.other}.`,
    hint: () => 'Give each host an address of its own, such as 10.10.10.4.',
  }),
  SCENARIO_BAD_HOST_NAME: words<{ text: string }>({
    message: (d) => `"${d.text}" is not a name that a host can have.`,
    hint: () => 'Write letters, digits, dots and dashes, such as etcd-1.example.com.',
  }),
  SCENARIO_DUPLICATE_HOST_NAME: words<{ name: string; other: string }>({
    message: (d) => `The name ${d.name} already leads to ${d.other}.`,
    hint: () => 'Give each host names of its own.',
  }),
  SCENARIO_NO_COPY: words<{ machine: string }>({
    message: (d) => `There is no copy of the disk of ${d.machine} by then.`,
    hint: (d) => `Make one before, by \`{ copy-disk: ${d.machine} }\`.`,
  }),
  SCENARIO_BAD_ADDRESS: words<{ text: string }>({
    message: (d) => `"${d.text}" is not an IPv4 address.`,
    hint: () => 'Write four numbers from 0 to 255 with dots between them, such as 10.10.10.1.',
  }),
  SCENARIO_BARE_WITH: words<{ key: string }>({
    message: (d) =>
      `A bare machine is on from the start and reads no user-data: "${d.key}" is idle.`,
    hint: (d) => `Remove "${d.key}", or remove \`bare: true\`.`,
  }),
  SCENARIO_DUPLICATE_DATASOURCE: words<{ machine: string; name: string }>({
    message: (d) => `${d.machine} has a datasource of the provider "${d.name}" already.`,
    hint: (d) =>
      d.name === 'file'
        ? 'Give each file a path of its own, such as `path: /var/lib/site/user-data`.'
        : 'Remove one of the two, or name another provider.',
  }),
  SCENARIO_UNUSED_DATASOURCE_KEY: words<{
    key: string
    provider: string
    providers: readonly string[]
  }>({
    message: (d) => `"${d.key}" means nothing to the datasource of the provider "${d.provider}".`,
    hint: (d) => `Remove "${d.key}"; it belongs to ${listed(d.providers)}.`,
  }),
  SCENARIO_NOTHING_RECOVERS: words<Record<string, never>>({
    message: () => 'This datasource answers well from the start: nothing can recover.',
    hint: () => 'Say what it answers until then, such as `answers: 503`, or remove "recovers".',
  }),
  SCENARIO_BAD_FILE_PATH: words<{ text: string }>({
    message: (d) => `"${d.text}" is not the path of a file on the machine.`,
    hint: () => 'Begin it with a slash, such as /var/lib/coreos-install/user_data.',
  }),
  SCENARIO_BAD_MACHINE_ID: words<{ text: string }>({
    message: (d) => `"${d.text}" is not a machine id.`,
    hint: () =>
      'Write 32 digits from 0-9 and a-f, such as 0d79b4791be9688332cc05367366551e, or leave it out.',
  }),
  SCENARIO_BAD_DURATION: words<{ text: string }>({
    message: (d) => `"${d.text}" is not a span of time.`,
    hint: () => 'Write a number and its unit (us, ms, s, m, h, d), such as 50ms, 1.5s or 7d.',
  }),
  SCENARIO_TOO_LONG: words<{ text: string }>({
    message: (d) => `"${d.text}" is longer than a hundred years.`,
    hint: () => 'Write a span of at most 36500d, such as 7d.',
  }),
  SCENARIO_NO_TIME: words<Record<string, never>>({
    message: () => 'The scenario ends at its very start.',
    hint: () => 'Let it last a while, for example `ends: 70s`.',
  }),
  SCENARIO_BAD_RANGE: words<{ text: string }>({
    message: (d) => `"${d.text}" is not a range of time.`,
    hint: () => 'Write the shorter span first, such as 0.2ms..1.5ms, or one span such as 1ms.',
  }),
  SCENARIO_BAD_RATE: words<{ text: string }>({
    message: (d) => `"${d.text}" is not a part of all packets.`,
    hint: () => 'Write percent from 0% to 100% with at most four decimals, such as 5% or 0.1%.',
  }),
  SCENARIO_BAD_START: words<{ text: string }>({
    message: (d) => `"${d.text}" is no date and time from 1970 to 2099.`,
    hint: () => 'Write it as RFC 3339 tells, such as 2014-08-10T14:00:00Z.',
  }),
  SCENARIO_BAD_EDITION: words<{ text: string }>({
    message: (d) => `There is no edition "${d.text}".`,
    hint: () => 'Write `edition: "0.4"` or `edition: "3.4"`.',
  }),
  SCENARIO_EDITION_ONLY_34: words<{ key: string }>({
    message: (d) => `"${d.key}" means nothing to edition 0.4: its discovery knows no cluster size.`,
    hint: (d) => `Remove "${d.key}".`,
  }),
  SCENARIO_NOT_YET: words<{ thing: string; instead: string }>({
    message: (d) => `${d.thing} cannot be simulated yet.`,
    hint: (d) => d.instead,
  }),
  SCENARIO_NO_MEMBERS_API: words<Record<string, never>>({
    message: () => 'Edition 0.4 has no members API: a machine joins by itself.',
    hint: () => 'Boot another machine with the same token instead: `boot: m4`.',
  }),
  SCENARIO_NO_VERSION_3: words<Record<string, never>>({
    message: () =>
      'Edition 0.4 knows nothing of version 3 of the API, which "etcdctl" speaks here.',
    hint: () => 'Write `edition: "3.4"`, or use put, get, delete and watch.',
  }),
  SCENARIO_OPEN_QUOTE: words<{ text: string }>({
    message: (d) => `A quote is not closed in "${d.text}".`,
    hint: () => 'Close it, or write the words as a list: `[put, /a, "it\'s 1"]`.',
  }),
  SCENARIO_UNKNOWN_COMMAND: words<Named>({
    message: (d) => `"etcdctl" has no command "${d.name}" here.`,
    hint: (d) => suggest(d, `Use one of ${listed(d.known)}.`),
  }),
  SCENARIO_UNKNOWN_FLAG: words<Named & { readonly command: string }>({
    message: (d) => `"etcdctl ${d.command}" has no flag ${d.name} here.`,
    hint: (d) =>
      suggest(d, `Use one of ${listed(d.known)}; write \`--\` before a value with a dash.`),
  }),
  SCENARIO_EMPTY_FLAG: words<{ name: string }>({
    message: (d) => `Nothing stands behind the flag ${d.name}.`,
    hint: (d) => `Write its value: \`${d.name}=...\`.`,
  }),
  SCENARIO_OTHER_FORMAT: words<{ name: string }>({
    message: (d) => `"etcdctl" does not print the format "${d.name}" here.`,
    hint: () => 'Leave out -w: answers come in the simple format.',
  }),
  SCENARIO_UNKNOWN_ID: words<Named>({
    message: (d) => `"$${d.name}" names neither a machine nor a step that runs etcdctl.`,
    hint: (d) =>
      suggest(d, `Use one of ${listed(d.known)}: the id of a member, or of the lease of a step.`),
  }),
  SCENARIO_UNUSED_PEER_URLS: words<{ change: string }>({
    message: (d) => `"peer-urls" means nothing to "${d.change}".`,
    hint: () => 'Remove "peer-urls"; it belongs to add and update.',
  }),
  SCENARIO_BAD_URL: words<{ text: string; why: string }>({
    message: (d) => `"${d.text}" is not a URL that can be asked: ${d.why}.`,
    hint: () => 'Write scheme, host and path, such as http://10.10.10.1:4001/version.',
  }),
  SCENARIO_BAD_TOKEN: words<{ text: string }>({
    message: (d) => `"${d.text}" is not a token.`,
    hint: () =>
      'End the discovery URL in 32 digits from 0-9 and a-f, such as https://discovery.etcd.io/506f6c1bc729377252232a0121247119.',
  }),
  SCENARIO_MISSING_FILE: words<{ path: string }>({
    message: (d) => `There is no file "${d.path}" beside the scenario, or it cannot be read.`,
    hint: () =>
      'Name a file by its path from the folder of the scenario, such as user-data/m1.yaml, or write the text itself under `user-data: |`.',
  }),
  SCENARIO_FILE_TOO_LARGE: words<{ path: string }>({
    message: (d) => `The file "${d.path}" is larger than 1 MiB.`,
    hint: () => 'Name a user-data file; no provider takes more than 64 KiB.',
  }),
  SCENARIO_EMPTY_SEED: words<Record<string, never>>({
    message: () => 'The seed is empty.',
    hint: () => 'Write any text or number, such as `seed: "1"`.',
  }),
  SCENARIO_ENDS_EARLY: words<{ ends: string; at: string }>({
    message: (d) => `The scenario ends at ${d.ends}, but this happens at ${d.at}.`,
    hint: (d) => `Let it end later (\`ends: ${d.at}\` or more), or move this forward.`,
  }),
  SCENARIO_EMPTY_STEP: words<{ known: readonly string[] }>({
    message: () => 'This step does nothing.',
    hint: (d) => `Name one thing to do: ${listed(d.known)}.`,
  }),
  SCENARIO_TIMED_STEP: words<Record<string, never>>({
    message: () => 'This step is done at once and has no time of its own.',
    hint: () => 'Remove "at", and send the step when its time has come.',
  }),
  SCENARIO_MULTIPLE_ACTIONS: words<{ keys: readonly string[] }>({
    message: (d) => `This step does several things: ${listed(d.keys)}.`,
    hint: () => 'Write one step for each; steps may have the same time.',
  }),
  SCENARIO_MISSING_TARGET: words<{ thing: string }>({
    message: (d) => `Nothing says which machine the ${d.thing} goes to.`,
    hint: () => 'Name it, such as `via: m1` (made on m1, asks m1) or `to: m1`.',
  }),
  SCENARIO_BAD_KEY: words<{ key: string }>({
    message: (d) => `"${d.key}" is not a key of the store.`,
    hint: () => 'Begin it with a slash, such as /message.',
  }),
  SCENARIO_BAD_STEP_LINE: words<{ path: string; line: number }>({
    message: (d) => `Line ${d.line} of "${d.path}" is not a step in JSON.`,
    hint: () => 'Write it as {"at": "30s", "do": {"stop": "m1"}}.',
  }),
  SCENARIO_BAD_ENDPOINT: words<{ text: string }>({
    message: (d) => `"${d.text}" does not say where a request goes.`,
    hint: () => 'Write an address and a port, such as 10.10.10.1:4001.',
  }),
  SCENARIO_TWO_BODIES: words<Record<string, never>>({
    message: () => 'This request has two bodies.',
    hint: () => 'Keep either "body" or "body-file".',
  }),
  SCENARIO_BAD_METHOD: words<{ text: string }>({
    message: (d) => `"${d.text}" is not a method of HTTP.`,
    hint: () => 'Write one word in capitals, such as GET.',
  }),
  SCENARIO_HOST_TWICE: words<{ name: string }>({
    message: (d) => `"${d.name}" stands in two groups of the partition.`,
    hint: () => 'Put each host in one group at most.',
  }),
  SCENARIO_UNUSED_NAME: words<{ id: string }>({
    message: (d) => `"as: ${d.id}" names a response or a fault, but this step has neither.`,
    hint: () =>
      'Remove "as", or use it with put, get, delete, watch, curl, relay or member, or with a fault such as partition.',
  }),
  SCENARIO_UNUSED_END: words<{ faults: readonly string[] }>({
    message: () => '"lasts" says when a fault ends, but this step is over at once.',
    hint: (d) => `Remove "lasts", or use it with one of ${listed(d.faults)}.`,
  }),
  SCENARIO_UNKNOWN_FAULT: words<Named>({
    message: (d) => `No fault is named "${d.name}".`,
    hint: (d) =>
      suggest(
        d,
        d.known.length === 0
          ? `Name one by \`as: ${d.name}\`, or write \`heal\` alone to end all faults of links.`
          : `Use one of ${listed(d.known)}, or name a fault by \`as: ${d.name}\`.`,
      ),
  }),
  SCENARIO_DUPLICATE_RESPONSE: words<{ id: string }>({
    message: (d) => `Two steps are named "${d.id}".`,
    hint: () => 'Give each step its own name under "as".',
  }),
  SCENARIO_CLAUSE_NOT_SAID: words<{ text: string }>({
    message: (d) => `The step does not say "${d.text}", or says it before the clause above.`,
    hint: () => 'Copy a part of `say`, letter by letter, and keep the order.',
  }),
  ...EXPECTATION_ISSUES,
} as const

export type ScenarioIssueCode = keyof typeof ISSUES

type DataOf<C extends ScenarioIssueCode> = Parameters<(typeof ISSUES)[C]['message']>[0]

/** A problem in its words; `target` is what stands behind the path's last key unless said. */
export function problem<C extends ScenarioIssueCode>(
  code: C,
  path: Path,
  data: DataOf<C>,
  target: 'key' | 'value' = 'value',
): ScenarioIssue {
  const entry = ISSUES[code] as Words<DataOf<C>>
  return {
    severity: 'error',
    code,
    data: { ...data } as IssueData,
    path,
    target,
    message: entry.message(data),
    hint: entry.hint(data),
  }
}
