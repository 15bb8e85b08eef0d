"""Helpers for the host volume and CSI tests."""

import json
import unittest

import namespaces
import support
from support import wait_until

needs_root = unittest.skipUnless(namespaces.possible(), namespaces.NEEDED)


def writer(name, volume, count=1, node=None):
    """Returns a job that appends its name to the file `log` on a volume. `volume` is the body of the volume block."""
    group = 'volume "it" {\n%s\n}\n' % volume
    if node:
        group += 'constraint {\nattribute = "${node.unique.name}"\nvalue = "%s"\n}' % node
    text = support.job(name, f"echo {name} >>/data/log; exec sleep 3600", count=count, group=group,
                       task='kill_timeout = "100ms"\nvolume_mount {\nvolume = "it"\ndestination = "/data"\n}')
    return text.replace('"raw_exec"', '"exec"')


class TestCase(support.TestCase):
    def ok(self, agent, *words, stdin=None):
        code, output, errors = agent.nomad(*words, stdin=stdin)
        self.assertEqual(code, 0, f"{words}: {output}{errors}")
        return output

    def refused(self, agent, why, *words, stdin=None):
        code, output, errors = agent.nomad(*words, stdin=stdin)
        self.assertEqual(code, 1, f"{words}: {output}{errors}")
        self.assertIn(why, errors)

    def blocked(self, agent, job, why):
        wait_until(lambda: why in agent.get(f"/v1/job/{job}/evaluations").text(), f"{job} waits: {why}")

    def written(self, folder, *names):
        wait_until(lambda: tuple((folder / "log").read_text().split()) == names, f"{names} have written to {folder}")

    def first_event(self, agent, topic):
        with agent.stream("GET", f"/v1/event/stream?index=1&topic={topic}") as stream:
            return next(line["Events"][0] for line in map(json.loads, stream) if line)
