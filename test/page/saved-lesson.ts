import { execFileSync } from 'node:child_process'
import { copyFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'

/** Saves a teacher's lesson as a page in a folder, and returns the page's URL. */
export function saveLesson(
  folder: string,
  name = 'lesson',
  fixture = 'what-if-that-reads',
): string {
  copyFileSync(`test/fixtures/lessons/${fixture}.yaml`, join(folder, `${name}.yaml`))
  const args = ['playground', `${name}.yaml`, '--save', `${name}.html`]
  execFileSync(process.execPath, [resolve('dist/etcdsim.js'), ...args], { cwd: folder })
  return pathToFileURL(join(folder, `${name}.html`)).href
}
