import { existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { run } from './child.ts'
import { type ServedWorld, serve, storyHere } from './served-world.ts'

const GUIDE = readFileSync(new URL('../../docs/guide/serve.md', import.meta.url), 'utf8')
const folder = mkdtempSync(join(tmpdir(), 'etcdsim-clients-'))

/** The guide's example in a language, that asks a member of this test. */
function exampleIn(language: string, ready: (client: string) => string): string {
  const [, text = ''] =
    new RegExp(`^\`\`\`${language}\n([\\s\\S]*?)^\`\`\`$`, 'm').exec(GUIDE) ?? []
  const file = join(folder, `example.${language}`)
  writeFileSync(file, ready(text))
  return file
}

/** Debian's `python3-etcd3`, and `golang-go` with `golang-etcd-server-dev`. */
const isPythonHere = existsSync('/usr/lib/python3/dist-packages/etcd3')
const isGoHere = existsSync('/usr/bin/go') && existsSync('/usr/share/gocode/src/go.etcd.io/etcd')

let world: ServedWorld | undefined
afterAll(() => world?.stop())
beforeAll(async () => {
  world = await serve(storyHere('three-members.yaml'), '--at', '10s', '--base', '127.77.10')
})

test('the example for Node writes and reads', async () => {
  const package_ = import.meta.resolve('etcd3')
  const file = exampleIn('js', (text) =>
    text
      .replace("'etcd3'", `'${package_}'`)
      .replace('new Etcd3()', "new Etcd3({ hosts: '127.77.10.11:2379' })"),
  )

  const { out, err } = await run([
    process.execPath,
    '--input-type=module',
    '-e',
    readFileSync(file, 'utf8'),
  ])

  expect([out, err]).toEqual(['green\n', ''])
})

test.skipIf(!isPythonHere)('the example for Python writes and reads', async () => {
  const file = exampleIn('python', (text) =>
    `${text}print(value)\n`.replace('client()', "client(host='127.77.10.12')"),
  )

  const { out, err } = await run(['/usr/bin/python3', file])

  expect([out, err]).toEqual(["b'green'\n", ''])
})

test.skipIf(!isGoHere)('the example for Go writes and reads', async () => {
  const file = exampleIn('go', (text) =>
    [
      'package main',
      'import ("context"; "fmt"; "log"; "go.etcd.io/etcd/clientv3")',
      `func main() {\n${text.replace('127.0.0.1', '127.77.10.13')}`,
      'fmt.Println(string(answer.Kvs[0].Value), err) }',
    ].join('\n'),
  )
  const env = { GO111MODULE: 'off', GOPATH: '/usr/share/gocode', GOFLAGS: '-p=1' }

  const { out, err } = await run(['/usr/bin/go', 'run', file], { env })

  expect([out, err]).toEqual(['green <nil>\n', ''])
})
