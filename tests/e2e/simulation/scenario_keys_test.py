"""Tests the scenario keys that describe a user's own cluster, and the messages and exit codes that point to them."""

import glob
import json
import os
import re
import shutil
import subprocess
import tempfile
import unittest

import support

HELD, FAILED, INVALID, UNPROVEN = 0, 1, 2, 4
RUN = {"at": "8s", "run": "web.nomad"}
INIT = 'task "init" {\ndriver = "raw_exec"\nconfig { command = "/bin/init" }\nlifecycle { hook = "prestart" }\n}'


def job(top="", group="", task="", config='image = "acme/web:1"'):
    app = f'task "app" {{\ndriver = "docker"\nconfig {{\n{config}\n}}\n{task}\n}}'
    return f'job "web" {{\n{top}\ngroup "g" {{\n{group}\n{app}\n}}\n}}\n'


def template(text):
    return f'template {{\ndestination = "local/out"\ndata = {json.dumps(text)}\n}}'


def constraint(attribute, value):
    return f'constraint {{\nattribute = "${{{attribute}}}"\nvalue = "{value}"\n}}\n'


def prints(text):
    return {"at": "29s", "operator": "alloc fs -job web app/local/out", "says": text}


@unittest.skipUnless(support.SIMULATOR, "nomad-sim is not built")
class Simulation(unittest.TestCase):
    def setUp(self):
        self.folder = tempfile.mkdtemp()
        self.addCleanup(shutil.rmtree, self.folder)

    def write(self, name, text):
        path = os.path.join(self.folder, name)
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, "w", encoding="utf-8") as file:
            file.write(text)

    def sim(self, code, *arguments):
        ran = subprocess.run([os.path.abspath(support.SIMULATOR), *arguments], cwd=self.folder, capture_output=True, text=True,
                             check=False, env={**os.environ, "GITHUB_ACTIONS": ""})
        self.assertEqual(ran.returncode, code, ran.stdout + ran.stderr)
        return ran.stdout + ran.stderr

    def play(self, code, text=None, *words, cluster=None, **keys):
        """Runs the job in a small cluster, and checks the exit code and that all `words` are printed."""
        self.write("web.nomad", text or job())
        cluster = {"servers": 1, "clients": 1, "config": {"min_heartbeat_ttl": "2s"}, **(cluster or {})}
        self.write("a.yaml", json.dumps({"cluster": cluster, "timeline": [RUN], "until": "30s", "settle": "30s", **keys}))
        output = self.sim(code, "a.yaml", "--shrink-time", "0s")
        for word in words:
            self.assertIn(word, output)
        return output


class Plugins(Simulation):
    GPU = 'resources {\ndevice "gpu" {\n' + constraint("device.attr.memory", "16384 MiB") + "}\n}"
    T4 = {"machine": {"devices": {"nvidia/gpu/T4": {"attributes": {"memory": "16 GiB"}}}}}

    def test_a_job_names_the_keys_that_it_needs(self):
        self.play(UNPROVEN, job(task=self.GPU), "`devices: {VENDOR/TYPE/MODEL")
        self.play(HELD, job(task=self.GPU), cluster=self.T4)
        external = job(config='command = "/bin/app"').replace('"docker"', '"lxc"')
        self.play(UNPROVEN, external, "`drivers: [lxc]` in `machine`")
        self.play(HELD, external, cluster={"machine": {"drivers": ["lxc"]}})

    def test_a_job_waits_for_its_device(self):
        timeline = [{"at": "22s", "device_fault": "client-1", "for": "8s"}, RUN | {"at": "23s"}]
        expect = [{"always": "tasks running = 0", "to": "29s"}, {"always": "tasks running = 1", "from": "35s"}]
        self.play(HELD, job(task=self.GPU), "device T4-0 of client-1 turns unhealthy", "client-1 reports 0 healthy devices",
                  cluster=self.T4, timeline=timeline, expect=expect, until="40s")

    def test_wrong_machines(self):
        for machine, word in [({"drivers": ["docker"]}, 'the built-in driver "docker"'),
                              ({"drivers": ["a", "a"]}, '"a" twice'),
                              ({"devices": {"gpu": {}}}, "VENDOR/TYPE/MODEL"),
                              ({"devices": {"a/gpu/x": {}, "a/fpga/x": {}}}, 'with the ID "x-0"'),
                              ({"devices": {"a/gpu/x": {"count": 2, "ids": ["p"]}}}, 'both "count" and "ids"'),
                              ({"devices": {"a/gpu/x": {"ids": ["p"], "unhealthy": ["q"]}}}, 'one of "ids"'),
                              ({"devices": {"a/gpu/x": {}}, "drivers": ["a"]}, "as a driver and as a vendor")]:
            with self.subTest(word):
                self.play(INVALID, None, word, cluster={"machine": machine})

    def test_wrong_faults(self):
        for action, word in [({"plugin_fault": "clients", "how": "crsh"}, "crash"),
                             ({"plugin_fault": "clients", "during": "Start"}, "StartTask"),
                             ({"plugin_fault": "clients", "plugin": "amd"}, "nvidia"),
                             ({"device_fault": "clients", "device": "fpga"}, "matches no device")]:
            with self.subTest(word):
                self.play(INVALID, None, word, cluster=self.T4, timeline=[{"at": "1s", **action}])
        self.play(INVALID, None, "without plugins", timeline=[{"at": "1s", "plugin_fault": "clients"}])
        self.play(INVALID, None, '"lxc"', workload={"drivers": ["lxc"]})


