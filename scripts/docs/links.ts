// Checks the relative links of Markdown pages, in the repository or in the installed package.

import { existsSync, readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { dirname, join } from 'node:path/posix'

const CODE_BLOCK = /^```[\s\S]*?^```$/gm
const LINK = /\]\(([^)\s]+)\)|\b(?:src|srcset|href)="([^"]+)"/g

/** Returns a page without its code blocks and the targets of its links. */
export const toPlainProse = (markdown: string): string =>
  markdown.replace(CODE_BLOCK, '').replace(LINK, ' ')

/**
 * Returns the relative links of a page whose file or heading does not exist below `root`.
 * @param file The path of the page, relative to `root`.
 */
export function findDeadLinks(root: string, file: string, markdown: string): string[] {
  const matches = [...markdown.replace(CODE_BLOCK, '').matchAll(LINK)]
  return matches
    .map((match) => match[1] ?? match[2] ?? '')
    .filter((link) => !linkResolves(root, file, link))
}

function linkResolves(root: string, file: string, link: string): boolean {
  if (/^https?:/.test(link)) return true
  const [path, anchor] = link.split('#')
  const target = path ? join(dirname(file), path) : file
  if (target.startsWith('..') || !existsSync(resolve(root, target))) return false
  if (anchor === undefined) return true
  return anchors(readFileSync(resolve(root, target), 'utf8')).includes(anchor)
}

/** Returns the anchors that GitHub generates for a page's headings. */
function anchors(markdown: string): string[] {
  const headings = markdown.replace(CODE_BLOCK, '').match(/(?<=^#+ ).*/gm) ?? []
  return headings.map(toAnchor)
}

export const toAnchor = (heading: string): string =>
  heading
    .toLowerCase()
    .replace(/[^\w -]/g, '')
    .replaceAll(' ', '-')
