"""Regenerates the snapshots in tests/core/migration/data with the HashiCorp Nomad in OTHER_NOMAD_BIN. Requires root.

The agents run in private namespaces under /var/lib/shop, so that the snapshots reveal nothing about this machine."""

from __future__ import annotations

import json
import os
import subprocess
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.dirname(os.path.abspath(__file__))), "e2e"))
import support  # noqa: E402
from moving import shop  # noqa: E402
from namespaces import isolate_or_skip  # noqa: E402

FOLDER = "/var/lib/shop"
DATA = os.path.dirname(shop.JOBS)


def save(cluster: shop.Cluster, name: str) -> None:
    path = os.path.join(DATA, name)
    if os.path.exists(path):
        os.remove(path)
    cluster.type("operator", "snapshot", "save", path)
    os.chmod(path, 0o644)


def main() -> None:
    isolate_or_skip()
    program = os.environ["OTHER_NOMAD_BIN"]
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=8G", "shop", "/var/lib"], check=True)
    cluster = shop.Cluster(program, support.Agent(FOLDER, "server", shop.QUIET + shop.SERVER), f"{FOLDER}/journal")
    clients = {}
    for name in "oak", "elm":
        config = shop.QUIET + shop.CLIENT.format(rpc=cluster.server.rpc, volumes=f"{FOLDER}/{name}/volumes")
        clients[name] = support.Agent(FOLDER, name, config).start(program=program)
    reader = shop.fill_with_settings(cluster)
    for name, client in clients.items():
        client.answers()
        cluster.server.node_is(name, "ready")
    with open(f"{FOLDER}/volume.hcl", "w", encoding="utf-8") as file:
        file.write(shop.VOLUME)
    shop.fill_with_jobs(cluster, file.name)
    cluster.type("job", "tag", "apply", "-name=first", "collector")
    cluster.type("job", "scale", "-detach", "catalog", "api", "4")
    cluster.run("catalog")
    support.wait_until(lambda: cluster.server.read("/v1/job/catalog/deployment")["JobVersion"] == 2, "it is rolled out")
    alloc = cluster.running("web", 2)[0]
    with open(os.path.join(DATA, "tokens.json"), "w", encoding="utf-8") as file:
        tokens = {"Management": shop.MANAGEMENT, "Reader": reader,
                  "Workload": shop.identity_of(clients[alloc["NodeName"]], alloc)}
        print(json.dumps(tokens, indent=2), file=file)
    cluster.put("/v1/var/leader?lock-acquire", {"Lock": {"TTL": "1h", "LockDelay": "15s"}})
    save(cluster, "shop.snap")


if __name__ == "__main__":
    main()
