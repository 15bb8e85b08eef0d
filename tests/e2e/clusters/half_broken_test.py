"""Tests real agents that lose a connection or run out of file descriptors."""

import os
import resource
import subprocess
import time
import unittest

import support
from support import wait_until

SERVER = 'server {\n  enabled = true\n  bootstrap_expect = 1\n  min_heartbeat_ttl = "1s"\n}\n'


class HalfBrokenTest(support.TestCase):
    def setUp(self):
        super().setUp()
        self.server = self.agent("server", SERVER).start().answers()
        self.client = self.agent("client", f'client {{\n  enabled = true\n  servers = ["127.0.0.1:{self.server.rpc}"]\n}}\n')
        self.client.start().answers()
        self.server.node_is("client", "ready")

    def command(self, *words):
        """Starts a command that asks the server, and returns it with its first line."""
        process = subprocess.Popen([support.NOMAD, *words], env={**os.environ, "NOMAD_ADDR": self.server.address},
                                   stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True)
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        return process, process.stdout.readline()

    def test_a_log_that_is_cut_fails_its_command(self):
        self.run_job(self.server, "steady")
        alloc, = self.server.running("steady")
        logs, line = self.command("alloc", "logs", "-f", "-stdout", alloc["ID"])
        self.assertIn("pid", line)
        self.client.crash()
        self.assertEqual(logs.wait(support.PATIENCE), 1)

    def test_an_exec_session_ends_with_its_server(self):
        self.run_job(self.server, "steady")
        alloc, = self.server.running("steady")
        session, line = self.command("alloc", "exec", "-t=false", alloc["ID"], "/bin/sh", "-c", "echo $$; exec sleep 600")
        process = support.Process(int(line))
        self.assertTrue(process.lives())
        self.server.crash()
        wait_until(lambda: not process.lives(), "the command ends")
        self.assertEqual(session.wait(support.PATIENCE), 1)

    def test_work_that_ends_while_descriptors_are_out_is_done_once(self):
        signal = self.write("wait", "")
        self.run_job(self.server, "pay", kind="batch", script=f"while [ -e {signal} ]; do sleep 0.1; done; echo paid")
        alloc, = self.server.running("pay")
        pid = self.client.process.pid
        limits = resource.prlimit(pid, resource.RLIMIT_NOFILE)
        resource.prlimit(pid, resource.RLIMIT_NOFILE, (3, limits[1]))
        os.remove(signal)
        time.sleep(7)  # longer than one series of attempts to read the task's record
        resource.prlimit(pid, resource.RLIMIT_NOFILE, limits)
        self.server.in_state("pay", "complete")
        self.assertEqual(self.server.logs(alloc), "paid\n")
        self.assertEqual(self.task_state(self.server, alloc)["Restarts"], 0)


if __name__ == "__main__":
    unittest.main()
