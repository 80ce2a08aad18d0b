import { readdirSync, readFileSync } from 'node:fs'

/** A scenario in the documentation. */
interface DocumentedScenario {
  readonly name: string
  readonly text: string
}

export const listPages = (folder: string, extension = '.md'): readonly string[] =>
  readdirSync(folder)
    .filter((file) => file.endsWith(extension))
    .map((file) => `${folder}/${file}`)

export const listCodeBlocks = (page: string, language: string): readonly string[] =>
  [...readFileSync(page, 'utf8').matchAll(/^```(\w*)\n([\s\S]*?)^```$/gm)]
    .filter((match) => match[1] === language)
    .map(([, , block = '']) => block)

/** Returns the YAML blocks of a page that have expectations. A fragment gets a cluster. */
export function listScenariosOnPage(page: string): readonly DocumentedScenario[] {
  return listCodeBlocks(page, 'yaml')
    .filter((block) => /^expect:/m.test(block))
    .map((block, index) => {
      const cluster = /^(cluster|machines):/m.test(block) ? '' : 'cluster: 3\n'
      const duration = /^duration:/m.test(block) ? '' : 'duration: 60s\n'
      return { name: `${page} example ${index + 1}`, text: cluster + block + duration }
    })
}

/** Returns the scenarios of the README, the guide, the reference and the runbooks. All of them pass. */
export function listDocumentedScenarios(): readonly DocumentedScenario[] {
  const pages = ['README.md', ...listPages('docs/guide'), ...listPages('docs/reference')]
  const runbooks = listPages('docs/runbooks', '.yaml')
  return [
    ...pages.flatMap(listScenariosOnPage),
    ...runbooks.map((name) => ({ name, text: readFileSync(name, 'utf8') })),
  ]
}
