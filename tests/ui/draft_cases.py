"""Tests drafts and their conflicts, with policies, roles, node pools and variables."""

import json

import stage
from editing import ASKS_BEFORE_LEAVING, EditCase
from support import wait_until

RULES = 'namespace "default" {\n  policy = "read"\n}\n\nnode {\n  policy = "read"\n}\n'
DENY = 'namespace "secret" {\n  policy = "deny"\n}\n'


class Drafts(EditCase):
    def open_policy(self, name):
        self.put_policy(name, RULES)
        self.ui.go(f"/administration/policies/{name}")
        self.replace("Rules", 'node {\n  policy = "read"', 'node {\n  policy = "write"')

    def put_policy(self, name, rules):
        self.stage.put(f"/v1/acl/policy/{name}", {"Name": name, "Rules": rules})

    def rules(self, name):
        return self.api.read(f"/v1/acl/policy/{name}")["Rules"]

    def test_a_policy_survives_a_reload_and_is_merged_with_a_change_made_meanwhile(self):
        self.open_policy("merged")
        self.put_policy("merged", DENY + RULES)
        self.ui.load("/ui/jobs")
        self.ui.click("policy merged")
        self.ui.see("This policy was changed after you opened it")
        self.ui.click("Save")
        self.ui.see('+   policy = "deny"', where="[aria-label='Their changes']")
        self.ui.see('−   policy = "read"', '+   policy = "write"', where="[aria-label='Your changes']")
        self.ui.screenshots("conflict")
        self.ui.click("Merge")
        self.holds("Rules", "deny")
        self.assertEqual(self.rules("merged"), DENY + RULES)
        self.ui.click("Save")
        self.ui.see("The policy was saved", where="body")
        self.assertEqual(self.rules("merged"), DENY + RULES.replace('node {\n  policy = "read"', 'node {\n  policy = "write"'))
        self.assertEqual((self.ui.text(".dock"), self.ui.run(ASKS_BEFORE_LEAVING)), ("", False))

    def test_changes_of_the_same_line_need_a_choice_and_each_overwrite_is_checked(self):
        self.open_policy("clash")
        self.replace("Rules", '"default"', '"ours"')
        theirs = RULES.replace('node {\n  policy = "read"', 'node {\n  policy = "deny"')
        self.put_policy("clash", theirs)
        self.ui.click("Save")
        self.ui.see("You both changed the same lines of Rules")
        self.pick("Take theirs")
        self.ui.click("Merge")
        self.holds("Rules", theirs.replace("default", "ours"))
        self.put_policy("clash", "agent { policy = \"read\" }")
        self.ui.click("Save")
        self.ui.see("agent {", where="[aria-label='Their changes']")
        self.put_policy("clash", "operator { policy = \"read\" }")
        self.ui.click("Overwrite their changes")
        self.ui.see("operator {", where="[aria-label='Their changes']")
        self.ui.click("Overwrite their changes")
        self.ui.see("The policy was saved", where="body")
        # The notification may still be that of the case before.
        wait_until(lambda: self.rules("clash") == theirs.replace("default", "ours"), "the policy is overwritten")

    def test_the_policies_of_a_role_are_merged_one_by_one(self):
        for name in ("p-one", "p-two", "p-three"):
            self.put_policy(name, RULES)
        role = self.stage.put("/v1/acl/role", {"Name": "crew", "Policies": [{"Name": "p-one"}]})
        self.ui.go(f"/administration/roles/{role['ID']}")
        self.ui.click("p-two")
        self.stage.put(f"/v1/acl/role/{role['ID']}", role | {"Policies": [{"Name": "p-three"}]})
        self.ui.click("Save")
        self.ui.see("Policies: p-one removed", "Policies: p-three added", "Policies: p-two added")
        self.ui.click("Merge")
        self.ui.click("Save")
        self.ui.see("The role was saved", where="body")
        self.assertEqual({one["Name"] for one in self.api.read(f"/v1/acl/role/{role['ID']}")["Policies"]}, {"p-two", "p-three"})

    def test_a_field_that_the_form_lacks_is_kept_and_a_delete_is_checked(self):
        self.stage.put("/v1/node/pool/lab", {"Name": "lab"})
        self.ui.go("/node-pools/lab")
        self.ui.fill("Description", "Mine")
        self.stage.put("/v1/node/pool/lab", {"Name": "lab", "Meta": {"owner": "ada"}})
        self.ui.click("Save")
        self.ui.click("lab")
        self.ui.see("lab", where="h1")
        pool = self.api.read("/v1/node/pool/lab")
        self.assertEqual((pool["Description"], pool["Meta"]), ("Mine", {"owner": "ada"}))
        self.ui.click("Delete")
        self.stage.put("/v1/node/pool/lab", {"Name": "lab", "Description": "In use again"})
        self.ui.click("Delete node pool")
        self.ui.see("Nothing was deleted", where="dialog")
        self.ui.submit_dialog("Cancel")
        self.ui.see("+ In use again")
        self.assertEqual(self.api.request("DELETE", "/v1/node/pool/lab").status, 200)


