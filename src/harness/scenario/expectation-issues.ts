import { defineIssue, formatList, type UnknownName, withSuggestion } from './issue-format.ts'

/** Messages for invalid expectations and event patterns. */
export const EXPECTATION_ISSUES = {
  SCENARIO_UNKNOWN_RESPONSE: defineIssue<UnknownName>({
    message: (d) => `Unknown step name "${d.name}".`,
    hint: (d) =>
      d.known.length === 0
        ? `Name a request step with \`as: ${d.name}\`.`
        : withSuggestion(
            d,
            `Use one of ${formatList(d.known)}, or name a step with \`as: ${d.name}\`.`,
          ),
  }),
  SCENARIO_NO_TIMING: defineIssue<Record<string, never>>({
    message: () => 'This expectation does not specify when it must hold.',
    hint: () => 'Add one of `by: 10s`, `at: 10s`, `always:` or `never:`.',
  }),
  SCENARIO_MULTIPLE_TIMINGS: defineIssue<{ keys: readonly string[] }>({
    message: (d) => `This expectation has more than one timing key: ${formatList(d.keys)}.`,
    hint: () =>
      'Keep one of "by", "at", "always" and "never", or split it into several expectations.',
  }),
  SCENARIO_UNUSED_BOUND: defineIssue<{ key: string }>({
    message: (d) => `"${d.key}" only applies to "always" and "never".`,
    hint: (d) => `Remove "${d.key}", or write \`always: { leader: m1 }\`.`,
  }),
  SCENARIO_EMPTY_INTERVAL: defineIssue<{ from: string; until: string }>({
    message: (d) => `The interval from ${d.from} until ${d.until} is empty.`,
    hint: () => 'Make "from" earlier than "until".',
  }),
  SCENARIO_NO_ASSERTION: defineIssue<{ known: readonly string[] }>({
    message: () => 'This expectation has no assertion.',
    hint: (d) => `Add one of ${formatList(d.known)}.`,
  }),
  SCENARIO_UNUSED_KEY: defineIssue<{ key: string; owner: string }>({
    message: (d) => `"${d.key}" only applies together with ${d.owner}.`,
    hint: (d) => `Add ${d.owner}, or remove "${d.key}".`,
  }),
  SCENARIO_MISPLACED_ASSERTION: defineIssue<{ key: string; parentKey: string }>({
    message: (d) => `"${d.key}" must be nested under "${d.parentKey}".`,
    hint: (d) => `Write \`${d.parentKey}: { ${d.key}: ... }\`.`,
  }),
  SCENARIO_NO_DISCOVERY: defineIssue<{ key: string }>({
    message: (d) => `"${d.key}" requires a discovery service, but this scenario has none.`,
    hint: () =>
      'Add `discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }`.',
  }),
  SCENARIO_UNKNOWN_PROGRAM: defineIssue<UnknownName>({
    message: (d) => `No step or unit starts a program named "${d.name}".`,
    hint: (d) => withSuggestion(d, `Use one of ${formatList(d.known)}.`),
  }),
  SCENARIO_ALWAYS_WITH_EVENT: defineIssue<{ key: string; from: string }>({
    message: (d) => `"${d.key}" asserts a single event, so it cannot be used with "always".`,
    hint: (d) =>
      `Replace "always" with the time by which it must have happened, such as \`at: ${d.from}\`.`,
  }),
  SCENARIO_PLAIN_PATTERN: defineIssue<{ text: string }>({
    message: (d) => `"${d.text}" is matched literally, not as a regular expression.`,
    hint: (d) =>
      `For a regular expression, write \`journal: { matches: ${JSON.stringify(d.text)} }\`.`,
  }),
  SCENARIO_NEVER_BOOTED: defineIssue<{ name: string }>({
    message: (d) => `${d.name} is never powered on.`,
    hint: () => 'Add `boot-at: 0s`, or a step that boots it.',
  }),
  SCENARIO_UNKNOWN_INVARIANT: defineIssue<UnknownName>({
    message: (d) => `Unknown invariant "${d.name}".`,
    hint: (d) => withSuggestion(d, `Use one of ${formatList(d.known)}.`),
  }),
  SCENARIO_UNKNOWN_DIAGNOSIS: defineIssue<UnknownName>({
    message: (d) => `Unknown diagnosis "${d.name}".`,
    hint: (d) => withSuggestion(d, `Use one of ${formatList(d.known)}.`),
  }),
  SCENARIO_UNKNOWN_EVENT: defineIssue<UnknownName>({
    message: (d) => `Unknown event kind "${d.name}".`,
    hint: (d) => withSuggestion(d, `Use a kind such as ${d.known.slice(0, 6).join(', ')}.`),
  }),
  SCENARIO_UNKNOWN_FIELD: defineIssue<UnknownName & { kind: string }>({
    message: (d) => `${d.kind} events have no field "${d.name}".`,
    hint: (d) => withSuggestion(d, `Use one of ${formatList(d.known)}.`),
  }),
  SCENARIO_UNKNOWN_FAILURE: defineIssue<UnknownName>({
    message: (d) => `Unknown request failure "${d.name}".`,
    hint: (d) => withSuggestion(d, `Use one of ${formatList(d.known)}.`),
  }),
  SCENARIO_UNKNOWN_BUG: defineIssue<UnknownName>({
    message: (d) => `Unknown bug "${d.name}".`,
    hint: (d) => withSuggestion(d, `Use one of ${formatList(d.known)}.`),
  }),
  SCENARIO_BAD_PATTERN: defineIssue<{ key: string }>({
    message: (d) => `Invalid pattern value for "${d.key}".`,
    hint: () =>
      'Use a string, a number, true, false, null, `{ contains: text }` or `{ matches: "^m[12]$" }`.',
  }),
} as const
