"""Data directories, snapshots and recordings of earlier releases can be read without loss (README.md)."""

from __future__ import annotations

import base64
import json
import os
import re
import subprocess
import unittest
from typing import Any

import kept
import namespaces
import releases
import support
from kept import ACL, CLIENT, SERVER
from support import wait_until


class KeptTest(kept.TestCase):
    def assert_common_data(self, agent: Any) -> None:
        """Checks the data common to all releases: job versions, the node, finished tasks and one running task."""
        wait_until(agent.leader, "the server leads")
        self.assert_jobs(agent)
        versions = agent.read("/v1/job/kept-1/versions")["Versions"]
        self.assertEqual([version["Meta"]["round"] for version in versions], ["3", "2", "1"])
        self.assertIn(agent.node_is("one", "ready")["ID"], self.read_kept("node.txt"))
        self.assertEqual([agent.logs(alloc) for alloc in agent.in_state("ended", "complete", 2)], ["done\n"] * 2)

    def assert_answers(self, agent: Any) -> None:
        """Compares API responses with the recorded ones: ACLs, variables, keys, namespace, node pool and job source."""
        lines = [line.split("\t") for line in self.read_kept("answers.tsv").splitlines()]
        self.assertEqual(len(lines), {releases.V0_2: 9, releases.V0_3: 9, releases.V0_4: 11, releases.V0_5: 16}[self.release])
        self.assertEqual([one for path, was in lines for one in kept.differences(json.loads(was), agent.read(path), path)], [])

    def assert_three_servers(self, release: str) -> None:
        self.unpack(f"{release}-cluster")
        servers = [self.kept_agent(f"server{i}", self.read_kept(f"server{i}.hcl"), f"server{i}", 5000 + 10 * i).start()
                   for i in range(3)]
        for server in servers:
            server.answers()
        wait_until(lambda: len({server.leader() for server in servers}) == 1 and servers[0].leader(), "one leads")
        for server in servers:
            wait_until(lambda server=server: set(server.member_states().values()) == {"alive"}
                       and len(server.member_states()) == 3, "they hear each other")
            self.assert_jobs(server)

    def replay(self, release: str) -> str:
        self.unpack(release)
        done = subprocess.run([support.SIMULATOR, "replay", os.path.join(self.kept, "day.rec")], check=False, text=True,
                              cwd=self.folder, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(done.returncode, 0, done.stdout)
        self.assertRegex(done.stdout, r"STATEHASH and MONO hold over \d+ observations")
        return done.stdout


class LaterReleaseCases:
    """Test cases that run for each release after the first. The archives of those releases contain the same objects."""

    release: releases.Release

    def opened(self) -> Any:
        self.unpack(self.release.commit)
        agent = self.kept_agent("one", SERVER + CLIENT + ACL).start().answers()
        agent.token = self.read_kept("token.txt").strip()
        wait_until(agent.leader, "the server leads")
        return agent

    def test_its_data_folder(self) -> None:
        agent = self.opened()
        self.assert_common_data(agent)
        self.assert_answers(agent)
        alloc, = agent.running("runs")
        wait_until(lambda: self.events(agent, alloc, "t").count("Started") == 2, "the task that was killed runs again")
        self.assertEqual(len(agent.allocs("stopped", "complete")), 1)

    def test_its_history_goes_on_or_starts_only_on_request(self) -> None:
        agent = self.opened()
        self.run_job(agent, "before")
        agent.running("before")
        self.assertEqual(agent.nomad("job", "stop", "-detach", "before")[0], 0)
        if self.release.before(releases.V0_5):
            self.assertEqual(agent.read("/v1/history"),  # so it can still be downgraded
                             {"Enabled": False, "EnabledForAllTypes": False, "Entries": [], "Hidden": []})
            self.assertEqual(agent.nomad("operator", "history", "-start")[0], 0)
        self.run_job(agent, "after")
        self.assertEqual(agent.read("/v1/history?job=after")["Entries"][-1]["Kind"], "submitted")

    def test_its_variables_are_recorded_only_on_request(self) -> None:
        agent = self.opened()
        self.assertEqual(agent.nomad("var", "put", "before", "a=b")[0], 0)
        self.assertFalse(agent.read("/v1/history")["EnabledForAllTypes"])  # so it can still be downgraded
        self.assertEqual(agent.nomad("operator", "history", "-start")[0], 0)
        self.assertEqual(agent.nomad("var", "put", "after", "a=b")[0], 0)
        self.assertEqual([one["Path"] for one in agent.read("/v1/history?type=variable")["Entries"]], ["after"])

    def test_its_tokens_allow_what_they_allowed(self) -> None:
        agent = self.opened()
        accessor, = (token["AccessorID"] for token in agent.read("/v1/acl/tokens") if token["Name"] == "one")
        reader = agent.read(f"/v1/acl/token/{accessor}")["SecretID"]
        for agent.token, allowed in ((reader, 200), ("", 403)):
            self.assertEqual(agent.get("/v1/jobs?namespace=shop").status, allowed)
            self.assertEqual(agent.get("/v1/job/web").status, 403)
        code, _, errors = agent.nomad("acl", "bootstrap")
        self.assertEqual(code, 1)
        self.assertIn("bootstrap already done", errors)

    def test_its_host_volume_is_used_and_deleted(self) -> None:
        agent = self.opened()
        listed, = agent.read("/v1/volumes?type=host")
        volume = agent.read(f"/v1/volume/host/{listed['ID']}")
        self.assertEqual((volume["Name"], volume["PluginID"], volume["State"]), ("data", "mkdir", "ready"))
        self.assertIn(volume["NodeID"], self.read_kept("node.txt"))
        self.run_job(agent, "user", script="true", kind="batch", group='volume "v" {\n type = "host"\n source = "data"\n}')
        agent.in_state("user", "complete")
        self.assertTrue(os.path.isdir(volume["HostPath"]))
        for job in ["user"] if self.release.before(releases.V0_4) else ["user", "careful"]:
            self.command(agent, "job", "stop", "-purge", "-detach", job)
        wait_until(lambda: agent.nomad("volume", "delete", "-type", "host", volume["ID"])[0] == 0, "the volume is deleted")
        self.assertFalse(os.path.exists(volume["HostPath"]))

    def test_its_periodic_and_parameterized_jobs_are_launched_again(self) -> None:
        agent = self.opened()
        self.assertEqual(agent.read("/v1/job/yearly")["Periodic"]["Specs"], ["0 0 29 2 *"])
        dispatched, = agent.read("/v1/jobs?prefix=asked/")
        self.assertEqual(b"payload\n", base64.b64decode(agent.read(f"/v1/job/{dispatched['ID']}")["Payload"]))
        for parent, route in (("yearly", "periodic/force"), ("asked", "dispatch")):
            answer = agent.request("PUT", f"/v1/job/{parent}/{route}", {})
            self.assertEqual(answer.status, 200, answer.text())
            agent.in_state(agent.read(f"/v1/evaluation/{answer.json()['EvalID']}")["JobID"], "complete")

    def test_its_canary_still_waits_and_is_promoted(self) -> None:
        agent = self.opened()
        allocs = {alloc["JobVersion"]: alloc for alloc in agent.running("web", 2)}
        deployment = agent.read("/v1/job/web/deployment")
        group = deployment["TaskGroups"]["g"]
        self.assertEqual((deployment["Status"], group["Promoted"], group["PlacedCanaries"]),
                         ("running", False, [allocs[1]["ID"]]))
        for alloc in allocs.values():
            wait_until(lambda: self.events(agent, alloc, "t").count("Started") == 2, "the task that was killed runs again")
            self.assertEqual(self.command(agent, "alloc", "fs", alloc["ID"], "t/local/word"), "second")
        self.command(agent, "deployment", "promote", "-detach", deployment["ID"])
        wait_until(lambda: agent.read(f"/v1/deployment/{deployment['ID']}")["Status"] == "successful", "the deployment ends")
        self.assertEqual(agent.running("web")[0]["ID"], allocs[1]["ID"])
        wait_until(lambda: [service["AllocID"] for service in agent.read("/v1/service/web")] == [allocs[1]["ID"]],
                   "only the canary's service is registered")

    def test_three_servers_with_sealed_gossip(self) -> None:
        self.assert_three_servers(self.release.commit)

    def test_an_archive_is_restored(self) -> None:
        self.unpack(self.release.commit)
        agent = self.agent("two", SERVER + ACL).start().answers()
        wait_until(agent.leader, "the server leads")
        agent.token = json.loads(self.command(agent, "acl", "bootstrap", "-json"))["SecretID"]
        self.command(agent, "operator", "snapshot", "restore", os.path.join(self.kept, "state.snap"))
        agent.token = self.read_kept("token.txt").strip()
        self.assert_jobs(agent)
        self.assert_answers(agent)
        self.assertEqual([volume["Name"] for volume in agent.read("/v1/volumes?type=host")], ["data"])
        self.assertFalse(agent.read("/v1/job/web/deployment")["TaskGroups"]["g"]["Promoted"])

    def test_a_recording_is_replayed_or_named_as_of_this_release(self) -> None:
        # The replay must either match the recording or report that another release recorded it. A binary that behaves
        # differently must therefore have a different version.
        self.assertRegex(self.replay(self.release.commit),
                         rf"SAME as recorded|recorded by release {re.escape(self.release.version)};")


releases.add_cases(globals(), LaterReleaseCases, KeptTest)


class CarefulServiceCases:
    """From 0.4.0 on, an archive has a service with a sticky volume and a failing check."""

    opened = LaterReleaseCases.opened

    def test_it_keeps_its_claim_and_does_not_serve(self) -> None:
        agent = self.opened()
        alloc, = agent.running("careful")
        wait_until(lambda: self.events(agent, alloc, "t").count("Started") == 2, "the task that was killed runs again")
        self.assertEqual([claim["AllocName"] for claim in agent.read("/v1/volumes/claims")], [alloc["Name"]])
        self.assertEqual(len(agent.read(f"/v1/allocation/{alloc['ID']}")["UnhealthyChecks"]), 1)


releases.add_cases(globals(), CarefulServiceCases, KeptTest, releases.V0_4)


class WaitingJobCases:
    """From 0.5.0 on, an archive has results of runs, and jobs that wait for a dependency, a slot and their turn."""

    opened = LaterReleaseCases.opened

    def test_a_job_waits_until_its_dependency_completes(self) -> None:
        agent = self.opened()
        agent.running("runs")
        self.assertEqual((agent.read("/v1/job/after/gate")["Stage"], agent.allocs("after")), ("dependency", []))
        self.run_job(agent, "not-yet", script="true", kind="batch")
        agent.running("after")

    def test_a_child_waits_until_its_slot_is_free(self) -> None:
        agent = self.opened()
        children = {job["Status"]: job["ID"] for job in json.loads(self.read_kept("jobs.json")) if job["ParentID"] == "limited"}
        alloc, = agent.running(children["running"])
        wait_until(lambda: self.events(agent, alloc, "t").count("Started") == 2, "the task that was killed runs again")
        self.assertEqual(agent.allocs(children["pending"]), [])
        self.command(agent, "job", "stop", "-detach", children["running"])
        agent.running(children["pending"])

    def test_a_queue_keeps_its_order(self) -> None:
        agent = self.opened()
        queued = ["queued-1", "queued-2"]
        self.assertEqual(re.findall(r"queued-\d", self.command(agent, "queue", "jobs", "-p", "-node-pool=night")), queued)
        self.agent("night", CLIENT + f'client {{\n node_pool = "night"\n servers = ["127.0.0.1:{agent.rpc}"]\n}}\n').start()
        first, second = (agent.in_state(job, "complete")[0] for job in queued)
        self.assertLess(first["CreateIndex"], second["CreateIndex"])

    def test_a_new_result_joins_the_stored_one(self) -> None:
        agent = self.opened()
        stored, = agent.read("/v1/job/asked/runs")["Runs"]
        self.command(agent, "job", "dispatch", "-wait", "asked")
        runs = wait_until(lambda: len(found := agent.read("/v1/job/asked/runs")["Runs"]) == 2 and found, "there are two runs")
        self.assertIn(stored, runs)


releases.add_cases(globals(), WaitingJobCases, KeptTest, releases.V0_5)


class FirstReleaseTest(KeptTest):
    def test_its_data_folder(self) -> None:
        self.unpack("291b285")
        agent = self.kept_agent("one", SERVER + CLIENT).start().answers()
        self.assert_common_data(agent)
        alloc, = agent.running("runs")
        wait_until(lambda: self.events(agent, alloc, "t") ==
                   ["Received", "Task Setup", "Started", "Failed Restoring Task", "Started"],
                   "its machine is gone, so it was started anew")

    def test_three_servers_with_sealed_gossip(self) -> None:
        self.assert_three_servers("291b285")

    def test_an_archive_is_restored(self) -> None:
        self.unpack("291b285")
        agent = self.agent("two", SERVER).start().answers()
        wait_until(agent.leader, "the server leads")
        self.command(agent, "operator", "snapshot", "restore", os.path.join(self.kept, "state.snap"))
        self.assert_jobs(agent)

    def test_a_recording_is_checked_though_it_would_be_decided_otherwise(self) -> None:
        self.assertIn("recorded by the first release;", self.replay("291b285"))

    def test_a_task_that_the_first_release_started_goes_on(self) -> None:
        agent = self.agent("three", SERVER + CLIENT).start().answers()
        self.run_job(agent, "steady")
        alloc, = agent.running("steady")
        process = agent.task_process(alloc)
        agent.crash()
        record = os.path.join(agent.data, "client", "tasks", alloc["ID"], "main", "record")
        with open(record, encoding="utf-8") as file:
            lines = file.read().splitlines(keepends=True)
        with open(record, "w", encoding="utf-8") as file:
            file.writelines(line for line in lines
                            if line.split()[0] in ("nomad", "boot", "supervisor", "task", "cgroup", "whole"))
        agent.start().answers()
        agent.running("steady")
        self.assertTrue(process.lives())
        self.assertEqual(self.task_state(agent, alloc)["Restarts"], 0)


if __name__ == "__main__":
    namespaces.isolate_or_skip()
    unittest.main()