class Variables(EditCase):
    def put(self, path, **items):
        self.stage.put(f"/v1/var/{path}", {"Items": items})

    def items(self, path):
        return self.api.read(f"/v1/var/{path}")["Items"]

    def set_value(self, key, text):
        self.ui.until(f"(field => field && !field.focus())(document.querySelector('[aria-label={key}] textarea'))",
                      f"{key} is there")
        self.ui.call("Input.insertText", text=text)

    def test_a_change_made_while_editing_is_shown_and_merged(self):
        self.put("app/db", note="a\r\nb", old="x", password="hunter2", user="ada")
        self.ui.use_token(self.stage.token_with("app", 'namespace "default" {\n variables {\n path "app/*" {\n'
                                                ' capabilities = ["read", "write", "destroy"]\n}\n}\n}')["SecretID"])
        self.ui.go("/variables/path/app")
        self.ui.click("app/db")
        self.ui.see("password")
        self.assertNotIn("hunter2", self.ui.run("document.body.outerHTML"))
        self.ui.click("Show", near="password")
        self.ui.see("hunter2")
        self.assertNotIn("ada", self.ui.text())
        self.ui.click("Edit")
        self.set_value("user", "grace\nhopper")
        self.assertNotIn("hunter2", self.ui.run("[...document.querySelectorAll('textarea')].map(one => one.value).join()"))
        self.ui.run("document.querySelector('[aria-label=old] button:last-child').click()")
        self.put("app/db", note="a\r\nb", old="x", password="rotated", user="ada", host="db1")
        self.ui.see("This variable was changed after you opened it")  # the page has been refreshed by now
        self.ui.screenshots("variable-editor")
        self.ui.click("Save")
        self.ui.see("password changed", "host added", "old removed", "user changed")
        self.assertNotIn("rotated", self.ui.run("document.body.outerHTML"))
        self.ui.click("Show values")
        self.ui.see("− hunter2", "+ rotated")
        self.ui.screenshots("variable-conflict")
        self.ui.click("Merge")
        self.ui.click("Save")
        self.ui.click("Delete")
        self.assertEqual(self.items("app/db"), {"note": "a\r\nb", "password": "rotated", "user": "grace\nhopper", "host": "db1"})
        self.put("app/db", needed="again")
        self.ui.click("Delete variable")
        self.ui.see("Nothing was deleted", where="dialog")
        self.ui.submit_dialog("Cancel")
        self.ui.see("needed")
        self.ui.confirm("Delete", "Delete variable")
        self.assertEqual(self.api.get("/v1/var/app/db").status, 404)

    def test_a_draft_stays_in_memory_and_only_for_those_who_may_read_it(self):
        self.put("vault/key", secret="old")
        self.ui.go("/variables/var/vault/key@default/edit")
        self.set_value("secret", "s3cr3t")
        self.ui.click("Jobs")
        self.assertNotIn("s3cr3t", self.stored_in_browser())
        self.assertTrue(self.ui.run(ASKS_BEFORE_LEAVING))
        self.ui.use_token(self.stage.token_with("outsider", 'node { policy = "read" }')["SecretID"])
        self.ui.click("vault/key")
        self.ui.see("You are not allowed to see this")
        self.ui.use_token(stage.MANAGEMENT)
        self.ui.click("Show")
        self.ui.until("document.querySelector('.item textarea').value === 's3cr3t'", "the draft is back")
        self.ui.go("/settings/tokens")
        self.ui.click("Sign out")
        self.ui.click("Discard my drafts")
        self.ui.submit_dialog("Sign out")
        self.ui.until("!document.querySelector('.dock')", "the dock is gone")
        self.assertEqual(self.items("vault/key"), {"secret": "old"})

    def test_a_new_variable_as_json(self):
        self.put("taken", a="b")
        self.ui.go("/variables/new")
        self.ui.fill("Path", "taken")
        self.ui.fill("Key", "port")
        self.ui.fill("Value", "80")
        self.ui.click("Save")
        self.ui.see("A variable with this path exists")
        self.ui.fill("Path", "/web/settings")
        self.ui.click("JSON")
        self.assertEqual(json.loads(self.editor("Items as JSON")), {"port": "80"})
        for text, words in (('{"port": 80}', "must be a string"), ('{"a": "1",\n"a": "2"}', 'line 2, column 1: the key "a"')):
            self.ui.fill("Items as JSON", text)
            self.holds("Items as JSON", text)
            self.ui.click("Save")
            self.ui.see(words, where="[role=alert]")
        self.replace("Items as JSON", '"a": "2"', '"b": "x\\ny"')
        self.ui.click("Items")
        self.ui.click("Add an item")
        self.ui.until("document.activeElement.name === 'key'", "the new row has the focus")
        self.ui.type("a")
        self.ui.click("Save")
        self.ui.see('The key "a" is used twice')
        self.ui.fill("Key", "c")
        self.ui.click("Save")
        self.ui.see("Show values")
        self.ui.click("JSON")
        self.assertEqual(json.loads(self.editor("Items as JSON")), {"a": "1", "b": "x\ny", "c": ""})
        self.assertEqual(self.items("taken"), {"a": "b"})

    def test_folders_and_the_variables_of_a_job(self):
        for path in ("postgres", "postgres/work", "postgres-replica"):
            self.put(f"nomad/jobs/{path}", a="b")
            self.addCleanup(self.api.request, "DELETE", f"/v1/var/nomad/jobs/{path}")
        self.ui.go("/variables")
        self.ui.click("nomad/")
        self.ui.click("jobs/")
        self.ui.see("postgres/", "nomad/jobs/postgres-replica")
        self.assertNotIn("postgres/work", self.ui.text())
        self.ui.screenshots("variable-folders")
        self.ui.fill("Filter by path", "WORK")
        self.ui.click("nomad/jobs/postgres/work")
        self.ui.see("The tasks of group work of job postgres can read it")
        self.ui.screenshots("variable")
        self.ui.go("/jobs/postgres@default/variables")
        self.ui.see("nomad/jobs/postgres/work", where="tbody")
        self.assertEqual(self.ui.text("tbody a").split(), ["nomad/jobs/postgres", "nomad/jobs/postgres/work"])

    def test_a_variable_names_the_policies_that_allow_reading_it(self):
        self.put("shared/db", a="b")
        self.addCleanup(self.api.request, "DELETE", "/v1/var/shared/db")
        for name, namespace, path, right in (("reads", "default", "shared/*", "read"), ("lists", "default", "shared/*", "list"),
                                             ("beside", "default", "other/*", "read"), ("abroad", "other", "shared/*", "read")):
            rules = f'namespace "{namespace}" {{\n variables {{\n path "{path}" {{ capabilities = ["{right}"] }}\n}}\n}}'
            self.stage.put(f"/v1/acl/policy/db-{name}",
                           {"Name": f"db-{name}", "Rules": rules, "JobACL": {"Namespace": "default", "JobID": "shop"}})
            self.addCleanup(self.api.request, "DELETE", f"/v1/acl/policy/db-{name}")
        self.ui.go("/variables/var/shared/db@default")
        self.ui.see("The tasks of job shop")
        self.assertEqual([name for name in self.ui.text("tbody a").split() if name.startswith("db-")], ["db-reads"])
        self.ui.screenshots("variable-policies")
        self.ui.use_token(self.stage.put("/v1/acl/token", {"Type": "client", "Policies": ["db-reads"]})["SecretID"])
        self.ui.see("Policies may let other jobs and tokens read it")