class Machines(Simulation):
    def test_names_of_groups(self):
        clients = [{"name": "web.example.com", "count": 2}, {"name": ["a", "b"]}, {"name": "gpu0*", "count": 2}, {"count": 1}]
        who = "web-2.example.com + b + gpu01 + client-7"
        output = self.play(HELD, cluster={"clients": clients}, timeline=[{"at": "8s", "restart": who}])
        self.assertRegex(output, "web-2.example.com, b, gpu01 and .* ")

    def test_wrong_names(self):
        for clients, word in [([{"name": "a"}, {"name": "a"}], 'two nodes called "a"'),
                              ([{"name": "client-2"}, {"count": 1}], 'two nodes called "client-2"'),
                              ([{"name": ["a", "b"], "count": 3}], "a list of 2 for 3 nodes"),
                              ([{"name": "leader"}], 'the name "leader"'), ([{"name": "a b"}], 'the name "a b"'),
                              ([{"config": {"name": "a"}}], 'write "name:" in a group')]:
            self.play(INVALID, None, word, cluster={"clients": clients})
        self.play(INVALID, None, "(server-1 to server-1, nas.lan)", "did you mean nas.lan?",
                  cluster={"clients": [{"name": "nas.lan"}]}, timeline=[{"at": "8s", "crash": "nsa.lan"}])

    def test_attributes_that_software_reports(self):
        stated = {"unique.network.ip-address": "192.168.1.20", "kernel.version": "5.15.0", "cpu.arch": "arm64",
                  "driver.docker.version": "27.1.0", "driver.docker.runtimes": "nvidia,runc", "driver.java.version": "21.0.2",
                  "driver.qemu.version": "9.0.0", "plugins.cni.version.bridge": "v1.6.0", "consul.version": "1.20.1",
                  "consul.datacenter": "east", "vault.version": "1.18.0"}
        text = job("".join(constraint(f"attr.{name}", value) for name, value in stated.items()))
        self.play(HELD, text, cluster={"consul": True, "vault": True, "machine": {"attributes": stated}},
                  expect=[{"job": "web", "running": 1}])

    def test_attributes_that_cannot_take_effect(self):
        for name, value, word in [("cpu.totalcompute", "9", "use `cpu_mhz`"), ("nomad.version", "0.1.0", "sets to"),
                                  ("driver.docker.privileged.enabled", "true", "`plugin` block"),
                                  ("unique.network.ip-address", "127.0.0.1", "other machines can reach")]:
            self.play(INVALID, None, "a.yaml:1:", word, cluster={"machine": {"attributes": {name: value}}})
        self.play(INVALID, None, "for more than one client",
                  cluster={"clients": 2, "machine": {"attributes": {"unique.network.ip-address": "10.9.9.9"}}})


