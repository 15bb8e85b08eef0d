"""Checks that apply to every page."""

import base64
import gzip
import http.client
import json
import os
import re
import urllib.parse

import stage
import support
from browser import WIDTHS

HOSTILE = "<img/src=x/onerror=window.hit=1><script>window.hit=1</script>\"'&amp;"


class Everywhere(stage.Case):
    def pages(self):
        alloc = self.api.running("shop", 3)[0]
        shop, one, node = "/jobs/shop@default", f"/allocations/{alloc['ID']}", f"/clients/{alloc['NodeID']}"
        self.stage.put("/v1/var/nomad/jobs/shop", {"Items": {"api_key": "abc", "db_password": "def"}})
        return ["/", "/jobs", "/jobs/run", "/jobs/run/templates", shop, "/jobs/search@default", "/jobs/payments",
                *(f"{shop}/{tab}" for tab in ("allocations", "logs", "versions", "deployments", "evaluations", "services",
                                              "scaling", "variables", "definition", "events", "terminal")),
                "/allocations", one, f"{one}/logs", f"{one}/fs", f"{one}/exec", "/evaluations",
                f"/evaluations?currentEval={alloc['EvalID']}", "/topology", "/clients", node, f"{node}/attributes",
                f"{node}/monitor",
                "/node-pools", "/servers", "/servers/server-1.global", "/storage", "/variables",
                "/variables/var/nomad/jobs/shop@default", "/variables/var/nomad/jobs/shop@default/edit",
                *(f"/administration/{page}" for page in ("tokens", "tokens/new", "policies", "policies/new", "roles",
                                                         "namespaces")),
                "/settings/tokens", "/nowhere"]

    def test_every_page_fits_three_widths_and_names_its_controls(self):
        self.addCleanup(self.ui.resize, 1440)
        for number, page in enumerate(self.pages()):
            with self.subTest(page):
                self.ui.go(page)
                self.ui.settled()
                self.assertNotIn("could not be loaded", self.ui.text())
                for width in WIDTHS:
                    self.ui.resize(width)
                    self.assertEqual(self.ui.run("document.documentElement.scrollWidth"), width)
                self.ui.screenshots(f"{number:02}")
                self.assertEqual(self.ui.unnamed_controls(), [])

    def test_the_keyboard_searches_names_and_ids(self):
        alloc = self.api.running("postgres")[0]
        deployment = self.api.read("/v1/job/postgres/deployment")["ID"]
        for text, title in (("ostgre", "postgres"), (alloc["ID"][:8].upper(), "postgres.work[0]"), ("spare-1", "spare-1"),
                            (alloc["EvalID"][:8], "Evaluation"), (deployment, "postgres")):
            self.ui.type("/", *text)
            self.ui.see(text.lower(), where="#result-0")
            self.ui.type("Enter")
            self.ui.see(title, where="h1")
        self.ui.type("g", "t")
        self.ui.see("Topology", where="h1")
        self.ui.run("history.back()")
        self.ui.see("Deployment of version 0")
        self.ui.type("?")
        self.ui.see("Keyboard shortcuts", where="dialog")
        self.ui.type("Escape")
        self.ui.see_no("Keyboard shortcuts", where="body")

    def test_enter_right_after_a_pasted_id_opens_it(self):
        self.ui.fill("Search names and IDs", self.api.running("postgres")[0]["ID"])
        self.ui.type("Enter")
        self.ui.see("postgres.work[0]", where="h1")

    def test_the_theme_is_kept_and_a_phone_has_a_menu(self):
        self.addCleanup(self.ui.resize, 1440)
        self.ui.click("Switch between light and dark")
        self.ui.load("/ui/")
        self.assertEqual(self.ui.run("getComputedStyle(document.body).colorScheme"), "dark")
        self.ui.click("Switch between light and dark")
        self.ui.resize(390)
        self.ui.click("Menu")
        self.ui.click("Node pools")
        self.ui.see("Node pools", where="h1")

    def test_html_in_every_name_tag_and_log_line_stays_text(self):
        plain = HOSTILE.replace("/", "")  # a task name is used as a directory name, so it cannot contain "/"
        encoded = base64.b64encode(HOSTILE.encode()).decode()
        script = f"echo {encoded} | base64 -d | tee local/page.html /dev/stderr; touch 'local/<b>x'; exec sleep 3600"
        job = self.stage.put("/v1/jobs/parse",
                             {"JobHCL": stage.job("x", script, group=stage.SERVICE % ("x", "[]")), "Canonicalize": True})
        group = job["TaskGroups"][0]
        job.update(ID=HOSTILE, Name=HOSTILE, Meta={HOSTILE: HOSTILE}, UI={
            "Description": f"{HOSTILE} [here](javascript:window.hit=1)",
            "Links": [{"Label": HOSTILE, "Url": "javascript:window.hit=1"}]})
        group["Name"] = plain
        group["Tasks"][0].update(Name=plain.translate(str.maketrans("", "", '<>"')), Actions=[{"Name": "a", "Command": HOSTILE}])
        group["Services"][0]["Tags"] = [HOSTILE]
        group["Services"][0]["Checks"][0]["Name"] = HOSTILE
        self.stage.put("/v1/jobs", {"Job": job, "Submission": {"Source": HOSTILE, "Format": "hcl2"}})
        name = urllib.parse.quote(HOSTILE, safe="")
        self.addCleanup(self.api.request, "DELETE", f"/v1/job/{name}?purge=true")
        alloc = self.api.running(name)[0]
        self.stage.put(f"/v1/job/{name}/scale", {"Target": {"Group": plain}, "Message": HOSTILE})
        self.stage.put("/v1/jobs", {"Job": job | {"UI": job["UI"] | {"Description": HOSTILE + "[b](javascript:hit=1)"}},
                                    "Submission": {"Source": HOSTILE, "Format": "hcl2"}})
        self.stage.put("/v1/var/markup", {"Items": {HOSTILE: HOSTILE}})
        self.stage.put("/v1/client/metadata", {"NodeID": alloc["NodeID"], "Meta": {"markup": HOSTILE}})
        for path in ("node/pool", "namespace", "acl/policy"):
            self.stage.put(f"/v1/{path}/markup", {"Name": "markup", "Description": HOSTILE, "Rules": 'node { policy = "read" }'})
        self.stage.put("/v1/acl/role", {"Name": "markup", "Description": HOSTILE, "Policies": [{"Name": "markup"}]})
        self.ui.use_token(self.stage.put("/v1/acl/token", {"Name": HOSTILE, "Type": "management"})["SecretID"])
        here, one, node = f"/jobs/{name}@default", f"/allocations/{alloc['ID']}", f"/clients/{alloc['NodeID']}"
        pages = {page: "main" for page in (
            "/", "/jobs", here, "/allocations", one, "/evaluations", "/topology", node, f"{node}/attributes", "/node-pools",
            "/variables/var/markup@default", "/settings/tokens", f"/variables/path/{name}",
            *(f"/administration/{kind}" for kind in ("tokens", "policies", "roles", "namespaces")))}
        pages |= {f"{here}/logs?search=script": ".log", f"{here}/versions": ".diff", f"{here}/services": "tbody",
                  f"{here}/allocations": "tbody", f"{here}/scaling": ".timeline", f"{here}/definition": ".editor",
                  f"{one}/fs/{urllib.parse.quote(group['Tasks'][0]['Name'], safe='')}/local/page.html": ".code"}
        markup = "body script, main img, main b, [onerror], [href^=javascript]"
        injected = f"(window.hit ?? 0) + document.querySelectorAll('{markup}').length"
        for page, where in pages.items():
            with self.subTest(page):
                self.ui.go(page)
                self.ui.see(HOSTILE, where=where)
                self.assertEqual(self.ui.run(injected), 0)
        self.ui.fill("Search names and IDs", "<script>")
        self.ui.see(HOSTILE, where="#results")
        self.ui.screenshots("search")
        self.assertEqual(self.ui.run(injected), 0)

    def test_the_ui_flag_of_each_command_opens_its_page(self):
        alloc = self.api.running("shop", 3)[0]
        opener = os.path.join(self.stage.folder, "xdg-open")
        with open(opener, "w", encoding="utf-8") as file:
            file.write('#!/bin/sh\necho "opened $1" >&2\n')
        os.chmod(opener, 0o755)
        environment = {"PATH": self.stage.folder, "NOMAD_ADDR": self.api.address, "NOMAD_TOKEN": stage.MANAGEMENT}
        for command, argument, title in (
                ("job status", [], "Jobs"), ("job status", ["shop"], "shop"), ("alloc status", [alloc["ID"]], alloc["Name"]),
                ("node status", [], "Clients"), ("node status", [alloc["NodeID"]], alloc["NodeName"]),
                ("job run", ["-detach", "-"], "idle"), ("server members", [], "Servers"), ("eval list", [], "Evaluations"),
                ("eval status", [alloc["EvalID"]], alloc["EvalID"][:8]), ("var put", ["a/b", "k=v"], "a/b"),
                ("deployment status", [self.api.read("/v1/job/shop/deployment")["ID"]], "shop"),
                ("var list", ["a"], "Variables"), ("var get", ["a/b"], "a/b")):
            code, _, errors = support.run([*command.split(), "-ui", *argument], environment, stdin=stage.job("idle", count=0))
            self.assertEqual(code, 0, errors)
            self.ui.go(re.search(r"opened https://[\d.:]+/ui(\S*)", errors)[1])
            self.ui.see(title, where="h1")

    def test_the_policy_forbids_inline_scripts(self):
        self.ui.run("document.head.append(Object.assign(document.createElement('script'), {text: 'window.ran = true'}))")
        self.assertIsNone(self.ui.run("window.ran"))
        support.wait_until(lambda: self.ui.drawn() or "script-src" in json.dumps(self.ui.faults()), "the browser reports it")
        self.ui.events.clear()


