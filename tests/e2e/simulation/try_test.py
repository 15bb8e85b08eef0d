"""Tests `nomad-sim try`: what it derives from job files, what it blames, and what it refuses. No agent is started."""
import json
import os
import re
import shutil
import subprocess
import unittest

import support

JOBS = os.path.join(os.path.dirname(os.path.abspath(__file__)), "try_jobs")
STEPS = {"deployment", "update", "drain", "lost node"}
CHECKED = """network {
  port "http" {}
}
service {
  provider = "nomad"
  port = "http"
  check {
    type = "tcp"
    interval = "1s"
    timeout = "1s"
  }
}
"""
PINNED = 'constraint {\n attribute = "${node.unique.name}"\n value = "db.example.com"\n}\n'


def job(count=2, group="", top="", task="", driver="docker"):
    return f"""job "web" {{
{top}
group "api" {{
count = {count}
{group}
task "server" {{
driver = "{driver}"
config {{ image = "example/api:1" }}
{task}
}}
}}
}}
"""


def with_data(text):
    return text.replace('{ image = "example/api:1" }', '{\nimage = "example/api:1"\nvolumes = ["/srv/api:/data"]\n}')


def block(name, /, **settings):
    return name + " {\n" + "".join(f"{key} = {json.dumps(value)}\n" for key, value in settings.items()) + "}\n"


def devices(name, count, *constraints):
    rules = "".join(block("constraint", attribute=f"${{device.{target}}}", operator=operator, value=value)
                    for target, operator, value in constraints)
    return f'resources {{\n device "{name}" {{\n count = {count}\n {rules} }}\n}}'


class Trying(support.TestCase):
    def simulate(self, *arguments, stdin="", environment=None):
        return subprocess.run([support.SIMULATOR, *arguments], input=stdin, cwd=self.folder, text=True, capture_output=True,
                              env=environment or {}, check=False)

    def answer(self, code, *arguments, **how):
        ran = self.simulate("try", "--json", *arguments, **how)
        self.assertEqual(ran.returncode, code, ran.stdout + ran.stderr)
        answer = json.loads(ran.stdout)
        self.assertEqual(answer["violations"], [])
        return answer

    def assert_blames(self, text, code, expected, *arguments):
        """`expected` has every blame of the answer, as "STEP: CODE"."""
        answer = self.answer(code, self.write("web.nomad", text), *arguments)
        blames = {f"{one['step']}: {one['blame']}" for one in answer["findings"] if one["blame"] or one["level"] != "ok"}
        self.assertEqual(blames, set(expected), answer["findings"])
        return answer

    def assert_all_played(self, answer, *groups):
        played = {(one["group"], one["step"]) for one in answer["findings"] if one["level"] != "unproven"}
        self.assertEqual(played, {(group, step) for group in groups for step in STEPS})

    def assert_scenario_repeats(self, answer, file, seed="1"):
        ran = self.simulate(file, "--quiet", "--seed", seed)
        self.assertEqual(ran.returncode, 0, ran.stdout + ran.stderr)
        self.assertIn(f"trace {answer['trace']}", ran.stdout)

    def read(self, file):
        with open(os.path.join(self.folder, file), encoding="utf-8") as opened:
            return opened.read()


