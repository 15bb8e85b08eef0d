"""Moves and rehearses clusters of any supported release of HashiCorp's Nomad. OTHER_NOMAD_BIN names its program."""

import glob
import os
import pathlib
import re
import signal
import subprocess

from commands_test import OTHER, main, support
from moving import shop
import moving_test
import rehearsals_test
import verdict_trials

wait_until = support.wait_until
READS = """template {
  data        = "{{range nomadService \\"cache\\"}}{{.Port}}{{end}} {{with nomadVar \\"nomad/jobs/web\\"}}{{.word}}{{end}}"
  destination = "local/settings"
  change_mode = "noop"
}
"""
JOBS = {"cache": {"group": verdict_trials.OFFERS_CACHE},
        "web": {"count": 3, "group": "constraint { distinct_hosts = true }\n", "task": READS},
        "agent": {"kind": "system"}}


def release():
    return tuple(map(int, re.findall(r"\d+", subprocess.check_output([OTHER, "version"], text=True))[:3]))


class Moves(moving_test.Moving):
    heartbeats = 'heartbeat_grace = "24h"\nfailover_heartbeat_ttl = "24h"\n'

    def client_config(self, name, servers):
        return re.sub(r".*host_volumes_dir.*\n", "", super().client_config(name, servers))

    def fill(self, server, nodes):
        old = shop.Cluster(OTHER, server, self.journal)
        wait_until(lambda: old.type("var", "put", "-force", "nomad/jobs/web", "word=hello"), "the keyring is ready")
        wait_until(lambda: [node["Status"] for node in server.nodes().values()] == ["ready"] * nodes, "all nodes are ready",
                   3 * support.PATIENCE)
        return old

    def deploy(self, cluster, version):
        """Returns the IDs of the allocations, once all run this version."""
        for name, parts in JOBS.items():
            text = support.job(name, f"exec sleep 360{version}", more='update {\nmin_healthy_time = "1s"\n}', **parts)
            cluster.type("job", "run", "-detach", "-", stdin=text.replace("size = 10", "size = 10\nsticky = true"))
        wait_until(lambda: [one["JobVersion"] for one in self.running(cluster)] == [version] * 7 and all(
            one["Status"] == "successful" for one in cluster.server.read("/v1/deployments")), "all run", 4 * support.PATIENCE)
        return {one["ID"] for one in self.running(cluster)}

    @staticmethod
    def running(cluster):
        return [one for one in cluster.server.read("/v1/allocations")
                if one["ClientStatus"] == "running" and one["TaskStates"]["main"]["State"] == "running"]

    def files(self, cluster, job, path):
        return [pathlib.Path(self.machines[one["NodeName"]].data, "alloc", one["ID"], path)
                for one in self.running(cluster) if one["JobID"] == job]

    def test_each_job_restarts_and_updates_after_the_move(self):
        old = self.start_combined(3)
        allocs = self.deploy(old, 0)
        self.files(old, "cache", "alloc/data/rows")[0].write_text("42")
        self.type(moving_test.steps_of("Three machines that are each server and client")[0])
        new = old.at(self.machines["node-3"], support.NOMAD)
        wait_until(lambda: {one["ID"] for one in self.running(new)} == allocs, "the same allocations run")
        for alloc in allocs:
            wait_until(lambda alloc=alloc: new.type("alloc", "restart", alloc) is not None, "it is restarted")
        wait_until(lambda: {one["ID"] for one in self.running(new) if one["TaskStates"]["main"]["Restarts"]} == allocs,
                   "all have restarted")
        self.assertFalse(self.deploy(new, 1) & allocs)
        self.assertEqual(self.files(new, "cache", "alloc/data/rows")[0].read_text(), "42")
        wanted = f"{new.server.read('/v1/service/cache')[0]['Port']} hello"
        wait_until(lambda: [file.read_text() for file in self.files(new, "web", "main/local/settings")] == [wanted] * 3,
                   "the templates follow")

    def test_a_snapshot_of_an_earlier_pause_is_refused(self):
        if release() >= (2,):
            self.heartbeats += 'raft_logstore {\nbackend = "wal"\n}\n'
        agent = self.start_combined(1).server
        self.assertEqual(bool(glob.glob(f"{agent.data}/server/raft/wal/*.wal")), release() >= (2,))
        first, second = (os.path.join(self.folder, name) for name in ("first.snap", "second.snap"))
        for command in f"prepare {agent.address} {first}", f"resume {agent.address}", f"prepare {agent.address} {second}":
            self.run_nomad(agent, f"nomad operator migrate {command}")
        self.run_nomad(agent, "nomad var put late a=b")
        agent.signal(signal.SIGINT)
        agent.ended()
        adopt = ("operator", "migrate", "adopt", "-config", agent.config, "-first-server", "-snapshot")
        for file, wanted, words in (first, 1, "from an earlier pause"), (second, 0, "changed after the snapshot"):
            code, _, errors = agent.nomad(*adopt, file)
            self.assertEqual((code, words in errors), (wanted, True), errors)


class Rehearsals(verdict_trials.VerdictTrials):
    program = OTHER
    common = rehearsals_test.QUIET
    client_options = rehearsals_test.CLIENT_OPTIONS

    def submitted(self, text):
        path = self.write("update.nomad", text)

        def update():
            self.assertEqual(self.server.nomad("job", "run", "-detach", path)[0], 0)
            wait_until(lambda: {one["JobVersion"] for one in self.server.read("/v1/allocations")
                                if one["ClientStatus"] == "running"} == {1} and "running" not in self.statuses("web"),
                       "the update ends", verdict_trials.PATIENCE)
        return ["-run", path, "-expect", "deployed"], update

    def renamed_group(self):
        self.deploy("web", 3)
        return self.submitted(self.text_of("web", 3, script=self.slowly(1)).replace('group "work"', 'group "other"'))

    def slowly(self, seconds):
        return f"sleep {seconds}; : > {self.pids}/web.$$; exec sleep 3600"

    def slow_service_without_a_check(self):
        self.deploy("web", 2, group=verdict_trials.OFFERS_CACHE, script=self.slowly(5))
        wait_until(lambda: len(os.listdir(self.pids)) == 2, "both answer")
        return self.submitted(self.text_of("web", 2, group=verdict_trials.OFFERS_CACHE, script=self.slowly(6)))

    def forbidden_copy(self):
        rule = "prevent_reschedule_on_lost = true" if release() < (1, 10) else "disconnect { replace = false }"
        self.deploy("db", 1, group=rule + "\nreschedule {\nattempts = 0\nunlimited = false\n}")
        return self.killed(self.server.running("db")[0]["NodeName"])

    def test_what_is_held_is_true(self):
        for story in "renamed_group", "slow_service_without_a_check", "forbidden_copy":
            self.trial(story)


if __name__ == "__main__":
    main()
