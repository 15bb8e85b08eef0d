"""Tests `secret` blocks: each provider and driver, provider failures, agent restarts, and leaks of secret values."""

from __future__ import annotations

import json
import os
import signal
import subprocess
import unittest

import docker_engine
import podman_engine
import skips
import support
import vault_double
from support import wait_until

PROVIDER = r"""#!/bin/sh
if [ "$1" = fingerprint ]; then
  [ -e "$0.slow" ] && /bin/sleep 1
  echo '{"type": "secrets", "version": "0.3.1"}'
  exit
fi
echo "$2" >> "$0.calls"
[ -e "$0.down" ] && exit 1
case $2 in
  fails) echo '{"result": {"a": "hidden-output"}}'; echo the store is locked >&2; exit 3 ;;
  refuses) echo '{"error": "no such thing"}' ;;
  floods) exec /usr/bin/yes ;;
  floods-stderr) exec /usr/bin/yes >&2 ;;
  garbles) echo hidden-output ;;
  *) seen="$CPI_OPERATION $NOMAD_JOB_ID $TOKEN $HOME"
     echo "{\"result\": {\"password\": \"hidden-own\", \"label\": \"$2\", \"env\": \"$seen\"}}" ;;
esac
"""
SHOW = 'echo pid $$; echo "[$A]"; exec sleep 3600'
ONE_TRY = "reschedule {\n attempts = 0\n unlimited = false\n}"


def secret(name, provider, path, more=""):
    return f'secret "{name}" {{\n provider = "{provider}"\n path = "{path}"\n {more}\n}}\n'


def variable(value):
    return f"env {{ A = {json.dumps(value)} }}\n"


