import { seconds } from '../../../src/base/time.ts'
import type { EtcdVersion } from '../../../src/base/version.ts'
import { compareLog, type RecordedLine } from './compare.ts'
import { Lab, REGISTRY_PROGRAM } from './lab.ts'

/** A command line, and what the real process did with it. */
interface FlagsRecording {
  readonly version: EtcdVersion
  readonly input: {
    readonly argv: readonly string[]
    readonly env: Readonly<Record<string, string>>
    readonly files?: Readonly<Record<string, string>>
    /** The arguments of an earlier run in the same directory. */
    readonly before?: readonly string[]
    /** Keys and values to put under `/v2/keys/d/` of a discovery service. */
    readonly registry?: readonly (readonly [string, string])[]
  }
  /** Null if the process was still running after four seconds. */
  readonly exitCode: number | null
  readonly log?: readonly RecordedLine[]
  /** The first line of the output. */
  readonly stdout?: string
}

const machine = 'm1'
const REGISTRY_URL = 'http://127.0.0.1:24379'
const REGISTRY_ARGS = [
  '--name=registry',
  '--enable-v2',
  `--listen-client-urls=${REGISTRY_URL}`,
  `--advertise-client-urls=${REGISTRY_URL}`,
  '--listen-peer-urls=http://127.0.0.1:24380',
]

/** Runs a command line and yields each difference from the recording. */
export function* playFlags({
  version,
  input,
  exitCode,
  log = [],
  stdout,
}: FlagsRecording): Iterable<string> {
  const lab = new Lab(version, [machine], new Map(Object.entries(input.files ?? {})))
  if (input.registry !== undefined) fillRegistry(lab, input.registry)
  if (input.before !== undefined) {
    lab.start({ machine, env: {}, args: input.before })
    lab.wait(seconds(3))
    lab.apply({ kind: 'kill', machine, program: 'etcd', signal: 'SIGTERM' })
    lab.wait(seconds(1))
  }
  const process = lab.start({ machine, env: input.env, args: input.argv })
  lab.wait(seconds(4))
  const { exit, lines } = process
  if (exit !== (exitCode ?? 'running'))
    yield `exit: ${exit}, recorded ${exitCode}; last line: ${lines.at(-1)}`
  if (stdout && !lines.includes(stdout.trimEnd())) yield `output lacks ${JSON.stringify(stdout)}`
  yield* compareLog(lines, log)
}

function fillRegistry(lab: Lab, entries: readonly (readonly [string, string])[]): void {
  lab.apply({
    kind: 'start',
    machine,
    program: REGISTRY_PROGRAM,
    etcdVersion: '3.4',
    env: {},
    args: REGISTRY_ARGS,
  })
  lab.wait(seconds(3))
  for (const [key, value] of entries) {
    const url = `${REGISTRY_URL}/v2/keys/d/${key}`
    const body = `value=${encodeURIComponent(value)}`
    lab.request(
      {
        method: 'PUT',
        url,
        body,
        contentType: 'application/x-www-form-urlencoded',
        timeoutUs: seconds(2),
      },
      machine,
    )
  }
}
