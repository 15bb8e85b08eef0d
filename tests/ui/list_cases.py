"""The table that all lists share, the search box, the keyboard, and the UI below a proxy's path."""

import socket
import socketserver
import threading

import stage
import support

FIRST_CELLS = "[...document.querySelectorAll('main tbody td.main a')].map(link => link.textContent)"
FOCUSED = "document.activeElement.textContent"


class Lists(stage.Case):
    """Has 60 jobs without allocations in a namespace of their own."""

    @classmethod
    def setUpClass(cls):
        stage.STAGE.put("/v1/namespace/lists", {"Name": "lists"})
        cls.parsed = stage.STAGE.put("/v1/jobs/parse", {"JobHCL": stage.job("x", count=0), "Canonicalize": True})
        for number in range(1, 61):
            cls.register(f"job-{number}", Meta={"team": "odd" if number % 2 else "even"})

    @classmethod
    def tearDownClass(cls):
        for job in stage.STAGE.server.read("/v1/jobs?namespace=lists"):
            stage.STAGE.server.request("DELETE", f"/v1/job/{job['ID']}?namespace=lists&purge=true")

    @classmethod
    def register(cls, name, **more):
        stage.STAGE.put("/v1/jobs", {"Job": cls.parsed | {"ID": name, "Name": name, "Namespace": "lists"} | more})

    def add(self, name, **more):
        self.register(name, **more)
        self.addCleanup(self.api.request, "DELETE", f"/v1/job/{name}?namespace=lists&purge=true")

    def rows_begin(self, *names):
        self.ui.until(f"{FIRST_CELLS}.slice(0, {len(names)}).join() === '{','.join(names)}'", f"the list begins with {names}")

    def test_problems_come_first_and_columns_sort_across_pages(self):
        group = self.parsed["TaskGroups"][0] | {"Count": 1, "Constraints": [{"LTarget": "a", "RTarget": "b", "Operand": "="}]}
        self.add("zz-broken", TaskGroups=[group])
        self.ui.go("/jobs?namespace=lists")
        self.rows_begin("zz-broken", "job-1", "job-2", "job-3")
        self.ui.see("1–50 of 61")
        self.ui.run("scrollTo(0, 1e6)")
        self.ui.click("Next")
        self.ui.see("51–61 of 61")
        self.rows_begin("job-50", "job-51")
        self.assertGreaterEqual(self.ui.run("document.querySelector('thead').getBoundingClientRect().top"), 0)
        self.ui.click("Job")
        self.rows_begin("job-1", "job-2")
        self.ui.click("Job")
        self.rows_begin("zz-broken", "job-60", "job-59")
        self.assertEqual(self.ui.text("[aria-sort=descending]"), "Job")

    def test_an_expression_filters_any_field_and_a_mistake_is_explained(self):
        self.ui.go("/jobs?namespace=lists")
        self.ui.fill("Filter expression", 'Meta.team == "even"')
        self.ui.type("Enter")
        self.rows_begin("job-2", "job-4")
        self.ui.see("30 in all")
        self.ui.fill("Filter expression", "Tame == 1")
        self.ui.type("Enter")
        self.ui.see("The filter expression is not valid", '"Tame"')

    def test_focus_and_selection_stay_with_their_row(self):
        self.ui.go("/jobs?namespace=lists")
        self.rows_begin("job-1")
        self.ui.type("j", "j", "x")
        self.ui.see("1 selected")
        self.add("a-new-one")
        self.rows_begin("a-new-one", "job-1", "job-2")
        self.assertEqual((self.ui.run(FOCUSED), self.ui.text("tr.selected a")), ("job-2", "job-2"))
        self.ui.click("Select all 61")
        self.ui.see("61 selected", "11 not on this page")
        self.ui.fill("Filter by name", "job-60")
        self.ui.see("61 selected", "60 not on this page")

    def test_the_namespace_stays_chosen(self):
        self.ui.go("/jobs?namespace=*")
        self.ui.choose("Namespace", "lists")
        self.ui.see("of 60")
        self.ui.click("Allocations", near="Topology")
        self.ui.see("No allocations")
        self.ui.click("Jobs", near="Topology")
        self.ui.see("of 60")
        self.ui.choose("Namespace", "All namespaces")
        self.ui.see("payments")

    def test_clients_are_filtered_by_the_values_that_occur(self):
        self.ui.go("/clients")
        self.ui.choose("Datacenter", "dc1")
        self.rows_begin("worker-1", "worker-2")
        self.ui.see("2 in all")

    def test_search_finds_servers_metadata_and_qualified_names(self):
        self.stage.put("/v1/client/metadata", {"NodeID": self.stage.nodes["spare-1"], "Meta": {"rack": "Basement-7"}})
        support.wait_until(lambda: "rack" in self.api.read(f"/v1/node/{self.stage.nodes['spare-1']}")["Meta"], "it is reported")
        for text, title in (("server-2", "server-2.global"), ("basement", "spare-1"), ("job-42@lists", "job-42")):
            self.ui.fill("Search names and IDs", text)
            self.ui.type("Enter")
            self.ui.see(title, where="h1")
        self.ui.fill("Search names and IDs", "127.0.0.1")
        self.ui.see("Server", "Client", where="#results")

    def test_a_shortcut_can_be_changed(self):
        self.addCleanup(self.ui.run, "localStorage.removeItem('nomadShortcuts')")
        self.ui.click("Keyboard shortcuts")
        self.ui.fill("Clients", "j")
        self.ui.see('"Clients" is hidden by "Next row"', where="dialog")
        self.ui.fill("Clients", "zn")
        self.ui.click("Close")
        self.ui.type("z", "n")
        self.ui.see("Clients", where="h1")

    def test_exact_times_and_the_colour_of_a_bar(self):
        self.ui.go("/jobs?namespace=default&search=analytics")
        self.ui.until("!!document.querySelector('tbody .badge.bad') && !!document.querySelector('tbody .bar .bad')",
                      "the bar has the badge's colour")
        self.ui.click("Show exact times")
        self.addCleanup(self.ui.click, "Show exact times")
        self.ui.until(r"/\d\d:\d\d:\d\d/.test(user.text('tbody time'))", "the time is exact")

    def test_a_narrow_token_gets_no_page_or_link_that_it_cannot_use(self):
        self.ui.use_token(self.stage.token_with("lister", 'namespace "*" { capabilities = ["list-jobs"] }')["SecretID"])
        self.ui.go("/")
        self.ui.see("Jobs", where="h1")
        self.ui.go("/clients/00000000-0000-0000-0000-000000000000")
        self.ui.see("You are not allowed")
        self.assertEqual(self.ui.run("document.querySelectorAll('h1').length"), 1)
        self.ui.use_token(self.stage.token_with("reader", 'namespace "*" { policy = "read" }')["SecretID"])
        self.ui.go("/allocations?namespace=default")
        self.ui.see("shop.work[0]", "worker-")
        self.assertEqual(self.ui.run("document.querySelectorAll('a[href*=\"/clients\"]').length"), 0)


