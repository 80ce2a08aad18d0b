import { decodeUtf8Lossless } from '../../../src/base/text/utf8.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { serializeScenario } from '../../../src/harness/scenario/serialize/serialize.ts'
import type { Scenario } from '../../../src/index.ts'

/** Removes file names and source locations, which a round trip does not preserve. */
export function withoutSourceInfo(scenario: Scenario) {
  const withoutFile = <T extends { readonly userDataFile: string | null }>(source: T) => ({
    ...source,
    userDataFile: null,
  })
  return {
    ...scenario,
    name: '',
    file: null,
    userDataOrigins: undefined,
    machines: scenario.machines.map((machine) => ({
      ...withoutFile(machine),
      ...(machine.datasources && { datasources: machine.datasources.map(withoutFile) }),
    })),
    steps: scenario.steps.map(({ check, ...step }) => ({
      ...step,
      isChecked: check !== undefined,
    })),
    expect: scenario.expect.map(({ timing, assertions }) => ({
      moment: timing,
      claims: assertions,
    })),
  }
}

/** Serializes a scenario, with the text of its user-data, and parses the result. */
export function roundTrip(scenario: Scenario): Scenario {
  const { yaml, files } = serializeScenario(scenario, () => null)
  return parseScenario(yaml, {
    file: 'again.yaml',
    read: (name) => {
      const bytes = files.get(name)
      return bytes === undefined || bytes.startsWith('\x1f\x8b')
        ? bytes
        : decodeUtf8Lossless(Buffer.from(bytes, 'latin1'))
    },
    readBytes: (name) => files.get(name),
  })
}