class Clusters(Trying):
    def test_a_web_application_gets_all_that_it_reads(self):
        shutil.copytree(JOBS, os.path.join(self.folder, "jobs"))
        os.mkdir(os.path.join(self.folder, "out"))
        self.write("prod.vars", "replicas = 3\n")
        answer = self.answer(0, "-var", "image=example/storefront:7", "jobs/storefront.nomad.hcl", "-var-file=prod.vars",
                             "--scenario", "out/mine.yaml", "--seed", "5")
        self.assert_all_played(answer, "web")
        self.assertEqual({one["serving_after"] for one in answer["findings"]}, {3})
        self.assertEqual(answer["clients"], 5)  # one for each use of the static port, a spare, and one for the stand-ins
        for words in ("../jobs/storefront.nomad.hcl", "tls-key", "api_key", "storefront/fra-1/debug", "postgres"):
            self.assertIn(words, self.read("out/mine.yaml"))
        self.assert_scenario_repeats(answer, "out/mine.yaml", seed="5")

    def test_a_visitor_is_sent_to_a_lost_node_until_the_servers_notice(self):
        file = self.write("web.nomad", job(group=CHECKED + block("spread", attribute="${node.unique.id}")))
        steps = {one["step"]: one for one in self.answer(0, file)["findings"]}
        for step in ("deployment", "update", "drain"):
            self.assertEqual((steps[step]["failed_request_seconds"], steps[step]["last_failed_request_seconds"]), (0, None))
        lost = steps["lost node"]
        self.assertTrue(3 < lost["last_failed_request_seconds"] < 12, lost)
        self.assertAlmostEqual(lost["failed_request_seconds"], lost["last_failed_request_seconds"] / 2, delta=0.2)
        self.assertRegex(self.simulate("try", file).stdout, r"visitor  lost node: web.api had [\d.]+ s of failed requests")

    def test_every_operator_of_constraints_is_met(self):
        self.assert_all_played(self.answer(0, os.path.join(JOBS, "picky.nomad.hcl")), "search", "report")

    def test_the_mesh_and_csi_volumes(self):
        answer = self.answer(0, os.path.join(JOBS, "broker.nomad.hcl"), "--scenario", "mine.yaml")
        self.assert_all_played(answer, "broker")
        self.assert_scenario_repeats(answer, "mine.yaml")

    def test_no_token_or_certificate_expires_in_a_long_run(self):
        data = '{{ with secret "pki/issue/web" "common_name=web" }}{{ .Data.certificate }}{{ end }}'
        task = "vault {}\n" + block("template", destination="a", data=data)
        self.assert_blames(job(group=block("update", min_healthy_time="4m"), task=task), 0, [])

    def test_jobs_of_every_type(self):
        periodic = block("periodic", crons=["0 3 * * *"])
        parameterized = block("parameterized", payload="required", meta_required=["customer"])
        for kind, top in (("system", ""), ("sysbatch", ""), ("batch", ""), ("batch", periodic), ("batch", parameterized),
                          ("batch", periodic + parameterized)):
            with self.subTest(kind=kind, top=top):
                answer = self.assert_blames(job(count=1, top=f'type = "{kind}"\n{top}'), 0, [], "-namespace", "team")
                self.assert_all_played(answer, "api")
                self.assertEqual(answer["namespace"], "team")
                self.assertEqual("again from the start" in answer["findings"][-1]["text"], kind == "batch")


