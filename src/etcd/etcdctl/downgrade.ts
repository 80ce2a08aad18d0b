import { ENUMS } from '../api/schema.ts'
import type { Command } from './args.ts'
import { exitOk, exitWithBadArgs, unaryRpc } from './command-step.ts'

function downgradeCommand(name: (typeof ENUMS.DowngradeAction.names)[number]): Command {
  const action = ENUMS.DowngradeAction.names.indexOf(name)
  const takesVersion = name !== 'CANCEL'
  return {
    flags: {},
    run({ args: [version, ...more] }) {
      if (takesVersion && version === undefined)
        return exitWithBadArgs('TARGET_VERSION not provided')
      if (takesVersion && more.length > 0) return exitWithBadArgs('too many arguments')
      return unaryRpc(
        'etcdserverpb.Maintenance/Downgrade',
        { action, version },
        {
          andThen: (response) =>
            exitOk(
              `Downgrade ${name.toLowerCase()} success, cluster version ${response.version}\n`,
            ),
        },
      )
    },
  }
}

/** Source: etcd v3.6.14, etcdctl/ctlv3/command/downgrade_command.go. */
export const DOWNGRADE_COMMANDS = {
  'downgrade validate': downgradeCommand('VALIDATE'),
  'downgrade enable': downgradeCommand('ENABLE'),
  'downgrade cancel': downgradeCommand('CANCEL'),
}
