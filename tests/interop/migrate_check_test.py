"""`operator migrate check` gives the same report for a running HashiCorp Nomad cluster and for its snapshot, and the
result of the import matches the report.

OTHER_NOMAD_BIN must be set to a HashiCorp Nomad 2.0 binary, or the test is skipped."""

from __future__ import annotations

import json
import os

from commands_test import OTHER, main, support
from moving import shop
from tasks.secret_blocks_test import secret

# A job with `secret` blocks at job, group and task level, whose groups use different providers.
WITH_SECRETS = """
job "secrets" {
  namespace = "billing"
  JOB
  group "one" {
    GROUP
    task "first" {
      driver = "docker"
      vault {}
      config {
        image = "shop:1"
        auth { password = "${secret.group.password}" }
      }
    }
  }
  group "two" {
    task "second" {
      driver = "exec"
      config { command = "true" }
      TASK
    }
  }
}
""".replace("JOB", secret("job", "nomad", "nomad/jobs", 'config { namespace = "default" }')).replace(
    "GROUP", secret("group", "vault", "secret/db", 'config { engine = "kv_v2" }')).replace(
    "TASK", secret("own", "own", "x", 'env { A = "${secret.job.a}" }') + secret("bare", "nomad", "y", "config {}"))


def batch(name, driver, config, task=""):
    return f'job "{name}" {{\n type = "batch"\n group "g" {{\n task "t" {{\n driver = "{driver}"\n config {{\n{config}\n}}\n' \
           f'{task}\n}}\n}}\n}}\n'


def verdicts(report):
    return {job["ID"]: (job["Verdict"], [one["Kind"] for one in job["Findings"]]) for job in report["Jobs"]}


class MigrateCheckTest(support.TestCase):
    def check(self, source, code, token=shop.MANAGEMENT):
        got, output, errors = support.run(["operator", "migrate", "check", "-json", "-token", token, source])
        self.assertEqual(got, code, output + errors)
        return json.loads(output)

    def test_the_address_the_archive_and_the_import_agree(self):
        old = shop.Cluster(OTHER, self.agent("old", shop.QUIET + shop.SERVER), "")
        reader = shop.fill_with_settings(old)
        self.assertEqual(self.check(old.server.address, 0)["Cluster"], [])
        files = [self.write(f"{index}.nomad", text) for index, text in enumerate((
            WITH_SECRETS, batch("podman", "podman", 'image = "docker://redis:${meta.version}"'),
            batch("download", "podman", 'image = "oci-archive:https://example.com/a.tar"'), batch("lxc", "lxc", ""),
            batch("bucket", "exec", 'command = "a"', 'artifact { source = "s3::https://example.com/${attr.cpu.arch}" }')))]
        for file in files:
            old.type("job", "run", "-detach", file)
        old.run("mesh")
        old.put("/v1/var/leader?lock-acquire&namespace=billing", {"Lock": {"TTL": "1h", "LockDelay": "15s"}})
        support.wait_until(lambda: len(old.server.read("/v1/deployments?namespace=*")) == 2, "the services are rolled out")
        archive = os.path.join(self.folder, "old.snap")
        old.type("operator", "snapshot", "save", archive)

        live, saved = self.check(old.server.address, 2), self.check(archive, 2)
        self.assertEqual(verdicts(live), {
            "secrets": ("runs", ["secret", "deployment"]), "mesh": ("runs", ["connect", "deployment"]),
            "podman": ("runs", ["podman", "held"]),
            "download": ("blocked", ["config", "podman", "held"]), "lxc": ("runs", ["driver", "held"]),
            "bucket": ("runs", ["held"])})
        self.assertEqual(live["Jobs"], saved["Jobs"])
        self.assertEqual(live["Cluster"], [one for one in saved["Cluster"] if one["Kind"] != "archive"])
        for token in reader, "":
            self.assertEqual(self.check(old.server.address, 1, token)["Verdict"], "incomplete")

        new = shop.Cluster(support.NOMAD, self.agent("new", shop.QUIET + shop.SERVER), "")
        refusal = new.type("operator", "snapshot", "restore", archive, code=1)
        left = sorted(line.removeprefix("  * ") for line in refusal.splitlines() if line.startswith("  * "))
        self.assertEqual(len(left), 1)
        advice = "Each cluster could give the lock to a holder. Stop the job that uses it until the move is over"
        self.assertEqual([one["Message"] for one in live["Cluster"]], [f"Cannot be imported: {left[0]}. {advice}"])
        new.type("operator", "snapshot", "restore", "-leave-behind", archive)
        for file in files:
            new.type("job", "run", "-detach", file)
        self.assertEqual({job["ID"]: job["Version"] for job in new.server.read("/v1/jobs/statuses?namespace=*")},
                         dict.fromkeys(verdicts(live), 0))


if __name__ == "__main__":
    main()