class Contents(Simulation):
    def test_vault(self):
        reads = ('{{ range secrets "team/kv/" }}{{ . }} {{ end }}'
                 '{{ with secret "team/kv/app/login" }}{{ .Data.data.user }}{{ end }} '
                 '{{ with secret "database/creds/app" }}{{ .Data.username }}{{ end }} '
                 '{{ with secret "transit/encrypt/k" "plaintext=a" }}{{ .Data.ciphertext }}{{ end }}')
        secrets = {"team/kv/data/app/login": {"user": "ann"}, "team/kv/top": {"empty": ""},
                   "database/creds/app": {"username": "bob"}, "transit/encrypt/k": {"ciphertext": "xyz"}}
        self.play(HELD, job(task="vault {}\n" + template(reads)), cluster={"vault": True}, vault_secrets=secrets,
                  vault_kv_versions={"team/kv": 2, "transit": 1}, timeline=[RUN, prints("app/ top ann bob xyz")])

    def test_an_unlisted_secret_of_a_listed_mount_is_missing(self):
        text = job(task="vault {}\n" + template('{{ with secret "secret/ap" }}{{ end }}'))
        self.play(FAILED, text, "`vault_secrets: {secret/ap:", cluster={"vault": True}, vault_secrets={"secret/app": {"a": "b"}})

    def test_a_job_waits_for_its_namespace_and_variables_in_each_region(self):
        groups = [{"count": 1}, {"count": 1, "region": "us"}]
        self.play(HELD, job(task=template('{{ with nomadVar "nomad/jobs/web" }}{{ .a }}{{ end }}')),
                  cluster={"servers": groups, "clients": groups}, namespaces=["shop"],
                  variables={"nomad/jobs/web@shop": {"a": "b"}},
                  timeline=[{**RUN, "at": "0s", "namespace": "shop", "region": "us"}],
                  expect=[{"at_the_end": "tasks running in us = 1"}])

    def test_wrong_contents(self):
        self.play(INVALID, None, '"vault: true"', vault_secrets={"secret/a": {"b": "c"}})
        self.play(INVALID, None, '"consul: true"', consul_keys={"a": "b"})
        self.play(INVALID, None, "did you mean secret?", cluster={"vault": True}, vault_secrets={"secret/a": {"b": "c"}},
                  vault_kv_versions={"secrte": 1})
        self.play(INVALID, None, "did you mean shop?", namespaces=["shop"], variables={"a@shpo": {"b": "c"}})
        self.play(INVALID, None, 'rejected the variable "nomad/other"', variables={"nomad/other": {"b": "c"}})


class JobFiles(Simulation):
    def test_a_replay_needs_no_other_file(self):
        data = '"${file(abspath("top.txt"))} ${file("conf/a.conf")} ${join(",", fileset("conf", "**"))} ${var.word} ${uuidv4()}"'
        text = 'variable "word" {}\n' + job(task=f'template {{\ndestination = "local/out"\ndata = {data}\n}}')
        for entry in ({"run": "jobs/web.nomad", "var_files": ["prod.vars"]},
                      {"operator": "job run -detach -var-file prod.vars jobs/web.nomad"}):
            for name, content in {"jobs/web.nomad": text, "jobs/conf/a.conf": "A", "jobs/conf/sub/b.conf": "B", "top.txt": "T",
                                  "prod.vars": 'word = "W"'}.items():
                self.write(name, content)
            output = self.play(FAILED, None, "has 1 running allocations", expect=[{"job": "web", "running": 2}],
                               files={"jobs/conf/c.conf": "C"},
                               timeline=[{"at": "8s", **entry}, prints("T A a.conf,c.conf,sub/b.conf W ")])
            (saved,) = glob.glob(os.path.join(self.folder, "**", "*.replay"), recursive=True)
            with open(saved, encoding="utf-8") as file:
                replay = file.read()
            shutil.rmtree(self.folder)
            self.write("saved.replay", replay)
            self.assertIn(re.search(r"trace \w+", output)[0], self.sim(FAILED, "replay", "saved.replay"))
            os.remove(os.path.join(self.folder, "saved.replay"))

    def test_env_replaces_the_tasks(self):
        self.play(HELD, timeline=[RUN, {**RUN, "at": "20s", "env": {"ROUND": "2"}}],
                  expect=[{"count_of": "allocation placed", "is": 2}])

    def test_json_of_the_api(self):
        task = {"Name": "app", "Driver": "raw_exec", "Config": {"command": "/bin/app"}}
        text = json.dumps({"Job": {"ID": "web", "TaskGroups": [{"Name": "g", "Tasks": [task]}]}})
        self.play(INVALID, text, '"json: true"')
        self.play(HELD, text, timeline=[{**RUN, "json": True, "count": 2}], expect=[{"job": "web", "running": 2}])

    def test_messages(self):
        self.play(INVALID, 'variable "a" {}\n' + job(), '"vars:" or "var_files:"')
        self.assertIn("nomad-sim try web.nomad", self.sim(INVALID, "web.nomad"))


