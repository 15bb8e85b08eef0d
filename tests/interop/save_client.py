"""Saves the files of a stopped machine of HashiCorp's Nomad, as test data for core/adoption. Needs root and Docker.

    NOMAD_BIN=build/release/bin/nomad OTHER_NOMAD_BIN=PATH python3 tests/interop/save_client.py
"""

from __future__ import annotations

import gzip
import os
import pathlib
import shutil
import subprocess
from unittest import mock

import adopt_test
from commands_test import OTHER, main, support
from moving import machines, workloads

DATA = pathlib.Path(support.ROOT, "tests/core/adoption/data")
# The files name these paths, so tests/e2e/migration/adopt_test.py uses them too.
FOLDER = "/run/shop"


class SaveClient(adopt_test.Moving):
    def test_save(self) -> None:
        # Nomad stores the environment of its tasks, which inherit the agent's.
        self.enterContext(mock.patch.dict(os.environ, clear=True, PATH="/usr/sbin:/usr/bin:/sbin:/bin",
                                          CONSUL_HTTP_ADDR=os.environ["CONSUL_HTTP_ADDR"]))
        subprocess.run(["sh", "-c", machines.OWN_FOLDERS], check=True)
        self.folder = FOLDER
        pathlib.Path(FOLDER).mkdir()
        self.start_cluster(1)
        oak = self.first
        self.start_services()
        oak.type("job", "stop", "-purge", "-detach", "report", program=OTHER)
        self.submit("clock", workloads.job("clock", workloads.task(
            "clock", "raw_exec", workloads.FOR_EVER, str(self.journal))))
        self.await_status("clock", "running")
        oak.type("node", "meta", "apply", "-unset", "rack", "owner=shop", program=OTHER)
        oak.type("volume", "create", self.write("volume.hcl", adopt_test.VOLUME), program=OTHER)
        sent = self.dispatch("mail", "sent")
        oak.type("operator", "migrate", "prepare", oak.address, self.snapshot)
        # In the snapshot, this job still runs.
        self.finish("sent")
        self.await_status(sent, "complete")
        oak.stop()
        DATA.mkdir(parents=True, exist_ok=True)
        client = pathlib.Path(oak.data, "client")
        (DATA / "state.db.gz").write_bytes(gzip.compress((client / "state.db").read_bytes(), mtime=0))
        for file in (client / "client-id", client / "secret-id", pathlib.Path(self.snapshot)):
            (DATA / file.name).write_bytes(file.read_bytes())
        web = next(pathlib.Path(oak.data).glob("alloc/*/web")).parent.name
        shutil.copyfile(f"/var/lib/cni/results/nomad-{web}-eth0", DATA / "cni-cache.json")


if __name__ == "__main__":
    main()
