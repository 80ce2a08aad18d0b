// The loop of documented.ts, changed so that nothing a failed campaign does has any effect.

import { hostname } from 'node:os'
import { Etcd3 } from 'etcd3'

const etcd = new Etcd3({ hosts: process.env.ETCD_HOSTS?.split(',') ?? 'localhost:2379' })
const election = etcd.election('job')

export let isLeader = false

function runCampaign(): void {
  const campaign = election.campaign(hostname())
  let hasFailed = false
  campaign.on('elected', () => {
    if (hasFailed) return
    console.log('elected')
    isLeader = true
  })
  campaign.on('error', (error) => {
    if (hasFailed) return
    hasFailed = true
    console.log(`campaign failed: ${error.message}`)
    isLeader = false
    // Otherwise its lease may live on, and keep everyone else from being elected.
    campaign.resign().catch(() => undefined)
    setTimeout(runCampaign, 5000)
  })
}

runCampaign()
