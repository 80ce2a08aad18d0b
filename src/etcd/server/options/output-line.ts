import type { System } from '../../../sim/host/system.ts'
import { type Level, say } from '../logger.ts'

/** What a process prints: bare text on a stream, or a line of the log, which gets its stamp later. */
export type OutputLine =
  | { readonly stream: 'stdout' | 'stderr'; readonly text: string }
  | { readonly level: Level; readonly package: string; readonly text: string }

/** Prints lines to the journal, which takes all streams. */
export function sayOutput(lines: readonly OutputLine[], system: System): void {
  for (const line of lines) {
    if ('level' in line) say(system, line.level, line.package, line.text)
    else system.log(line.text)
  }
}

/** The lines of a text on a stream, each without its line feed. */
export function linesOn(stream: 'stdout' | 'stderr', text: string): readonly OutputLine[] {
  return text.split('\n').map((line) => ({ stream, text: line }))
}

/** A line that etcd's log prints with its package. */
export function logLine(level: Level, source: string, text: string): OutputLine {
  return { level, package: source, text }
}

/**
 * What a wrong flag and `--help` print to stderr.
 *
 * Source: etcd v3.4.23, etcdmain/help.go, usageline; fixtures/etcd-flags.
 */
export const USAGE = `Usage:

  etcd [flags]
    Start an etcd server.

  etcd --version
    Show the version of etcd.

  etcd -h | --help
    Show the help information about etcd.

  etcd --config-file
    Path to the server configuration file. Note that if a configuration file is provided, \
other command line flags and environment variables will be ignored.

  etcd gateway
    Run the stateless pass-through etcd TCP connection forwarding proxy.

  etcd grpc-proxy
    Run the stateless etcd v3 gRPC L7 reverse proxy.
`

/** The lines of `--version`; a start logs the same ones. Source: etcdmain/config.go, parse. */
export const VERSION_LINES: readonly string[] = [
  'etcd Version: 3.4.23',
  'Git SHA: Not provided (use ./build instead of go build)',
  'Go Version: go1.19.8',
  'Go OS/Arch: linux/amd64',
]