class KeysThatMatchNothing(Simulation):
    TEXT = job(task='artifact { source = "https://example.com/app.zip" }\nservice {\nname = "front"\nprovider = "nomad"\n}')
    TYPED = {"at": "8s", "operator": "job run -detach web.nomad"}

    def test_they_are_errors_with_the_nearest_word(self):
        for keys, word in [({"expect": [{"job": "wbe", "running": 1}]}, "web"),
                           ({"expect": [{"always": "job wbe running < 9"}]}, "web"),
                           ({"tasks": {"wbe": {}}}, "web"), ({"tasks": {"web/ap": {}}}, "app"),
                           ({"tasks": {"image acme/wbe:1": {}}}, "acme/web:1"), ({"images": {"acme/web:2": {}}}, "acme/web:1"),
                           ({"artifacts": {"https://example.com/ap.zip": {}}}, "https://example.com/app.zip"),
                           ({"timeline": [self.TYPED, {"at": "9s", "look_up": "frnot"}]}, "front"),
                           ({"timeline": [self.TYPED, {"at": "9s", "rebalance": "wbe"}]}, "web")]:
            self.play(INVALID, self.TEXT, "a.yaml:1:", f"did you mean {word}?", **{"timeline": [self.TYPED], **keys})

    def test_an_included_file_may_have_them(self):
        self.write("shared.yaml", "images: {other/image: {missing: true}}\n")
        self.play(HELD, include="shared.yaml")

    def test_a_star_matches_every_task(self):
        self.play(HELD, job('type = "batch"'), tasks={"web/*": {"runs": "1s"}}, expect=[{"job": "web", "complete": 1}])

    def test_an_image_matches_without_its_default_tag(self):
        self.play(FAILED, job(config='image = "nginx"'), "task app of web.g[0]: ",
                  images={"docker.io/library/nginx": {"missing": True}})


class TasksThatNeverRun(Simulation):
    def test_a_system_job_that_waits(self):
        text = job('type = "system"', task=template('{{ with nomadVar "nomad/jobs/web" }}{{ end }}'))
        self.play(UNPROVEN, text, "job web never ran its main tasks", "`variables: {nomad/jobs/web:")
        self.play(HELD, text, "as expected", expect=[{"job": "web", "running": 0}])

    def test_a_prestart_task_that_never_ends(self):
        self.play(UNPROVEN, job(group=INIT), "this prestart task has not ended", "`tasks: {web/init: {runs: 5s}}`")
        self.play(HELD, job(group=INIT), tasks={"web/init": {"runs": "20s"}})
        self.play(UNPROVEN, job(group=INIT), "a longer `settle`", tasks={"web/init": {"runs": "5m"}})

    def test_a_failed_system_deployment(self):
        update = 'type = "system"\nupdate {\nmin_healthy_time = "1s"\nhealthy_deadline = "5s"\nprogress_deadline = "8s"\n}'
        text = 'variable "tag" { default = "1" }\n' + job(update, config='image = "acme/web:${var.tag}"')
        self.play(UNPROVEN, text, "job web ended with a failed deployment", images={"acme/web:2": {"missing": True}},
                  timeline=[RUN, {**RUN, "at": "20s", "vars": {"tag": "2"}}], until="60s")

    def test_jobs_that_are_never_launched(self):
        periodic = job('type = "batch"\nperiodic {\ncrons = ["0 0 1 7 *"]\n}')
        self.play(UNPROVEN, periodic, "job web was never launched", "`operator: job periodic force web`")
        parameterized = job('type = "batch"\nparameterized {}')
        self.play(UNPROVEN, parameterized, "`operator: job dispatch web`")
        self.play(HELD, parameterized, tasks={"web/app": {"runs": "1s"}}, require=["an allocation completed"],
                  timeline=[RUN, {"at": "15s", "operator": "job dispatch -detach web"}])


