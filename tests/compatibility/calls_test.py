"""Checks that the commands, flags, exit codes, routes, fields and scenario keys of earlier releases still exist.
`keep.py` records them in RELEASE-calls.json."""

from __future__ import annotations

import json
import os
import re
import unittest
from typing import Any

import features
import keep
import kept_managed
import namespaces
import releases
import support
from kept import CLIENT, HERE, SERVER


def lacking(wanted: Any, found: Any, place: str) -> list[str]:
    """Returns the fields of `wanted` that are missing from `found`."""
    if not isinstance(wanted, dict) or found is None:
        return []  # an unset value may be null in this release
    if not isinstance(found, dict):
        return [f"{place} holds no fields"]
    out = [f"{place}.{key}" for key in wanted.keys() - found.keys()]
    for key in wanted.keys() & found.keys():
        out += lacking(wanted[key], found[key], f"{place}.{key}")
    return out


class CallsTest(kept_managed.TestCase):
    def setUp(self) -> None:
        super().setUp()
        self.calls = {}
        for release in releases.ALL:
            with open(os.path.join(HERE, f"{release.commit}-calls.json"), encoding="utf-8") as file:
                self.calls[release.commit] = json.load(file)

    def test_commands_and_flags(self) -> None:
        now = keep.commands()
        for release, calls in self.calls.items():
            for command, flags in calls["commands"].items():
                self.assertIn(command, now.keys(), release)
                self.assertEqual(set(flags) - set(now[command]), set(), f"{command} of {release}")

    def test_scenario_keys(self) -> None:
        now = set(keep.scenario_keys())
        for release, calls in self.calls.items():
            self.assertEqual(set(calls["scenarios"]) - now, set(), release)

    def test_every_route_is_still_there(self) -> None:
        now = set(keep.all_routes())
        for release in releases.AFTER_FIRST:
            self.assertEqual(set(self.calls[release.commit]["all_routes"]) - now, set(), release.commit)

    def assert_fields_and_outputs(self, routes: Any, answers: Any, recorded: Any, outputs: Any, commit: str) -> None:
        self.assertEqual([one for path, fields in routes.items()
                          for one in lacking(fields, keep.skeleton(answers[path]), path)], [], commit)
        # A table may get more columns at its end.
        self.assertEqual([f"{command}: {label}" for command, labels in recorded.items() for label in labels
                          if not any(f"{now} | ".startswith(f"{label} | ") for now in outputs[command])], [], commit)

    def test_fields_and_outputs_of_a_managed_cluster(self) -> None:
        answers, outputs = features.managed_answers_and_outputs(self.opened(releases.ALL[-1].commit))
        for commit, _ in releases.since(releases.V0_5):
            calls = self.calls[commit]
            self.assert_fields_and_outputs(calls["managed_routes"], answers, calls["managed_outputs"], outputs, commit)

    def test_fields_and_outputs_of_later_features(self) -> None:
        answers, outputs = features.answers_and_outputs(self)
        for release in releases.AFTER_FIRST:
            calls = self.calls[release.commit]
            self.assert_fields_and_outputs(calls["feature_routes"], answers, calls["outputs"], outputs, release.commit)

    def test_routes_fields_and_exit_codes(self) -> None:
        agent = self.agent("one", SERVER + CLIENT).start().answers()
        agent.node_is("one", "ready")
        self.run_job(agent, "steady")
        agent.running("steady")
        answers = {re.sub(r"[0-9a-f]{8}-[0-9a-f-]{27}", "ID", path): keep.skeleton(agent.read(path))
                   for path in keep.routes(agent)}
        for release, calls in self.calls.items():
            self.assertEqual(answers.keys(), calls["routes"].keys())
            problems = [one for path, fields in calls["routes"].items() for one in lacking(fields, answers[path], path)]
            self.assertEqual(problems, [], release)

        same = self.write("same.nomad", support.job("steady"))
        larger = self.write("larger.nomad", support.job("steady", count=2))
        nowhere = self.write("nowhere.nomad", support.job(
            "nowhere", more='constraint {\n    attribute = "${attr.kernel.name}"\n    value = "plan9"\n  }'))
        for code, *words in ((0, "job", "plan", same), (1, "job", "plan", larger), (255, "job", "plan", "/missing"),
                             (2, "job", "run", nowhere), (1, "job", "run", "/missing"), (1, "job", "status", "missing"),
                             (0, "job", "stop", "-detach", "steady"), (1, "node", "status", "ffffffff"),
                             (0, "server", "members"), (127, "no-such-command")):
            self.assertEqual(agent.nomad(*words)[0], code, " ".join(words))


if __name__ == "__main__":
    namespaces.isolate_or_skip()
    unittest.main()
