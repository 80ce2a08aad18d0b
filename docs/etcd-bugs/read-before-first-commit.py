#!/usr/bin/env python3
"""The only remaining voter serves a stale linearizable read just after its election.

Needs Linux with user namespaces, Python 3.8, and etcd and ip on the PATH.
Prints "stale" if the bug occurs. It should print "fresh".

Peer traffic passes through a TCP relay that can hold it back. No byte is changed or reordered.
"""

import base64
import contextlib
import http.client
import json
import os
import socket
import subprocess
import sys
import tempfile
import threading
from time import sleep

CLIENT_PORT, RELAY_PORT, PEER_PORT = 2379, 2380, 2381

# For each member whose traffic is held back, a list of (destination socket, bytes).
held = {}
held_lock = threading.Lock()


def host(member):
    return f"127.0.0.{member}"


def url(member, port):
    return f"http://{host(member)}:{port}"


def in_background(function, *args):
    thread = threading.Thread(target=function, args=args, daemon=True)
    thread.start()
    return thread


def forward(source, destination, sender):
    try:
        destination.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        while data := source.recv(1 << 20):
            with held_lock:
                if sender in held:
                    held[sender].append((destination, data))
                    continue
            destination.sendall(data)
        destination.shutdown(socket.SHUT_WR)
    except OSError:
        pass  # A member has closed the connection.


def relay(member, peer):
    server = socket.create_server((host(member), RELAY_PORT))
    while True:
        incoming, _ = server.accept()
        try:
            outgoing = socket.create_connection((host(member), PEER_PORT))
        except OSError:
            incoming.close()
            continue
        in_background(forward, incoming, outgoing, peer)
        in_background(forward, outgoing, incoming, member)


def deliver(sender, count=None):
    """Delivers the first `count` chunks that were held back, or all of them."""
    with held_lock:
        for destination, data in held[sender][:count]:
            with contextlib.suppress(OSError):  # The receiver may have closed the connection.
                destination.sendall(data)
        del held[sender][:count]


def call(member, path, **body):
    """Calls the JSON gateway. Only a successful response has a "header"."""
    connection = http.client.HTTPConnection(host(member), CLIENT_PORT, timeout=20)
    try:
        connection.request("POST", f"/v3/{path}", json.dumps(body))
        return json.load(connection.getresponse())
    except (OSError, http.client.HTTPException) as error:
        return {"error": repr(error)}
    finally:
        connection.close()


def encode(text):
    return base64.b64encode(text.encode()).decode()


def put(member, value):
    return call(member, "kv/put", key=encode("k"), value=encode(value))


def get(member):
    response = call(member, "kv/range", key=encode("k"))
    return base64.b64decode(response["kvs"][0]["value"]).decode() if "kvs" in response else "error"


def start(member, election_timeout_ms, directory):
    flags = [
        f"--name=m{member}",
        "--pre-vote",
        f"--election-timeout={election_timeout_ms}",
        f"--initial-cluster=m1={url(1, RELAY_PORT)},m2={url(2, RELAY_PORT)}",
        f"--listen-peer-urls={url(member, PEER_PORT)}",
        f"--initial-advertise-peer-urls={url(member, RELAY_PORT)}",
        f"--listen-client-urls={url(member, CLIENT_PORT)}",
        f"--advertise-client-urls={url(member, CLIENT_PORT)}",
    ]
    return subprocess.Popen(["etcd", *flags], cwd=directory, stderr=subprocess.DEVNULL)


def reproduce():
    sleep(8)
    m1 = put(1, "old")["header"]["member_id"]
    call(2, "maintenance/transfer-leadership", targetID=m1)
    sleep(2)

    # m1 proposes its removal and then a write. m2's acknowledgements are held back.
    held[2] = []
    in_background(lambda: call(1, "cluster/member/remove", ID=m1))
    sleep(0.6)
    until_removal_acknowledged = len(held[2])
    response = {}
    write = in_background(lambda: response.update(put(1, "new")))
    sleep(0.6)

    # m1 commits the removal, and then the write. m2 learns only of the first commit.
    held[1] = []
    deliver(2, until_removal_acknowledged)
    sleep(0.3)
    until_removal_committed = len(held[1])
    deliver(2)
    write.join()
    if "header" not in response:
        return "inconclusive: the write was not acknowledged"
    deliver(1, until_removal_committed)

    # Every read starts after the write was acknowledged, so none may return "old".
    values = []

    def read(delay):
        sleep(delay)
        for _ in range(20):
            values.append(get(2))
            if "new" in values:
                return

    for reader in [in_background(read, index * 0.05) for index in range(4)]:
        reader.join()
    verdict = "stale" if "old" in values else "fresh" if "new" in values else "inconclusive"
    return f"{verdict}: {' '.join(values)}"


def main():
    if "IN_OWN_NAMESPACE" not in os.environ:
        os.environ["IN_OWN_NAMESPACE"] = "1"
        os.environ["PATH"] += ":/usr/sbin"
        os.execvp("unshare", ["unshare", "-rn", sys.executable, __file__])
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    in_background(relay, 1, 2)
    in_background(relay, 2, 1)
    with tempfile.TemporaryDirectory() as directory:
        members = [start(1, 5000, directory), start(2, 1000, directory)]
        try:
            print(reproduce())
        finally:
            for process in members:
                process.kill()
                process.wait()


main()