class Advice(Simulation):
    def test_all_lacks_are_told_at_once(self):
        top = 'datacenters = ["east"]\nnamespace = "shop"\nnode_pool = "edge"\n' + constraint("meta.rack", "r1")
        group = 'volume "data" {\ntype = "host"\nsource = "data"\n}\nservice { name = "web" }'
        text = job(top + constraint("node.unique.name", "nas"), group, "vault {}\n" + template('{{ key "a/b" }}'),
                   'image = "a"\nprivileged = true\nvolumes = ["/srv:/srv"]')
        self.play(INVALID, text, "`datacenter: east`", "`namespaces: [shop]`", "`pool: edge`", "`meta: {rack: r1}`",
                  "`name: nas`", "`host_volume: {data:", "`consul: true`", "`vault: true`", "`consul_keys: {a/b:",
                  "allow_privileged: true", "volumes: {enabled: true}")

    def test_the_advice_works(self):
        text = job(group='volume "data" {\ntype = "host"\nsource = "data"\n}\nnetwork {\nport "a" { host_network = "lan" }\n}',
                   config='image = "a"\nprivileged = true\nvolumes = ["/srv:/srv"]')
        settings = {"host_volume": {"data": {"path": "/srv/data"}}, "host_network": {"lan": {"interface": "eth0"}},
                    "plugin": {"docker": {"config": {"allow_privileged": True, "volumes": {"enabled": True}}}}}
        self.play(UNPROVEN, text, "`host_network: {lan: {interface: eth0}}` in `config`")
        self.play(HELD, text, cluster={"config": settings}, expect=[{"job": "web", "running": 1}])

    def test_a_failed_expectation_has_its_cause(self):
        self.play(FAILED, job(constraint("attr.cpu.arch", "arm64")), "is not met on", "`attributes: {cpu.arch: VALUE}`",
                  expect=[{"job": "web", "running": 1}])

    def test_a_condition_about_a_job_has_its_cause(self):
        picky = job(constraint("attr.cpu.arch", "arm64"))
        self.play(FAILED, picky, "`attributes: {cpu.arch: VALUE}`", expect=[{"always": "job web running >= 1", "from": "20s"}])
        self.play(FAILED, job('type = "batch"'), "`tasks: {web/app: {runs: 5s}}`", expect=[{"job": "web", "complete": 1}])

    def test_advice_follows_the_obstacle_and_not_its_words(self):
        two = [{"job": "web", "running": 2}]
        self.play(FAILED, job(group='count = 2\nnetwork {\nport "a" { static = 80 }\n}'), "more `clients`", expect=two)
        self.play(FAILED, job(group="count = 2\nconstraint { distinct_hosts = true }"), "more `clients`", expect=two)
        self.assertNotIn("more `clients`", self.play(FAILED, job(constraint("meta.team", "port collision")), expect=two))

    def test_a_command_that_places_nothing_has_advice(self):
        self.play(FAILED, job(task="resources { memory = 90000 }"), "COMMAND fell", "a larger `memory_mb`",
                  timeline=[{"at": "15s", "operator": "job run web.nomad"}])

    def test_a_missing_template_file_has_advice(self):
        self.play(FAILED, job(task='template {\nsource = "local/in"\ndestination = "local/out"\n}'), "`writes` in `tasks`")

    def test_count_has_its_cause(self):
        text = job(config='image = "a"\ncap_add = ["sys_admin"]')
        self.play(FAILED, text, "COUNT fell", "does not allow the following capabilities", "allow_caps: [all]")
        self.play(FAILED, job(config='image = "a"\npid_mode = "host"'), "allow_privileged: true")


class Catalog(Simulation):
    def test_no_false_alarms(self):
        ipv6 = 'service {\nname = "web"\nport = "a"\nprovider = "consul"\naddress_mode = "alloc_ipv6"\n}'
        escaped = 'service {\nname = "${NOMAD_META_name}"\nport = "a"\n}\nmeta { name = "a b/c%" }'
        for group in (ipv6, ipv6.replace("consul", "nomad"), escaped):
            self.play(HELD, job(group='network {\nmode = "bridge"\nport "a" {}\n}\n' + group), cluster={"consul": True},
                      timeline=[RUN, {**RUN, "at": "20s", "env": {"ROUND": "2"}}])


if __name__ == "__main__":
    unittest.main()
