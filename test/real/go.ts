import { existsSync, mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { run } from './child.ts'

const GOPATH = '/usr/share/gocode'

/** Go and etcd's client library, as Debian installs them. */
export const GO_INPUT = {
  name: 'go',
  isPresent: existsSync('/usr/bin/go') && existsSync(`${GOPATH}/src/go.etcd.io/etcd`),
  hint: 'On Debian, install golang-go and golang-etcd-server-dev.',
}

/** Compiles a Go file or folder and returns its path. The first build compiles gRPC and the client too. */
export async function buildGoProgram(source: string): Promise<string> {
  const program = join(mkdtempSync(join(tmpdir(), 'etcdsim-go-')), 'program')
  const env = { GO111MODULE: 'off', GOPATH }
  const { code, err } = await run(
    ['/usr/bin/go', 'build', '-o', program, `./${basename(source)}`],
    { env, cwd: dirname(source) },
  )
  if (code !== 0) throw new Error(`${source} does not compile:\n${err}`)
  return program
}
