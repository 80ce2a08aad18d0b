// Real members on this host's loopback addresses, for the tests and benchmarks that need what the
// sandbox of `etcdsim confirm` rules out: connections between a member and this process or `serve`,
// and a data directory on a real disk. Write any other comparison as a scenario (differential/).

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Child } from './child.ts'

export interface MemberOptions {
  readonly name: string
  /** A loopback address. The member uses etcd's default ports. */
  readonly ip: string
  readonly flags: readonly string[]
  /** The path of the server binary. Default: the installed etcd 3.4. */
  readonly binary?: string
  /** Must be false from 3.6 on. Default: true. */
  readonly hasV2Api?: boolean
}

/** A real etcd process with a temporary data directory, which is removed when it exits. */
export class RealMember {
  readonly process: Child
  readonly client: string
  private readonly folder = mkdtempSync(join(tmpdir(), 'etcdsim-interop-'))

  constructor({ name, ip, flags, binary = 'etcd', hasV2Api = true }: MemberOptions) {
    this.client = `http://${ip}:2379`
    const peer = `http://${ip}:2380`
    const urlFlags = [
      `--listen-peer-urls=${peer}`,
      `--initial-advertise-peer-urls=${peer}`,
      `--listen-client-urls=${this.client}`,
      `--advertise-client-urls=${this.client}`,
    ]
    const baseFlags = [
      `--name=${name}`,
      `--data-dir=${join(this.folder, 'data')}`,
      ...(hasV2Api ? ['--enable-v2=true'] : []),
    ]
    this.process = new Child([binary, ...baseFlags, ...urlFlags, ...flags])
    this.process.ended.then(() => rmSync(this.folder, { recursive: true, force: true }))
  }

  /** Resolves once the process serves client requests. */
  async ready(): Promise<void> {
    await this.process.waitForOutput('this is strongly discouraged!', 'err')
  }

  async stop(): Promise<void> {
    await this.process.stop('SIGKILL')
  }
}

/** Starts a statically bootstrapped cluster. */
export function startRealCluster(base: string, count: number): readonly RealMember[] {
  const members = Array.from({ length: count }, (_, position) => ({
    name: `m${position + 1}`,
    ip: `${base}.${11 + position}`,
  }))
  const list = members.map(({ name, ip }) => `${name}=http://${ip}:2380`).join(',')
  const flags = [`--initial-cluster=${list}`]
  return members.map((member) => new RealMember({ ...member, flags }))
}

/** Starts a statically bootstrapped cluster and waits until all members are ready. */
export async function realCluster(base: string, count: number): Promise<readonly RealMember[]> {
  const members = startRealCluster(base, count)
  await Promise.all(members.map((member) => member.ready()))
  return members
}
