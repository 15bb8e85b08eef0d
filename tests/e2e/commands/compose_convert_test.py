"""`job convert` reads Compose files as Docker Compose does, and reports what it leaves out. No agent takes part."""

import json
import pathlib
import re
import subprocess
import tempfile
import textwrap
import unittest

import support


class ConvertTest(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()), "My_Shop")

    def write(self, name, text):
        (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
        (self.folder / name).write_bytes(text if isinstance(text, bytes) else textwrap.dedent(text).lstrip("\n").encode())

    def nomad(self, *words, code=0, **variables):
        done = subprocess.run([support.NOMAD, *words], cwd=self.folder, text=True, capture_output=True, check=False, timeout=120,
                              env={"HOME": "/home/me", "NOMAD_ADDR": f"unix://{self.folder}/no-agent", **variables})
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done

    def convert(self, text, *words, files=(), **how):
        """Returns the findings."""
        self.write("compose.yaml", text)
        return self.nomad("job", "convert", "-force", *words, "compose.yaml", *files, **how).stderr

    def service(self, lines, **how):
        return self.convert(
            "services:\n  a:\n    image: x\n" + textwrap.indent(textwrap.dedent(lines).lstrip("\n"), "    "), **how)

    def job(self, name="a"):
        """Returns the job with its secrets filled in, as a client does."""
        text = self.nomad("job", "run", "-output", f"jobs/{name}.nomad.hcl").stdout
        return json.loads(re.sub(r"\$\{secret\.compose\.(\w+)\}", lambda key: json.dumps(self.secrets(name)[key[1]])[1:-1],
                                 text))["Job"]

    def secrets(self, name="a"):
        return json.loads((self.folder / f"jobs/secrets/{name}.nv.json").read_text())["Items"]

    def group(self, name="a"):
        return self.job(name)["TaskGroups"][0]

    def task(self, name="a"):
        return self.group(name)["Tasks"][0]

    def command(self, name="a"):
        config = self.task(name)["Config"]
        return [config["command"], *config.get("args", [])]

    def ports(self, name="a"):
        """Returns the public ports as (host, container), and the private ones."""
        network = self.group(name)["Networks"][0]
        ports = (network["ReservedPorts"] or []) + network["DynamicPorts"]
        return ({(one["Value"], one["To"]) for one in ports if one["HostNetwork"] == "public"},
                {one["To"] for one in ports if one["HostNetwork"] != "public"})

    def test_interpolation_and_environment_files(self):
        self.write(".env", 'export A=file\nB = "two\\nlines \\$A $A" # note\r\nC=\'$A\'\nEMPTY=\nD=x#y #z\nSHELL_WINS=no\n')
        self.write("one.env", "E=1\nF=$A$E\nOWN=lost\nPASSED\n")
        self.write("raw.env", 'E="$raw"\n')
        said = self.service("""
            env_file: [one.env, {path: raw.env, format: raw}, {path: none.env, required: false}]
            environment:
              OWN: $A ${B} $C $D $SHELL_WINS $$A $ $1 ${COMPOSE_PROJECT_NAME}
              FORMS: ${EMPTY-a}|${EMPTY:-b}|${NONE-${NONE:-{c}}}|${A:+d}|${EMPTY:+e}|${EMPTY+f}|${EMPTY?}|$NONE
              PASSED:
              UNSET:
              TYPED: 1.10
              OCTAL: 0755
              TRUTH: True
              WORD: yes
              TIME: 22:22
              dotted.name: "1.10"
            """, SHELL_WINS="yes", PASSED="on")
        self.assertEqual(self.task()["Env"], {
            "OWN": "file two\nlines $A file $A x#y yes $A $ $1 my_shop", "FORMS": "|b|{c}|d||f||",
            "PASSED": "on", "E": '"$raw"', "F": "file1",
            "TYPED": "1.1", "OCTAL": "493", "TRUTH": "true", "WORD": "yes", "TIME": "22:22", "dotted.name": "1.10"})
        self.assertEqual(self.job()["Namespace"], "my-shop")
        self.assertIn("compose.yaml:7: warning: the variable NONE is not set", said)
        self.assertIn("compose.yaml:10: note: YAML changes how the value of TYPED", said)

    def test_commands_are_split_without_a_shell(self):
        said = self.service(r"""command: sh -c 'a "b" $$X; c' "d\"e\n" f\ g '' && h""")
        self.assertEqual(self.command(), ["sh", "-c", 'a "b" $X; c', 'd"e\n', "f g", ""])
        self.assertIn('compose.yaml:4: warning: command ends at "&"', said)
        self.service('entrypoint: ""\ncommand: [--flag, 1]')
        self.assertEqual({key: self.task()["Config"].get(key) for key in ("entrypoint", "command", "args")},
                         {"entrypoint": [""], "command": None, "args": ["--flag", "1"]})

    def test_anchors_extends_includes_profiles_and_several_files(self):
        self.write("base/common.yaml",
                   "services: {app: {image: base, environment: [A=1, B=1], volumes: ['./conf:/conf:ro'], ports: [80]}}")
        self.write("base/conf", "from base")
        self.write("db/.env", "TAG=16")
        self.write("db/compose.yaml", "services: {db: {image: 'postgres:$TAG'}}")
        self.write("prod.yaml", """
            services:
              a: {command: last, environment: {B: 3, C: !reset null}, ports: ["81:81"], dns_opt: [y, x]}
              b: {ports: !override ["82:82"], environment: !reset {}}
            """)
        said = self.convert("""
            include: [db/compose.yaml]
            x-both: &both {extends: {file: base/common.yaml, service: app}, image: lost, command: first word, dns_opt: x}
            services:
              a: {image: own, <<: *both, environment: {B: 2, C: 2}}
              b: {extends: a}
              c: {image: x, profiles: [debug]}
              d: {image: x, profiles: [tools]}
            """, "-profile", "tools", files=["prod.yaml"])
        task = self.task()
        self.assertEqual((task["Config"]["image"], self.command(), task["Env"]), ("own", ["last"], {"A": "1", "B": "3"}))
        self.assertEqual((task["Config"]["dns_options"], task["Templates"][0]["EmbeddedTmpl"]), (["x", "y"], "from base"))
        self.assertEqual((self.ports()[0], self.ports("b")[0]), ({(0, 80), (81, 81)}, {(82, 82)}))
        self.assertEqual((self.command("b"), self.task("b")["Env"]), (["first", "word"], None))
        self.assertEqual(self.task("db")["Config"]["image"], "postgres:16")
        self.assertEqual(sorted(one.name[:-10] for one in self.folder.glob("jobs/*.nomad.hcl")), ["a", "b", "d", "db"])
        self.assertIn("compose.yaml:6: note: c is left out without -profile debug", said)

    def test_only_ports_on_all_addresses_are_public(self):
        self.service("""
            ports: [1, "20-21:2-3/udp", "0.0.0.0:40:4", "127.0.0.1:50:5", "[::1]:60:6", "::1:70:7", "127.0.0.1::8",
              "10.0.0.5:90:9",
              {target: 10, published: "100", host_ip: 127.0.0.2}, {target: 11, published: 110}, "110:11/udp"]
            expose: [12-13/tcp]
            """)
        self.assertEqual(self.ports(), ({(0, 1), (20, 2), (21, 3), (40, 4), (110, 11)}, set(range(1, 14))))
        self.assertEqual([one["LTarget"] for one in self.group()["Constraints"]], ["${attr.nomad.private_services}"])

    def test_ports_that_are_called_are_inferred(self):
        self.write("f/Dockerfile", "FROM x\nEXPOSE 86 87/udp\n")
        self.write("site.conf", "proxy_pass http://old_name:81/;")
        said = self.convert("""
            services:
              a:
                image: x
                volumes: ["./site.conf:/site.conf:ro"]
                environment: {URL: "amqp://b:4711@b/", C_HOST: c, C_PORT: 82, LIST: "c:83,c:84", E_HOST: e}
              b: {image: x, container_name: old_name}
              c: {image: x, healthcheck: {test: nc -z localhost 85}}
              d: {image: docker.io/library/postgres:16}
              e: {image: x, restart: "no"}
              f: {image: x, build: f}
            """)
        self.assertEqual([self.ports(name)[1] for name in "bcdf"], [{81, 5672}, {82, 83, 84, 85}, {5432}, {86, 87}])
        self.assertEqual({one["Name"] for one in self.task("b")["Services"]}, {"b", "old-name"})
        self.assertIn("compose.yaml:9: warning: e has no known port", said)

    def test_secrets_are_never_text_in_a_job(self):
        self.write(".env", "DB_PASSWORD=hunter1\nQUOTED_TOKEN=\"hunter2 'x'\"\nPLAIN=hunter3\n")
        self.write("key.txt", "hunter4\n")
        self.write("app.ini", "password = hunter5\n")
        self.write("more.env", "ANY=hunter6\n")
        self.convert("""
            services:
              a:
                image: x
                command: serve --db=$DB_PASSWORD --password hunter7
                entrypoint: run $QUOTED_TOKEN
                environment: {ONE: $PLAIN, API_KEY: hunter8, SK: sk_live_hunter00, URL: "postgres://me:hunter9@db/"}
                env_file: more.env
                labels: {note: "is $DB_PASSWORD"}
                healthcheck: {test: [CMD, ping, "-p$DB_PASSWORD", -a, hunter7, -phunter8, $PLAIN]}
                volumes: ["./app.ini:/app.ini:ro"]
                secrets: [key]
                configs: [inline]
            secrets: {key: {file: key.txt}}
            configs: {inline: {content: "x $DB_PASSWORD"}}
            """)
        self.assertNotIn("hunter", self.nomad("job", "run", "-output", "jobs/a.nomad.hcl").stdout)
        self.assertEqual(self.command(), ["serve", "--db=hunter1", "--password", "hunter7"])
        self.assertEqual(self.task()["Config"]["entrypoint"], ["run", "hunter2", "x"])
        self.assertEqual((self.secrets()["key"], self.secrets()["app_ini"]), ("hunter4\n", "password = hunter5\n"))
        self.assertEqual((self.folder / "jobs/secrets/a.nv.json").stat().st_mode & 0o777, 0o600)

    def test_mounts(self):
        self.write("conf/a.conf", "{{ a }}")
        self.write("static/a.css", "a")
        said = self.convert("""
            services:
              a:
                build: .
                image: x
                volumes: [".:/app", "db:/db", "./conf:/conf:ro", "./static:/static:ro", "/run/x.sock:/x.sock", /anonymous,
                  {type: tmpfs, target: /t, tmpfs: {size: 1k}}]
              b: {image: x, volumes: ["./static:/static"]}
            volumes: {db: }
            """)
        self.assertEqual({name: (one["Source"], one["Sticky"], one["AccessMode"])
                          for name, one in self.group()["Volumes"].items()}, {
            "db": ("my_shop_db", True, "single-node-single-writer"),
            "dir-static": ("my_shop_dir-static", True, "single-node-multi-writer")})
        self.assertEqual([(one.get("source"), one["target"]) for one in self.task()["Config"]["mount"]],
                         [("local/conf", "/conf"), ("/run/x.sock", "/x.sock"), (None, "/t")])
        for words in (". is the project's source", "which starts empty", "needs volumes.enabled",
                      "/anonymous has no name", "build is left out"):
            self.assertIn(words, said)

    def test_dependencies_order_the_jobs(self):
        self.write("compose.yaml", """
            services:
              web: {image: "app:2", expose: [80], labels: [ingress.host=a.example.com],
                    depends_on: {up: {condition: service_completed_successfully}}}
              up: {image: "app:2", depends_on: [db]}
              db: {image: redis, restart: "no"}
              zap: {image: redis, restart: "no", command: redis-cli -h db flushall}
            """)
        self.assertEqual(re.findall(r"job run jobs/(\w+)", self.nomad("job", "convert", "compose.yaml").stdout),
                         ["db", "up", "web", "zap"])
        self.assertEqual([self.job(name)["Type"] for name in ("db", "up", "web", "zap")], [None, "batch", None, "batch"])
        self.assertEqual([self.job(name)["Meta"] for name in ("up", "web")], [{"image_of_up": "app:2"}] * 2)
        self.assertEqual(self.task("web")["Services"][0]["Tags"], ["ingress.host=a.example.com"])
        self.assertTrue(self.group("web")["Update"]["StartBeforeStop"])

    def test_keys_that_are_left_out_are_reported(self):
        said = self.service(
            "cpus: 2\nx-mine: 1\ndeploy:\n  rollback_config: {delay: 1s}\n  resources: {limits: {pids: 3, memory: 1.5g}}")
        self.assertEqual(re.findall(r":(\d+): warning: (\w+) is not supported", said),
                         [("4", "cpus"), ("7", "rollback_config"), ("8", "pids")])
        self.assertEqual(self.task()["Config"]["memory_hard_limit"], 1536)

    def test_errors_have_their_line_and_write_nothing(self):
        for lines, words in {
            "enviroment: {A: b}": "enviroment is not a key", "ports: ['80:http']": "a port must be",
            "ports: ['70000:80']": "from 1 to 65535",
            "ports: [1-60000]": "at most 128", "volumes: ['gone:/a']": "gone is not in the section",
            "volumes: ['./a.conf:/a.conf']": "does not exist",
            "command: a 'b": "unmatched", "command: ${A:?say why}": "say why", "command: ${": "does not start a valid variable",
            "depends_on: [b]": "b, which is not defined", "extends: a": "in a cycle",
            "image: twice": "duplicate key", "env_file: no.env": "cannot read no.env",
            "environment: [A: b]": "must be a string", "tty: maybe": "true or false",
            "secrets: [s]": "not in the section", "user: [a": "well-formed YAML",
            "ports: ['127.0.0.1:1:2', '1:2/udp']": "cannot be private for one protocol",
            "labels: [ingress.hosts=a.b]": "is unknown",
            "labels: [ingress.host=a.b, ingress.port=1]\nports: ['1:2']": "Did you mean 2",
            "labels: {ingress.host: 'a b\"'}": "is not a host name", "network_mode: service:b": "network_mode must be",
        }.items():
            with self.subTest(lines):
                self.assertRegex(self.service(lines, code=1), rf"compose.yaml:[45]: error: .*{words}")
        self.assertRegex(self.convert(b"services:\n\ta: {}", code=1),
                         r"(?i)compose.yaml:2: error: (?!an unreadable).*Indent with spaces")
        self.assertIn("-image a=IMAGE", self.convert("services: {a: {build: .}}", code=1))
        self.assertFalse((self.folder / "jobs").exists())
        self.convert("services: {a: {build: .}}", "-image", "a=given:1")
        self.write("jobs/a.nomad.hcl", "edited")
        self.assertIn("exists, and differs", self.nomad("job", "convert", "-image", "a=given:1", "compose.yaml", code=1).stderr)

    def test_files_that_expand_without_bound_are_refused(self):
        aliases = "x-0: &a0 [x, x]\n" + "".join(f"x-{i}: &a{i} [*a{i - 1}, *a{i - 1}]\n" for i in range(1, 60))
        self.assertIn("more than 200000 values", self.convert(aliases + "services: {a: {image: x}}", code=1))
        self.assertIn("nested more than", self.convert("services: " + "[" * 100_000, code=1))
        self.assertIn("in a cycle", self.convert("include: [compose.yaml, compose.yaml]", code=1))
        wide = ", ".join(f"V{i}=1" for i in range(4000))
        self.assertIn("more than 200000 values", self.convert(
            f"services:\n  a: {{image: x, environment: [{wide}]}}\n" +
            "".join(f"  b{i}: {{extends: a}}\n" for i in range(400)), code=1))
        self.write(".env", "A=12345678\n" + "A=$A$A\n" * 100)
        self.assertIn("more than 32 MiB", self.service("", code=1))

    def test_ways_of_saving_give_the_same_job(self):
        text = "services:\n  a:\n    image: x\n    command: [\n      sh, -c\n    ]\n"
        text += "    environment:\n      A: |\n        é\n        b\n"
        self.convert(text)
        wanted = self.job()
        for saved in (text.replace("\n", "\r\n").encode(), text.encode("utf-8-sig"), text.encode("utf-16"),
                      f"---\n{text}...\n".encode()):
            self.convert(saved)
            self.assertEqual(self.job(), wanted)

    def test_other_commands_recognize_the_file(self):
        self.write("stack.yml", "services: {a: {image: x}}")
        self.assertIn("Compose file validation successful", self.nomad("job", "validate", "stack.yml").stdout)
        self.write("stack.txt", "services: {a: {image: x}}")
        self.assertIn("nomad job convert", self.nomad("job", "validate", "stack.txt", code=1).stderr)
        self.write("job.yaml", support.job("web"))
        self.assertIn("Job validation successful", self.nomad("job", "validate", "job.yaml").stdout)


if __name__ == "__main__":
    unittest.main()
