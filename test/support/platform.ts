import { test } from 'vitest'

export const IS_WINDOWS = process.platform === 'win32'

/** Declares a test that listens on loopback addresses other than 127.0.0.1, which macOS lacks. */
export const loopbackRangeTest: (name: string, body: () => Promise<void>) => void = test.skipIf(
  process.platform === 'darwin',
)

/** Returns the value of `ETCDSIM_REPLAY` in the command that a failure prints, for `sh` or PowerShell. */
export const findReplayFile = (message: string): string | undefined =>
  /ETCDSIM_REPLAY='?([^\s;']+)/.exec(message)?.[1]