class Serving(support.TestCase):
    """Tests the `ui` configuration block on a separate agent without ACLs or TLS."""

    def fetch(self, agent, path, **headers):
        connection = http.client.HTTPConnection("127.0.0.1", agent.http, timeout=support.PATIENCE)
        self.addCleanup(connection.close)
        connection.request("GET", path, headers={name.replace("_", "-"): value for name, value in headers.items()})
        answer = connection.getresponse()
        return support.Response(answer.status, answer.headers, answer.read())

    def test_files_headers_and_a_cluster_without_acls(self):
        agent = self.dev_agent('ui {\n content_security_policy {\n frame_ancestors = ["https://portal.test"]\n}\n}')
        plain = self.fetch(agent, "/ui/assets/app.js")
        self.assertEqual(gzip.decompress(self.fetch(agent, "/ui/assets/app.js", Accept_Encoding="gzip").body), plain.body)
        self.assertEqual(self.fetch(agent, "/ui/assets/app.js", If_None_Match=plain.headers["ETag"]).status, 304)
        self.assertEqual(self.fetch(agent, "/ui/assets/../../etc/passwd").status, 404)
        self.assertIn("Permission is hereby granted", self.fetch(agent, "/ui/assets/licenses.txt").text())
        self.assertRegex(plain.headers["Content-Security-Policy"], "script-src 'self';.*frame-ancestors https://portal.test;")
        browser = stage.STAGE.browser
        browser.load(agent.address + "/")
        browser.see("No jobs yet")
        browser.click("Administration")
        browser.click("Tokens")
        browser.see("ACLs are off")

    def test_it_can_be_disabled(self):
        agent = self.dev_agent("ui {\n enabled = false\n}")
        for path in ("/ui/", "/ui/assets/app.js"):
            self.assertIn("The web UI is disabled", self.fetch(agent, path).text())
