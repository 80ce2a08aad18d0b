import os

import etcd3

host, port = os.environ.get("ETCD_ENDPOINT", "127.0.0.1:2379").split(":")
client = etcd3.client(host=host, port=int(port))
client.put("colour", "green")
value, _metadata = client.get("colour")
print(value.decode())