class Blames(Trying):
    def test_a_sound_job_is_not_blamed(self):
        answer = self.assert_blames(job(count=3, group=CHECKED), 0, [])
        # After the drain, the busiest node has two of the three instances.
        self.assertEqual([(one["fewest_serving"], one["outage_seconds"]) for one in answer["findings"][1:]],
                         [(2, 0), (2, 0), (1, 0)])

    def test_one_instance(self):
        expected = ["update: count_one", "drain: count_one", "lost node: count_one"]
        quick, slow = ({one["step"]: one["outage_seconds"] for one in answer["findings"]} for answer in (
            self.assert_blames(job(count=1, group=CHECKED), 1, expected, "--start-time", time) for time in ("3s", "23s")))
        self.assertAlmostEqual(slow["update"] - quick["update"], 20, delta=0.5)
        # The heartbeat's grace period, and the start. The replacement's node may have the image already.
        self.assertGreater(quick["lost node"], 10 + 3)
        self.assertGreater(slow["lost node"], 10 + 23)
        self.assertLess(quick["drain"], 10)

    def test_the_remedy_for_one_instance_works(self):
        overlap = block("update", start_before_stop=True) + block("migrate", start_before_stop=True)
        self.assert_blames(job(count=1, group=CHECKED + overlap), 1, ["lost node: count_one"])

    def test_no_second_instance_is_advised_and_a_canary_beside_data_gets_a_warning(self):
        for text in job(count=1, group=CHECKED), with_data(job(count=1)):
            self.assertNotRegex(self.simulate("try", self.write("web.nomad", text)).stdout, "count = 2|start_before_stop")
        text = with_data(job(count=1, group=block("update", canary=1)))
        self.assertIn("ran a further copy", self.simulate("try", self.write("web.nomad", text)).stdout)

    def test_the_outage_of_one_instance_comes_last_and_can_be_accepted(self):
        said = self.simulate("try", self.write("web.nomad", with_data(job(count=1)))).stdout
        self.assertLess(said.rindex("without its data"), said.index("had no instance for"))
        for code, text in ((0, job(count=1)), (0, job(count=1, group=PINNED)), (1, job(group=block("update", max_parallel=2))),
                           (1, job(count=1, group=PINNED + block("update", canary=1) + 'network {\nport "a" { static = 1 }\n}'))):
            self.answer(code, self.write("web.nomad", text), "--accept-single-instance")

    def test_what_an_outage_alone_does_not_tell(self):
        store = job(count=1).replace("example/api", "mongo")
        group = store[store.index("group"):store.rindex("}")]
        said = self.simulate("try", self.write("web.nomad", store.replace(group, group + group.replace("api", "two")))).stdout
        self.assertIn("loses all that it has written", said)
        self.assertIn("2 groups that went down together", said)
        said = self.simulate("try", "--start-time", "2m", self.write("web.nomad", job())).stdout
        self.assertIn("had no instance that could answer", said)

    def test_two_writers_of_one_folder(self):
        self.assert_blames(with_data(job()), 0, ["deployment: two_writers", "update: bind_mount", "drain: bind_mount",
                                                 "lost node: bind_mount"])

    def test_jobs_that_cannot_be_judged_get_a_cause(self):
        elsewhere = job(group=CHECKED.replace("provider", 'address = "${attr.unique.platform.aws.public-ipv4}"\nprovider'))
        self.assertEqual(self.answer(4, self.write("web.nomad", elsewhere))["findings"][0]["blame"], "outside_address")
        ran = self.simulate("try", self.write("web.nomad", job(task=block("lifecycle", hook="prestart"))))
        self.assertEqual((ran.returncode, "no main task" in ran.stderr), (4, True))
        self.assert_blames(job(group=block("constraint", attribute="${attr.nomad.bridge.hairpin_mode}", value=True)), 0, [])

    def test_an_update_of_all_instances_at_once(self):
        self.assert_blames(job(group=block("update", max_parallel=2)), 1, ["update: max_parallel"])

    def test_a_drain_leaves_all_instances_on_one_node(self):
        two_nodes = block("constraint", attribute="${node.unique.name}", regexp="^(left|right)$")
        self.assertEqual(self.assert_blames(job(group=two_nodes), 1, ["lost node: no_spread"])["clients"], 2)

    def test_a_pinned_job(self):
        self.assert_blames(job(count=1, group=PINNED), 1, ["update: count_one", "drain: pinned", "lost node: pinned"])

    def test_a_static_port_on_too_few_nodes(self):
        port = 'network {\n port "db" { static = 5432 }\n}\n'
        answer = self.answer(1, self.write("web.nomad", job(group=PINNED + port)))
        self.assertEqual(answer["findings"][0]["blame"], "static_port")

    def test_a_lost_instance_that_is_not_replaced(self):
        self.assert_blames(job(group=block("disconnect", lost_after="12h", replace=False)), 1, ["lost node: not_replaced"])
        no_attempts = block("disconnect", lost_after="12h") + block("reschedule", attempts=0, unlimited=False)
        self.assert_blames(job(group=no_attempts), 1, ["lost node: reschedule_disabled"])

    def test_a_sticky_volume(self):
        volume = block('volume "data"', type="host", source="data", sticky=True)
        self.assert_blames(job(group=volume), 1, ["drain: sticky_volume", "lost node: sticky_volume"])

    def test_warnings_do_not_fail(self):
        unchecked = CHECKED[:CHECKED.index("  check")] + "}\n"
        self.assert_blames(job(group=unchecked + block("update", canary=1) + block("ephemeral_disk", migrate=True)), 0,
                           ["update: no_check", "update: manual_promotion", "update: second_copy", "lost node: ephemeral_disk"])

    def test_a_check_that_always_fails(self):
        check = block("check", name="alive", type="script", command="sh", args=["-c", "exit 2"], interval="5s", timeout="1s")
        answer = self.assert_blames(job(count=1, task=f"service {{\n{check}}}"), 1, [f"{step}: check_fails" for step in STEPS])
        self.assertIn('"alive"', answer["findings"][0]["cause"])

    def test_a_check_that_only_warns_serves(self):
        check = block("check", type="script", command="/bin/false", interval="5s", timeout="1s")
        ran = self.simulate("try", "--json", self.write("web.nomad", job(task=f"service {{\n{check}}}")))
        self.assertEqual(json.loads(ran.stdout)["violations"], [])

    def test_a_check_of_an_undeclared_port_is_unproven(self):
        service = 'service {\n port = "5000"\n' + block("check", type="tcp", interval="5s", timeout="1s") + "}"
        findings = json.loads(self.simulate("try", "--json", self.write("web.nomad", job(group=service))).stdout)["findings"]
        self.assertEqual((findings[0]["level"], findings[0]["blame"]), ("unproven", "undeclared_port"))

    def test_a_task_that_never_starts_is_unproven(self):
        template = block("template", destination="local/x", data='{{ "x" | parseInt }}')
        answer = self.assert_blames(job(task=template), 4, ["deployment: task_fails"])
        self.assertIn("parseInt", answer["findings"][0]["cause"])


