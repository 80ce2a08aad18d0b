// An election loop of the form that etcd3 documents. It can end with two leaders.

import { hostname } from 'node:os'
import { Etcd3 } from 'etcd3'

const etcd = new Etcd3({ hosts: process.env.ETCD_HOSTS?.split(',') ?? 'localhost:2379' })
const election = etcd.election('job')

export let isLeader = false

function runCampaign(): void {
  const campaign = election.campaign(hostname())
  campaign.on('elected', () => {
    console.log('elected')
    isLeader = true
  })
  campaign.on('error', (error) => {
    console.log(`campaign failed: ${error.message}`)
    isLeader = false
    setTimeout(runCampaign, 5000)
  })
}

runCampaign()
