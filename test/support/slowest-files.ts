import type { Reporter, TestModule } from 'vitest/node'

const MAX_FILES = 15

/** A Vitest reporter for `.ci/run`. Lists the files that took longest, including their imports. */
export default class SlowestFilesReporter implements Reporter {
  onTestRunEnd(files: readonly TestModule[]): void {
    const rows = files
      .map((file) => {
        const { collectDuration, duration } = file.diagnostic()
        return { path: file.relativeModuleId, seconds: (collectDuration + duration) / 1000 }
      })
      .sort((a, b) => b.seconds - a.seconds)
      .slice(0, MAX_FILES)
      .map(({ path, seconds }) => `${seconds.toFixed(1).padStart(8)} s  ${path}`)
    console.log(['Slowest files:', ...rows].join('\n'))
  }
}
