import type * as z from 'zod'
import type { EtcdService } from '../../machine/init/etcd-service.ts'
import type { etcdServiceSchema } from './schema-primitives.ts'

/** The value of a machine's `etcd` key. */
export type EtcdServiceShape = z.output<typeof etcdServiceSchema>

export const resolveEtcdService = ({
  flags = [],
  env = {},
  files = {},
}: EtcdServiceShape): EtcdService => ({ args: flags, env, files })

export const serializeEtcdService = ({ args, env, files }: EtcdService): EtcdServiceShape => ({
  flags: [...args],
  ...(Object.keys(env).length === 0 ? {} : { env }),
  ...(Object.keys(files).length === 0 ? {} : { files }),
})