class PathProxy(socketserver.ThreadingTCPServer):
    """Serves an agent below /tools/nomad, with one request for each connection, and notes requests outside that path."""
    daemon_threads = True

    def __init__(self, agent):
        self.agent, self.strays = agent, []
        super().__init__(("127.0.0.1", 0), None)
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def finish_request(self, request, _address):
        head = b""
        while b"\r\n\r\n" not in head:
            if not (more := request.recv(65536)):
                return
            head += more
        method, target, rest = head.split(b" ", 2)
        if not target.startswith(b"/tools/nomad/"):
            self.strays.append(target)
            return
        with socket.create_connection(("127.0.0.1", self.agent.http)) as agent:
            rest = rest.replace(b"Connection: keep-alive", b"Connection: close")
            agent.sendall(b" ".join([method, target.removeprefix(b"/tools/nomad"), rest]))
            threading.Thread(target=self.copy, args=(request, agent), daemon=True).start()
            self.copy(agent, request)

    @staticmethod
    def copy(source, sink):
        try:
            while data := source.recv(65536):
                sink.sendall(data)
        except OSError:
            pass  # one side has closed its connection


class BehindProxy(support.TestCase):
    def test_pages_links_and_the_terminal_work_below_another_path(self):
        agent = self.dev_agent()
        self.run_job(agent, "shop")
        alloc = agent.running("shop")[0]
        proxy = PathProxy(agent)
        self.addCleanup(proxy.server_close)
        self.addCleanup(proxy.shutdown)
        base, ui = f"http://127.0.0.1:{proxy.server_address[1]}/tools/nomad", stage.STAGE.browser
        self.addCleanup(ui.load, "/ui/")
        ui.load(base + "/")
        ui.click("Jobs", near="Topology")
        ui.click("shop")
        ui.see("shop", where="h1")
        self.assertEqual(ui.path(), "/tools/nomad/ui/jobs/shop@default")
        ui.load(f"{base}/ui/allocations/{alloc['ID']}/exec")
        ui.click("Connect")
        ui.until("document.activeElement.tagName === 'TEXTAREA'", "the terminal has the focus")
        ui.type(*"echo $((6 * 7))x; exit", "Enter")
        ui.see("42x", where="body")
        self.assertEqual(proxy.strays, [])
