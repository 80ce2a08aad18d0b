import { Etcd3 } from 'etcd3'

const client = new Etcd3({ hosts: process.env.ETCD_ENDPOINT ?? '127.0.0.1:2379' })
await client.put('colour').value('green')
console.log(await client.get('colour').string())
client.close()
