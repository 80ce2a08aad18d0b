import { listed, type Named, suggest, words } from './issue-format.ts'

/** Mistakes about what a scenario expects, and about names in patterns. */
export const EXPECTATION_ISSUES = {
  SCENARIO_UNKNOWN_RESPONSE: words<Named>({
    message: (d) => `No step is named "${d.name}".`,
    hint: (d) => suggest(d, `Use one of ${listed(d.known)}, or name a step by \`as: ${d.name}\`.`),
  }),
  SCENARIO_NO_MOMENT: words<Record<string, never>>({
    message: () => 'This expectation says not when it must hold.',
    hint: () => 'Add one of `by: 10s`, `at: 10s`, `always:` or `never:`.',
  }),
  SCENARIO_TWO_MOMENTS: words<{ keys: readonly string[] }>({
    message: (d) => `This expectation says twice when it must hold: ${listed(d.keys)}.`,
    hint: () => 'Keep one of by, at, always and never; write two lines for two moments.',
  }),
  SCENARIO_BOUND_WITHOUT_SPAN: words<{ key: string }>({
    message: (d) => `"${d.key}" bounds always and never, and there is neither here.`,
    hint: (d) => `Remove "${d.key}", or write \`always: { leader: m1 }\`.`,
  }),
  SCENARIO_SPAN_REVERSED: words<{ from: string; until: string }>({
    message: (d) => `The span from ${d.from} until ${d.until} is empty.`,
    hint: () => 'Let "from" be the earlier time.',
  }),
  SCENARIO_NO_ASSERTION: words<{ known: readonly string[] }>({
    message: () => 'This expectation claims nothing.',
    hint: (d) => `Add what must hold: ${listed(d.known)}.`,
  }),
  SCENARIO_UNUSED_WORD: words<{ key: string; owner: string }>({
    message: (d) => `"${d.key}" says more about ${d.owner}, which is not claimed here.`,
    hint: (d) => `Add ${d.owner}, or remove "${d.key}".`,
  }),
  SCENARIO_CLAIM_BESIDE_SPAN: words<{ key: string; span: string }>({
    message: (d) => `"${d.key}" stands beside "${d.span}" and not under it.`,
    hint: (d) => `Move it: \`${d.span}: { ${d.key}: ... }\`.`,
  }),
  SCENARIO_NO_DISCOVERY: words<{ key: string }>({
    message: (d) => `"${d.key}" needs a discovery service, and this scenario has none.`,
    hint: () =>
      'Add `discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }`.',
  }),
  SCENARIO_UNKNOWN_PROGRAM: words<Named>({
    message: (d) => `No step and no unit starts a program called "${d.name}".`,
    hint: (d) => suggest(d, `Use one of ${listed(d.known)}.`),
  }),
  SCENARIO_ALWAYS_ONCE: words<{ what: string; from: string }>({
    message: (d) => `"${d.what}" happens at one moment: it cannot hold at every other one, too.`,
    hint: (d) =>
      `Name the time by which it has happened, such as \`at: ${d.from}\`, in place of "always".`,
  }),
  SCENARIO_PLAIN_PATTERN: words<{ text: string }>({
    message: (d) => `"${d.text}" is looked for as it stands, with its dots and stars.`,
    hint: (d) => `Write \`journal: { matches: ${JSON.stringify(d.text)} }\` for a pattern.`,
  }),
  SCENARIO_NEVER_ON: words<{ name: string }>({
    message: (d) => `${d.name} is never switched on.`,
    hint: () => 'Add `boots: 0s`, or a step that boots it.',
  }),
  SCENARIO_UNKNOWN_INVARIANT: words<Named>({
    message: (d) => `No invariant is called "${d.name}".`,
    hint: (d) => suggest(d, `Use one of ${listed(d.known)}.`),
  }),
  SCENARIO_UNKNOWN_DIAGNOSIS: words<Named>({
    message: (d) => `No diagnosis is called "${d.name}".`,
    hint: (d) => suggest(d, `Use one of ${listed(d.known)}.`),
  }),
  SCENARIO_UNKNOWN_EVENT: words<Named>({
    message: (d) => `No event is of the kind "${d.name}".`,
    hint: (d) => suggest(d, `Use a kind such as ${d.known.slice(0, 6).join(', ')}.`),
  }),
  SCENARIO_UNKNOWN_FIELD: words<Named & { kind: string }>({
    message: (d) => `Events of the kind ${d.kind} have no field "${d.name}".`,
    hint: (d) => suggest(d, `Use one of ${listed(d.known)}.`),
  }),
  SCENARIO_UNKNOWN_FAILURE: words<Named>({
    message: (d) => `No request fails by "${d.name}".`,
    hint: (d) => suggest(d, `Use one of ${listed(d.known)}.`),
  }),
  SCENARIO_UNKNOWN_BUG: words<Named>({
    message: (d) => `No bug is called "${d.name}".`,
    hint: (d) => suggest(d, `Use one of ${listed(d.known)}.`),
  }),
  SCENARIO_BAD_PATTERN: words<{ key: string }>({
    message: (d) => `"${d.key}" has a value that no event can be compared with.`,
    hint: () =>
      'Write a text, number, true, false, null, `{ contains: text }`, or `{ matches: "^m[12]$" }`.',
  }),
} as const
