import type { Finding, Suspect } from '../../finding.ts'
import { withToken } from '../../fixes/fix.ts'
import { endings, on } from '../../symptom.ts'

/** 0.4: whoever comes with a name that is taken overwrites its owner on the token's list. */
export const duplicateName04: Suspect = (facts, symptoms) =>
  endings(symptoms).flatMap(({ machine, start }): readonly Finding[] => {
    const { name, discovery } = start.config
    const { starts, edition } = facts
    const other = starts.find((one) => one.config.name === name && one.machine !== machine)
    if (edition !== '0.4' || discovery === '' || other === undefined) return []
    const isClone = /^[0-9a-f]{32}$/.test(name)
    const as = isClone ? `has the machine id of ${other.machine}, as a clone has, and is` : 'is'
    const changes = isClone
      ? [
          {
            kind: 'user-data' as const,
            machine,
            find: 'etcd:\n',
            put: `etcd:\n  name: ${machine}\n`,
          },
        ]
      : [{ kind: 'user-data' as const, machine: '*', find: `name: ${name}\n`, put: '\n' }]
    return [
      {
        name: 'duplicate-name',
        machine,
        at: start.at,
        seq: start.seq,
        sentence: `${machine} ${as} called "${name}", as ${other.machine} is: it wrote its address over that of ${other.machine}, and then found nobody else on the list.`,
        remedy: isClone
          ? `Give ${machine} an id of its own ("rm /etc/machine-id", then reboot), and begin again with a new token.`
          : 'Leave "name" out of the cloud-config, so that each machine is called by its own id, and begin again with a new token.',
        explains: on(symptoms, machine),
        isProven: true,
        fixes: [
          {
            kind: 'rebuild',
            changes: [...withToken(facts, [other.machine, machine]), ...changes],
          },
        ],
      },
    ]
  })
