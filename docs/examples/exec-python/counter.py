"""Increments a key ten times with compare-and-swap. Usage: counter.py [fixed]

The bug: after an error the increment starts again, although its swap may have been applied. The
fix writes a receipt in the same transaction, and looks for it before each swap.
"""

import itertools
import os
import sys
import time
from urllib.parse import urlsplit

import etcd3
import grpc

INCREMENTS = 10
FIXED = sys.argv[1:] == ["fixed"]

urls = [urlsplit(url) for url in os.environ["ETCD_ENDPOINTS"].split(",")]
clients = [etcd3.client(url.hostname, url.port, timeout=2) for url in urls]


def retry(call):
    """Calls `call` with one member after the other, until it raises no error."""
    for client in itertools.cycle(clients):
        try:
            return call(client)
        except (etcd3.Etcd3Exception, grpc.RpcError):
            time.sleep(0.1)


def increment(client, receipt):
    """Returns False after a conflict."""
    value, metadata = client.get("counter")
    if FIXED and client.get(receipt)[0] is not None:
        return True
    txn = client.transactions
    swapped, _ = client.transaction(
        compare=[txn.mod("counter") == (metadata.mod_revision if metadata else 0)],
        success=[txn.put("counter", str(int(value or 0) + 1)), txn.put(receipt, "done")],
        failure=[],
    )
    return swapped


for n in range(INCREMENTS):
    while not retry(lambda client: increment(client, f"receipt/{n}")):
        pass

total = int(retry(lambda client: client.get("counter")[0]))
if total != INCREMENTS:
    sys.exit(f"the counter is {total} after {INCREMENTS} increments")
