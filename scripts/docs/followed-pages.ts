// The pages that CI follows with run-page.ts. A new guide is included without being listed.

import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { PACKAGE_FOLDER } from '../../src/harness/files/package.ts'

const listPages = (folder: string): readonly string[] =>
  readdirSync(join(PACKAGE_FOLDER, folder), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.md'))
    .map((name) => `${folder}/${name}`)

export const PAGES = ['README.md', 'docs/reference/report.md', ...listPages('docs/guide')]

const needsPrograms = (page: string): boolean =>
  ['docs/guide/confirm.md', 'docs/guide/serve.md'].includes(page)

/** The pages that need etcd or its clients. test/real/guides.test.ts follows them. */
export const PAGES_FOR_REAL_PROGRAMS = PAGES.filter(needsPrograms)

/** All other pages. scripts/test-package.ts follows them. */
export const PAGES_FOR_NODE = PAGES.filter((page) => !needsPrograms(page))
