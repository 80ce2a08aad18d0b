import { readFileSync } from 'node:fs'
import { load } from 'js-yaml'
import { DEFAULT_ETCD_VERSION } from '../../base/version.ts'
import { builtinPath } from '../../harness/files/package.ts'
import { TWO_WORLDS } from '../../harness/scenario/lessons.ts'

interface Entry {
  /** The name of a built-in scenario, which other commands accept. */
  readonly name: string
  readonly version: string
  readonly title: string
}

/** Reads a built-in scenario without validating it, which would take several times as long. */
export function readEntry(name: string): Entry {
  if (name === TWO_WORLDS.name) return { ...TWO_WORLDS, version: TWO_WORLDS.etcdVersion }
  const document = load(readFileSync(builtinPath(name), 'utf8')) as Record<string, string>
  const { title = '', 'etcd-version': version = DEFAULT_ETCD_VERSION } = document
  return { name, version, title }
}

/** Returns the built-in scenario whose title has the words of `name` nearest to its start, if any does. */
export function findByTitle(name: string, builtins: readonly string[]): string | undefined {
  const toPhrase = (text: string) =>
    ` ${text
      .toLowerCase()
      .split(/[^a-z0-9]+/)
      .join(' ')} `
  return builtins
    .map((one) => ({ one, position: toPhrase(readEntry(one).title).indexOf(toPhrase(name)) }))
    .filter(({ position }) => position >= 0)
    .sort((a, b) => a.position - b.position)[0]?.one
}