class SecretBlocksTest(support.TestCase):
    def start(self, more="", shared=""):
        os.chmod(self.folder, 0o755)
        self.providers = os.path.join(self.folder, "plugins", "secrets")
        os.makedirs(self.providers)
        self.add_provider("own")
        self.one = self.combined_agent("one", f"""server {{ enabled = true bootstrap_expect = 1 }}
client {{ enabled = true network_interface = "lo" common_plugin_dir = "{self.folder}/plugins" }}
{more}""", shared)
        self.node = self.one.node_is("one", "ready")["ID"]
        wait_until(lambda: "own" in self.versions(), "the provider is found")
        return self.one

    def add_provider(self, name, text=PROVIDER):
        path = os.path.join(self.providers, name)
        with open(path, "w", encoding="utf-8") as file:
            file.write(text)
        os.chmod(path, 0o755)

    def versions(self):
        attributes = self.one.read(f"/v1/node/{self.node}")["Attributes"]
        return {key.split(".")[2]: value for key, value in attributes.items() if key.startswith("plugins.secrets.")}

    def put(self, path, **items):
        wait_until(lambda: self.one.request("PUT", f"/v1/var/{path}", {"Items": items}).status == 200, "it is stored")

    def events(self, job):
        states = [state for alloc in self.one.allocs(job) for state in (alloc["TaskStates"] or {}).values()]
        found = [event for state in states for event in state["Events"]]
        return "\n".join(f"{event['Type']}: {event['DisplayMessage']}" for event in found)

    def prints(self, job, text, *flags):
        alloc, = self.one.running(job)
        wait_until(lambda: text in self.one.logs(alloc, *flags), f"{job} prints {text}")
        return alloc

    def assert_nothing_leaked(self):
        places = [self.one.log, os.path.join(self.one.data, "client"), os.path.join(self.one.data, "server")]
        found = subprocess.run(["grep", "-rl", "-D", "skip", "hidden-", *places], capture_output=True, text=True, check=False)
        self.assertEqual((found.returncode, found.stdout), (1, ""))
        for alloc in self.one.read("/v1/allocations"):
            self.assertNotIn("hidden-", json.dumps(self.alloc(self.one, alloc)))

    def test_each_provider_gives_its_values_where_nomad_resolves_them(self):
        vault = vault_double.VaultDouble().start()
        self.addCleanup(vault.stop)
        agent = self.start(shared=f'vault {{ enabled = true address = "{vault.address}" '
                                  f'default_identity {{ aud = ["{vault_double.AUDIENCE}"] }} }}')
        vault.trust(agent)
        vault.put_secret("db", password="hidden-vault")
        self.run_job(
            agent, "all", script='echo "${secret.own.env}|$NOMAD_META_m|$(env | grep -c idden.own)"; ' + SHOW,
            more=secret("shared", "nomad", "nomad/jobs"),
            task="vault {}\n" + secret("db", "vault", "secret/db", 'config { engine = "kv_v2" }')
            + secret("own", "own", "blue", 'env { TOKEN = "${secret.shared.user}" }')
            + variable("${secret.db.password} ${secret.shared.odd-key} ${secret.shared.absent}")
            + 'meta { m = "${secret.shared.user}" }\n')
        wait_until(lambda: "Template: Missing: nomad.var" in self.events("all"), "the task waits for its variable")
        self.put("nomad/jobs", **{"user": "hidden-user", "odd-key": 'a#b "c"\nd'})
        self.prints("all", "fetch all hidden-user |${secret.shared.user}|0\n")
        self.prints("all", '[hidden-vault a#b "c"\nd ${secret.shared.absent}]')
        # The stored blocks match Nomad 2.0.5.
        group, = agent.read("/v1/job/all")["TaskGroups"]
        self.assertEqual([f"{one['LTarget']} {one['Operand']} {one['RTarget']}" for one in group["Constraints"]], [
            "${attr.vault.version} semver >= 0.6.1", "${attr.plugins.secrets.vault.version} is_set ",
            "${attr.plugins.secrets.own.version} is_set ", "${attr.plugins.secrets.nomad.version} is_set ",
            "${attr.nomad.version} semver >= 1.7.0-a"])
        self.assert_nothing_leaked()

    def test_a_task_fails_with_the_cause_and_without_the_values(self):
        agent = self.start()
        cases = {
            "fails": (secret("s", "own", "fails"), 'failed executing plugin "own" for secret "s": exit status 3'),
            "refuses": (secret("s", "own", "refuses"), 'response contained error: "no such thing"'),
            "garbles": (secret("s", "own", "garbles"), "output is not a JSON object"),
            "floods": (secret("s", "own", "floods"), "output exceeds 1048576 bytes"),
            "floods-stderr": (secret("s", "own", "floods-stderr"), "standard error exceeds 1048576 bytes"),
            "braces": (secret("s", "nomad", "a/${NOMAD_JOB_ID}"), "path cannot contain template delimiters"),
            "artifact": (secret("s", "own", "x") + 'artifact { source = "nothing::${secret.s.password}/${secret.s.password}" }',
                         "Failed Artifact Download"),
        }
        for name, (task, _) in cases.items():
            self.run_job(agent, name, task=task, group=ONE_TRY)
        self.run_job(agent, "typo", script="echo ${secret.s.pasword}", task=secret("s", "own", "x"), group=ONE_TRY)
        self.run_job(agent, "command", text=support.job("command", task=secret("s", "own", "x"), group=ONE_TRY).replace(
            "/bin/sh", "/no/${secret.s.password}"))
        causes = {name: cause for name, (_, cause) in cases.items()}
        for name, cause in {**causes, "typo": "no value for ${secret.s.pasword}", "command": "/no/*****"}.items():
            agent.in_state(name, "failed")
            self.assertIn(cause, self.events(name))
        self.assertIn("the store is locked", agent.output())
        self.assertNotIn("the store is locked", self.events("fails"))
        self.assert_nothing_leaked()

    def test_a_reload_finds_providers_and_places_what_waited_for_them(self):
        agent = self.start()
        self.run_job(agent, "waits", kind="batch", script="echo ${secret.s.label}", task=secret("s", "late", "came"))
        self.assertEqual(self.versions(), {"nomad": "1.0.0", "vault": "1.0.0", "own": "0.3.1"})
        self.add_provider("late")
        self.add_provider("other", '#!/bin/sh\necho \'{"type": "volumes", "version": "1.0.0"}\'\n')
        os.remove(os.path.join(self.providers, "own"))
        agent.signal(signal.SIGHUP)
        alloc, = agent.in_state("waits", "complete")
        self.assertEqual(agent.logs(alloc), "came\n")
        self.assertEqual(self.versions(), {"nomad": "1.0.0", "vault": "1.0.0", "late": "0.3.1"})

    def test_restarts_and_updates(self):
        agent = self.start()
        self.put("nomad/jobs", password="hidden-first")

        def run(path, tag):
            self.run_job(agent, "steady", kind="system", script=SHOW, group='network {\n port "http" {}\n}', task=(
                secret("v", "nomad", "nomad/jobs") + secret("own", "own", path) + variable("${secret.v.password}")
                + 'template {\n data = "{{ env \\"A\\" }}"\n destination = "secrets/a"\n splay = "0s"\n}\n'
                + f'service {{\n name = "steady"\n provider = "nomad"\n port = "http"\n tags = ["{tag}"]\n}}\n'))

        def tags():
            return [tag for one in agent.read("/v1/service/steady") for tag in one["Tags"]]

        run("blue", "plain")
        alloc = self.prints("steady", "[hidden-first]")
        run("blue", "${secret.own.label}")
        wait_until(lambda: tags() == ["blue"], "the service is updated in place")

        self.put("nomad/jobs", password="hidden-second")
        self.assertEqual(agent.nomad("alloc", "restart", alloc["ID"])[0], 0)
        wait_until(lambda: agent.logs(alloc).count("[hidden-first]") == 2, "a task that restarts keeps its values")
        process = agent.task_process(alloc, 2)

        for state in ("down", "slow"):
            self.write(f"plugins/secrets/own.{state}", "")
        agent.crash()
        # Force the agent to fetch the secrets again.
        os.remove(os.path.join(agent.data, "alloc", alloc["ID"], "main/secrets/.nomad-secrets"))
        agent.start().answers()
        wait_until(lambda: "exit status 1" in self.events("steady"), "the restarted agent cannot fetch the secret")
        self.assertEqual(tags(), ["blue"])
        self.assertTrue(process.lives())
        self.assertEqual([one["DesiredStatus"] for one in agent.allocs("steady")], ["run"])

        for state in ("down", "slow"):
            os.remove(os.path.join(self.providers, f"own.{state}"))
        agent.crash()
        agent.start().answers()
        self.prints("steady", "[hidden-second]")  # the template was rendered with the new secret

        run("green", "${secret.own.label}")
        wait_until(lambda: tags() == ["green"], "another path is another secret")
        self.assertNotEqual(agent.running("steady")[0]["ID"], alloc["ID"])
        self.assert_nothing_leaked()

    def test_isolated_tasks_get_them(self):
        if docker_engine.missing():
            raise unittest.SkipTest(docker_engine.missing())
        engine = docker_engine.Engine()
        self.addCleanup(engine.close)
        agent = self.start(f'plugin "docker" {{\n config {{\n endpoint = "{engine.endpoint}"\n }}\n}}\n')
        for driver, image in (("exec", ""), ("docker", f'image = "{engine.image}"\n')):
            text = support.job(driver, kind="batch", script="echo $A ${secret.s.label}",
                               task=secret("s", "own", "blue") + variable("${secret.s.password}"))
            self.run_job(agent, driver, text=text.replace('"raw_exec"', f'"{driver}"').replace(
                "command =", image + "command =").replace("memory = 10", "memory = 32"))
        for driver in ("exec", "docker"):
            alloc, = agent.in_state(driver, "complete")
            wait_until(lambda: agent.logs(alloc) == "hidden-own blue\n", f"the task of {driver} has its values")
        self.assert_nothing_leaked()

    def test_podman_pulls_with_a_secret_login(self):
        if podman_engine.missing() or docker_engine.missing():  # docker_engine provides this file's namespaces
            raise unittest.SkipTest(podman_engine.missing() or docker_engine.missing())
        registry = podman_engine.Registry()
        registry.publish("private/billing:hidden-tag")
        podman_engine.prepare_host(registry)
        self.addCleanup(podman_engine.remove_control_groups)
        service = podman_engine.Service(rootless=False)
        service.start()
        self.addCleanup(service.close)
        agent = self.start('plugin "nomad-driver-podman" {}')
        self.put("nomad/jobs", user="ci", password="swordfish", tag="hidden-tag")
        config = (f'image = "{registry.address}/private/billing:${{secret.s.tag}}"\n'
                  'auth {\n username = "${secret.s.user}"\n password = "${secret.s.password}"\n tls_verify = false\n}\n')
        text = support.job("pull", kind="batch", script="echo $A",
                           task=secret("s", "nomad", "nomad/jobs") + variable("${secret.s.user}"))
        self.run_job(agent, "pull", text=text.replace('"raw_exec"', '"podman"').replace(
            "command =", config + "command =").replace("memory = 10", "memory = 32"))
        alloc, = agent.in_state("pull", "complete")
        wait_until(lambda: agent.logs(alloc) == "ci\n", "the task has its value")
        self.assertIn("Downloading image", self.events("pull"))
        self.assert_nothing_leaked()


if __name__ == "__main__":
    docker_engine.isolate()
    skips.main()
