import { textOfBytes } from '../../../src/base/text/utf8.ts'
import { serializeScenario } from '../../../src/harness/scenario/write.ts'
import { parseScenario, type Scenario } from '../../../src/index.ts'

/** A scenario without what tells where it was read. */
export function meaningOf(scenario: Scenario) {
  const withoutFile = <T extends { readonly userDataFile: string | null }>(source: T) => ({
    ...source,
    userDataFile: null,
  })
  return {
    ...scenario,
    name: '',
    file: null,
    machines: scenario.machines.map((machine) => ({
      ...withoutFile(machine),
      ...(machine.datasources && { datasources: machine.datasources.map(withoutFile) }),
    })),
    expect: scenario.expect.map(({ moment, claims }) => ({ moment, claims })),
  }
}

/** The scenario that is read from what is written of another. */
export function readAgain(scenario: Scenario): Scenario {
  const { yaml, files } = serializeScenario(scenario)
  return parseScenario(yaml, {
    file: 'again.yaml',
    read: (name) => {
      const bytes = files.get(name)
      return bytes === undefined || bytes.startsWith('\x1f\x8b')
        ? bytes
        : textOfBytes(Buffer.from(bytes, 'latin1'))
    },
    readBytes: (name) => files.get(name),
  })
}