class Input(Trying):
    def test_standard_input_and_the_environment(self):
        text = 'variable "n" { type = number }\n' + job(count="var.n")
        environment = {"NOMAD_VAR_n": "4", "NOMAD_VAR_other": "x"}
        for source in ("-", self.write("web.nomad", text)):
            ran = self.simulate("try", "--scenario", "-", source, stdin=text, environment=environment)
            self.assertIn("web.api has 4 instances serving", ran.stderr)
            answer = {"trace": re.search(r"trace (\w+)", ran.stderr)[1]}
            self.assert_scenario_repeats(answer, self.write("mine.yaml", ran.stdout))

    def test_the_json_of_the_api(self):
        task = {"Name": "server", "Driver": "exec", "Config": {"command": "/bin/server"}}
        text = json.dumps({"Job": {"ID": "web", "TaskGroups": [{"Name": "api", "Count": 2, "Tasks": [task]}]}})
        self.assert_all_played(self.answer(0, self.write("web.json", text)), "api")

    def test_text_of_the_job_stays_text_in_the_scenario(self):
        text = job(count=1, top='type = "batch"\n' + block("parameterized", meta_required=["it's"]),
                   group=block("constraint", attribute="${meta.note}", value='a: "b" #c\n- {d}'))
        answer = self.answer(0, self.write("my job's: #1.nomad", text.replace('"web"', '"-we\'b:#x"')), "--scenario", "mine.yaml")
        self.assert_all_played(answer, "api")
        self.assert_scenario_repeats(answer, "mine.yaml")

    def test_refusals_name_their_cause(self):
        contradiction = "".join(block("constraint", attribute="${meta.rack}", value=value) for value in "ab")
        for code, words, text in ((2, '"dokcer" (did you mean docker?)', job(driver="dokcer")),
                                  (4, "${meta.rack} = a and ${meta.rack} = b", job(group=contradiction)),
                                  (2, "web.nomad:4", job(count="var.n")),
                                  (2, "negative", job(count=-1))):
            with self.subTest(words=words):
                ran = self.simulate("try", self.write("web.nomad", text))
                self.assertEqual((ran.returncode, ran.stdout), (code, ""))
                self.assertIn(words, ran.stderr)

    def test_an_external_driver_is_played_as_a_plugin(self):
        answer = self.assert_blames(job(driver="exec2"), 0, [], "--scenario", "a.yaml")
        self.assert_all_played(answer, "api")
        self.assertIn('The external driver "exec2" accepts the config of task "server"', answer["assumptions"])
        self.assertIn("drivers: [exec2]", self.read("a.yaml"))

    def test_what_only_the_real_plugin_can_confirm_is_a_doubt(self):
        proxy = block("network", mode="bridge") + (
            'service {\n port = "80"\n connect {\n sidecar_service {}\n' + block("sidecar_task", driver="lxc") + "}\n}")
        answer = self.answer(4, self.write("web.nomad", job(group=proxy)))
        self.assertIn('proxy of service "web-api" uses the external driver "lxc" with a group network', answer["doubts"][0])
        self.assert_all_played(answer, "api")

    def test_devices_are_made_up_to_meet_the_constraints(self):
        text = job(task=devices("nvidia/gpu", 2, ("attr.memory", ">", "16 GiB"), ("model", "regexp", "^A[0-9]+$"),
                                ("attr.driver_version", "version", ">= 535.1")))
        answer = self.assert_blames(text, 0, [], "--scenario", "a.yaml")
        self.assert_all_played(answer, "api")
        self.assertIn("17 GiB", self.read("a.yaml"))
        self.assert_scenario_repeats(answer, "a.yaml")
        listed = job(task=devices("gpu", 1, ("ids", "set_contains_any", "GPU-a,GPU-b")))
        self.assert_all_played(self.assert_blames(listed, 0, []), "api")
        self.write("web.nomad", job(task=devices("gpu", 1, ("attr.memory", ">", "2 GiB"), ("attr.memory", "<", "1 GiB"))))
        self.assertIn("--device", self.simulate("try", "web.nomad").stderr)

    def test_named_devices_decide_the_number_of_clients_and_whether_the_job_fits(self):
        text = job(count=4, task=devices("gpu", 1, ("attr.memory", ">=", "16 GiB")))
        self.assertEqual(self.assert_blames(text, 0, [], "--device", "nvidia/gpu/T4,memory=16GiB")["clients"], 5)
        self.assertEqual(self.assert_blames(text, 0, [], "--device", "nvidia/gpu/T4,count=2,memory=16384 MiB")["clients"], 3)
        ran = self.simulate("try", "web.nomad", "--device", "nvidia/gpu/K80,memory=12GiB")
        self.assertIn("the devices (1 of gpu with constraints) are missing", ran.stdout)
        self.assertNotEqual(ran.returncode, 0)
        for wrong in ("gpu", "nvidia/gpu/T4,count=0", "nvidia/gpu/T4,count=many", "nvidia/gpu/T4,memory"):
            ran = self.simulate("try", "web.nomad", "--device", wrong)
            self.assertEqual((ran.returncode, "invalid --device" in ran.stderr), (2, True), ran.stderr)

    def test_substitutes(self):
        text = job(driver="lxc", task='resources {\n device "nvidia/gpu" {}\n}')
        answer = self.assert_blames(text, 0, [], "--substitute")
        self.assert_all_played(answer, "api")
        self.assertEqual(sum(one.startswith("Substituted") for one in answer["assumptions"]), 2)

    def test_wrong_command_lines(self):
        self.write("web.nomad", job())
        for words, *arguments in (("expected one job file",), ("no such file", "none.nomad"),
                                  ("-seed", "web.nomad", "--sed", "1"),
                                  ("the job file itself", "web.nomad", "--scenario", "./web.nomad")):
            ran = self.simulate("try", *arguments)
            self.assertEqual(ran.returncode, 2)
            self.assertIn(words, ran.stderr)
        self.assertEqual(self.read("web.nomad"), job())


if __name__ == "__main__":
    unittest.main()
