import type { Reporter, SerializedError, TestModule } from 'vitest/node'

const MAX_FILES = 15
const MAX_MESSAGE_LENGTH = 200

/**
 * A Vitest reporter for `.ci/run`. Lists the files that took longest, and then the failures, so
 * that the last lines of a log name them.
 */
export default class CiReporter implements Reporter {
  onTestRunEnd(files: readonly TestModule[], unhandled: readonly SerializedError[]): void {
    const failures = [...files.flatMap(listFailures), ...formatFailure('unhandled', unhandled)]
    console.log(['Slowest files:', ...listSlowest(files), ...failures].join('\n'))
  }
}

/** The duration of a file includes its imports. */
const listSlowest = (files: readonly TestModule[]): readonly string[] =>
  files
    .map((file) => {
      const { collectDuration, duration } = file.diagnostic()
      return { path: file.relativeModuleId, seconds: (collectDuration + duration) / 1000 }
    })
    .sort((a, b) => b.seconds - a.seconds)
    .slice(0, MAX_FILES)
    .map(({ path, seconds }) => `${seconds.toFixed(1).padStart(8)} s  ${path}`)

function listFailures(file: TestModule): readonly string[] {
  const { relativeModuleId: path, children } = file
  return [
    ...[file, ...children.allSuites()].flatMap((suite) => formatFailure(path, suite.errors())),
    ...[...children.allTests('failed')].flatMap((test) =>
      formatFailure(`${path} > ${test.name}`, test.result().errors ?? []),
    ),
  ]
}

/** Returns a line for the first error, or no line if there is none. */
function formatFailure(subject: string, [error]: readonly SerializedError[]): readonly string[] {
  if (error === undefined) return []
  const message = String(error.message).replace(/\s+/g, ' ').slice(0, MAX_MESSAGE_LENGTH)
  return [`FAILED: ${subject}: ${message}`]
}
