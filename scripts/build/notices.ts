import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

interface Manifest {
  readonly name: string
  readonly version: string
  readonly license: string
}

/**
 * Returns the licence texts of all packages that contributed to a bundle.
 *
 * @param inputs Bundled files, relative to `root`, as esbuild's metafile lists them.
 * @throws If a package ships no licence text.
 */
export function thirdPartyNotices(root: string, inputs: readonly string[]): string {
  const folders = inputs.flatMap(
    (input) => /^(?:.*\/)?node_modules\/(?:@[^/]+\/)?[^/]+/.exec(input) ?? [],
  )
  return [...new Set(folders)]
    .sort()
    .map((folder) => formatNotice(join(root, folder)))
    .join('\n\n')
}

function formatNotice(folder: string): string {
  const { name, version, license }: Manifest = JSON.parse(
    readFileSync(join(folder, 'package.json'), 'utf8'),
  )
  return `== ${name} ${version} (${license}) ==\n\n${readLicence(folder).trim()}`
}

function readLicence(folder: string): string {
  const files = readdirSync(folder).sort()
  const licence = files.find((file) => /^licen[cs]e/i.test(file))
  if (licence !== undefined) return readFileSync(join(folder, licence), 'utf8')
  // Some packages, such as seedrandom, keep the licence in the last section of their README.
  const readme = files.find((file) => /^readme/i.test(file))
  const text = readme === undefined ? '' : readFileSync(join(folder, readme), 'utf8')
  const start = text.search(/^Copyright /m)
  if (start < 0) throw new Error(`${folder} contains no licence text.`)
  return text.slice(start)
}
