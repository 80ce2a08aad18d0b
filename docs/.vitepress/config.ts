// Builds docs/ into dist/docs. `npm run docs` builds the playground before, and the API reference after.

import { cpSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join, relative, resolve, sep } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { DefaultTheme, HeadConfig, MarkdownRenderer, UserConfig } from '../../scripts/tools/vitepress.ts'
import { HELP_LINK } from '../../src/frontends/playground/embedded.ts'
import { LINK_PREVIEW } from '../../src/frontends/playground/embedded.ts'
import { COURSE } from '../../src/harness/scenario/lessons.ts'

const ROOT = fileURLToPath(new URL('../..', import.meta.url))
const DOCS = join(ROOT, 'docs')

/** The URL path under which the site is hosted. */
const BASE = process.env.DOCS_BASE ?? '/'

const toUrlPath = (from: string, file: string): string => relative(from, file).replaceAll(sep, '/')

const toIndex = (path: string): string => path.replace(/README\.md(?=$|#)/, 'index.md')

const titleOf = (page: string): string =>
  /^# (.*)/m.exec(readFileSync(join(DOCS, page), 'utf8'))?.[1] ?? page

/** The sidebar has the sections of docs/README.md, and the pages that each one links to or names. */
function readSidebar(): DefaultTheme.SidebarItem[] {
  const [, ...sections] = readFileSync(join(DOCS, 'README.md'), 'utf8').split(/^## /m)
  const itemOf = (page: string) => ({ text: titleOf(page), link: `/${toIndex(page)}` })
  return [
    { items: [itemOf('install.md')] },
    ...sections.map((section) => ({
      text: section.slice(0, section.indexOf('\n')),
      items: [...new Set(section.match(/(?<=[(`])[\w/-]+\.md(?=[)`])/g))].map(itemOf),
    })),
  ]
}

/** The files other than pages that the pages link to. They are published as plain text. */
const linkedFiles = new Set<string>()

const publishedPathOf = (file: string): string =>
  `files/${toUrlPath(ROOT, file).replace(/^\./, '')}.txt`

/** The title of the link that leads to the course in the repository, and to the playground on the site. */
const FIRST_LESSON_TITLE = 'The documentation site opens it in your browser'

const BUTTON_STYLE = `.vp-doc a.first-lesson { display: inline-block; padding: 8px 24px; border-radius: 20px;
  background: var(--vp-c-brand-1); color: var(--vp-c-bg); text-decoration: none }`

/** Adapts the relative links, which are written for browsing the repository. */
function adaptLinks(markdown: MarkdownRenderer): void {
  markdown.core.ruler.push('repository-links', ({ tokens, env }) => {
    for (const token of tokens.flatMap(({ children }) => children ?? [])) {
      const link = token.type === 'link_open' ? token.attrGet('href') : null
      if (link === null || /^(?:https?:|#)/.test(link)) continue
      const target = resolve(dirname(env.path), link.replace(/#.*/, ''))
      if (token.attrGet('title') === FIRST_LESSON_TITLE) {
        token.attrs = [
          ['href', `${BASE}playground.html#s=${COURSE[0]}`],
          ['class', 'first-lesson'],
          ['target', '_self'],
        ]
      } else if (target.startsWith(DOCS) && target.endsWith('.md'))
        token.attrSet('href', toIndex(link))
      else if (statSync(target).isDirectory()) token.attrs = []
      else {
        linkedFiles.add(target)
        token.attrSet('href', BASE + publishedPathOf(target))
        token.attrSet('target', '_blank')
      }
    }
  })
}

export default {
  title: 'etcdsim',
  description: 'A deterministic discrete-event simulator of etcd clusters.',
  base: BASE,
  outDir: '../dist/docs',
  cacheDir: '../node_modules/.cache/vitepress',
  srcExclude: ['**/node_modules/**'],
  rewrites: toIndex,
  head: [
    ['link', { rel: 'icon', href: 'data:,' }],
    ['style', {}, BUTTON_STYLE],
    ...Object.entries(LINK_PREVIEW).map(([property, content]): HeadConfig => ['meta', { property, content }]),
  ],
  markdown: {
    // Most bare URLs are addresses inside a simulation.
    linkify: false,
    // `{ ... }` is YAML here, not a list of attributes.
    attrs: { disable: true },
    // The anchors of GitHub, so that one link works in both places.
    anchor: {
      slugify: (heading) =>
        heading
          .toLowerCase()
          .replace(/[^\w -]/g, '')
          .replaceAll(' ', '-'),
    },
    config: adaptLinks,
  },
  themeConfig: {
    search: { provider: 'local' },
    outline: [2, 3],
    nav: [
      { text: 'Playground', link: '/playground.html', target: '_blank' },
      { text: 'API', link: '/api/index.html', target: '_blank' },
    ],
    sidebar: readSidebar(),
  },
  buildEnd({ outDir }) {
    const page = readFileSync(join(ROOT, 'dist/playground.html'), 'utf8')
    const helpLink = '<link rel="help" href="guide/playground.html">'
    writeFileSync(join(outDir, 'playground.html'), page.replace(HELP_LINK, helpLink))
    for (const file of linkedFiles) cpSync(file, join(outDir, publishedPathOf(file)))
  },
} satisfies UserConfig<DefaultTheme.Config>
