"""Runs the job files tests/e2e/tasks/job_files/*.nomad.hcl and checks the expectations in their header comments.

Each header line with a colon is an expectation:

    needs: docker exec        required features; the file is skipped with a reason if one is missing
    ends: running 2           running, complete or failed (with the number of allocations), or unplaced
    log TASK: REGEX           a line of the task's standard output
    event TASK: REGEX         a task event, "Type: message"; `not event TASK: ...` requires no match
    env TASK: NAME=REGEX      an environment variable of the task
    file TASK/PATH: REGEX     a file of the allocation
    host NAME/PATH: REGEX     a file of a host volume
    get LABEL: REGEX          the response of an HTTP server on the port with that label
    says: REGEX               the output of `nomad job run`

Each file also runs in the simulator, where its tasks must have the same events in the same order.
"""

import concurrent.futures
import glob
import http.server
import io
import os
import re
import shutil
import subprocess
import tarfile
import threading
import unittest
import urllib.parse
import urllib.request
import zipfile

import docker_engine
import simulated_jobs
import namespaces
import skips
import support

FOLDER = os.path.join(support.ROOT, "tests", "e2e", "tasks", "job_files")
AT_ONCE = 6


class Wanted:
    """The expectations in a job file's header."""

    def __init__(self, path):
        self.path = path
        self.name = os.path.basename(path).removesuffix(".nomad.hcl")
        with open(path, encoding="utf-8") as file:
            self.text = file.read()
        self.lines = []
        for line in self.text.splitlines():
            if not line.startswith("#"):
                break
            found = re.fullmatch(r"# ((?:not )?(?:needs|ends|log|event|env|file|host|get|says)(?: [^:]+)?): (.+)", line)
            if found:
                self.lines.append(found.groups())

    def all(self, word):
        return [(key[len(word) + 1:], value) for key, value in self.lines if key.split(" ")[0] == word]

    def one(self, word, default=""):
        return next((value for key, value in self.lines if key == word), default)


class Downloads(http.server.SimpleHTTPRequestHandler):
    """Serves artifacts. /private requires a header."""

    def do_GET(self):
        if self.path.startswith("/private/") and self.headers.get("X-Auth") != "s3cret":
            return self.send_error(403)
        return super().do_GET()

    def log_message(self, format, *arguments):
        pass


def make_downloads(folder):
    """Creates the artifacts that the jobs use. Returns the variables that some jobs need."""
    def write(name, text, mode=0o644):
        path = os.path.join(folder, name)
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, "w", encoding="utf-8") as file:
            file.write(text)
        os.chmod(path, mode)
        return path

    write("hello.txt", "hello\n")
    write("app.conf.tpl", "name = [[ env \"NOMAD_JOB_NAME\" ]]\n")
    write("private/token", "token was s3cret\n")
    greet = write("src/bin/greet", "#!/bin/sh\necho \"greetings from $2\"\n", 0o755)
    with tarfile.open(os.path.join(folder, "greet-1.4.tar.gz"), "w:gz") as archive:
        archive.add(greet, "bin/greet")
    with tarfile.open(os.path.join(folder, "climbs.tar.gz"), "w:gz") as archive:
        archive.add(greet, "../../../../climbed")
    with zipfile.ZipFile(os.path.join(folder, "bundle.zip"), "w") as archive:
        archive.writestr("docs/handbook.txt", "the handbook\n")
        archive.writestr("other/x", "x")
    make_repository(folder, write)
    make_jar(folder, write)
    digest = subprocess.run(["sha256sum", os.path.join(folder, "greet-1.4.tar.gz")], check=True, capture_output=True,
                            text=True).stdout.split()[0]
    return {"greet_sha256": digest}


def make_repository(folder, write):
    """Creates a Git repository that a static file server can serve."""
    work = os.path.join(folder, "site")
    write("site/README", "release one\n")
    git = ["git", "-c", "user.name=test", "-c", "user.email=test@localhost", "-c", "init.defaultBranch=main"]
    for words in (["init", "-q"], ["add", "."], ["commit", "-q", "-m", "one"], ["tag", "v1"]):
        subprocess.run([*git, *words], cwd=work, check=True)
    write("site/README", "release two\n")
    subprocess.run([*git, "commit", "-q", "-a", "-m", "two"], cwd=work, check=True)
    bare = os.path.join(folder, "site.git")
    subprocess.run(["git", "clone", "-q", "--bare", work, bare], check=True)
    subprocess.run(["git", "update-server-info"], cwd=bare, check=True)


def make_jar(folder, write):
    if not shutil.which("java"):
        return
    write("java/Hello.java", "public class Hello { public static void main(String[] a) { "
                             "System.out.println(\"Hello from Java, heap \" + System.getProperty(\"heap\")); } }\n")
    where = os.path.join(folder, "java")
    # Debian's runtime package has the modules of javac and jar, but not their commands.
    subprocess.run(["java", "-m", "jdk.compiler/com.sun.tools.javac.Main", "Hello.java"], cwd=where, check=True)
    subprocess.run(["java", "-m", "jdk.jartool/sun.tools.jar.Main", "cfe", "../hello.jar", "Hello", "Hello.class"], cwd=where,
                   check=True)


# Fake images with well-known names. Each is busybox plus a script that imitates enough of the real program for these
# jobs.
IMAGES = {
    "busybox:1.36": ("sh", ""),
    "redis:7": ("redis-server", "echo 'Ready to accept connections'; exec tail -f /dev/null"),
    "nginx:1.27": ("nginx", "port=$(sed -n 's/.*listen \\([0-9]*\\);.*/\\1/p' /etc/nginx/conf.d/default.conf)\n"
                            "exec httpd -f -p $port -h /usr/share/nginx/html"),
    "postgres:16": ("postgres", "echo \"user $POSTGRES_USER\"; echo \"password $POSTGRES_PASSWORD\"\n"
                                "mkdir -p $PGDATA; echo 16 > $PGDATA/PG_VERSION; exec sleep 3600"),
}


def add_images(engine):
    """Loads the images into the engine, and adds one image to the registry only."""
    def create(name, command, script):
        root = io.BytesIO(docker_engine.busybox_root())
        with tarfile.open(fileobj=root, mode="a") as archive:
            if script:
                text = f"#!/bin/sh\n{script}\n".encode()
                entry = tarfile.TarInfo(f"usr/bin/{command}")
                entry.size, entry.mode = len(text), 0o755
                archive.addfile(entry, io.BytesIO(text))
        repository, tag = name.rsplit(":", 1)
        changes = urllib.parse.quote(f'CMD ["{command}"]')
        status, answer = engine.call(
            "POST", f"/images/create?fromSrc=-&repo={repository}&tag={tag}&changes={changes}", root.getvalue())
        assert status == 200 and "errorDetail" not in str(answer), answer

    for name, (command, script) in IMAGES.items():
        create(name, command, script)
    tool = f"{engine.registry}/team/tool"
    create(f"{tool}:2", "sh", "")
    for method, target in (("POST", f"/images/{tool}/push?tag=2"), ("DELETE", f"/images/{tool}:2")):
        status, answer = engine.call(method, target, b"")
        assert status == 200 and "errorDetail" not in str(answer), answer


class JobFiles(support.TestCase):
    def setUp(self):
        super().setUp()
        os.chmod(self.folder, 0o755)  # tasks of other users must be able to traverse this folder
        self.downloads = os.path.join(self.folder, "downloads")
        os.makedirs(self.downloads)
        self.variables = make_downloads(self.downloads)
        server = http.server.ThreadingHTTPServer(
            ("127.0.0.1", 0), lambda *arguments: Downloads(*arguments, directory=self.downloads))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        self.variables["downloads"] = f"http://127.0.0.1:{server.server_port}"
        self.volumes = {}
        for name in ("data", "shared"):
            self.volumes[name] = os.path.join(self.folder, "volumes", name)
            os.makedirs(self.volumes[name])
            os.chmod(self.volumes[name], 0o777)
        with open(os.path.join(self.volumes["shared"], "note"), "w", encoding="utf-8") as file:
            file.write("from the host\n")

    def missing(self, needs):
        """Returns the reason why this machine does not meet `needs`, if any."""
        root = None if namespaces.possible() else namespaces.NEEDED
        reasons = {
            "root": root,
            "exec": root,
            "java": root or (None if shutil.which("java") else "needs the program java"),
            "git": None if shutil.which("git") else "needs the program git",
            "docker": docker_engine.missing(),
            "memory": None if os.path.isdir("/sys/fs/cgroup/memory") or os.path.exists(
                "/sys/fs/cgroup/cgroup.controllers") else "needs the cgroup controller memory",
        }
        return next(filter(None, (reasons[need] for need in needs)), "")

    def test_each_does_what_it_says(self):
        every = [Wanted(path) for path in sorted(glob.glob(os.path.join(FOLDER, "*.nomad.hcl")))]
        self.assertGreaterEqual(len(every), 40)
        engine = None
        if not docker_engine.missing():
            engine = docker_engine.Engine()
            self.addCleanup(engine.close)
            add_images(engine)
            self.variables["registry"] = engine.registry
        self.server = self.combined_agent("jobs", self.configuration(engine))
        if engine:
            support.wait_until(lambda: "docker" in self.node()["Drivers"], "the agent has found the engine")
        self.settled, self.stopped = simulated_jobs.simulate(
            self.folder, {wanted.name: self.run_words(wanted) for wanted in every},
            [wanted.name for wanted in every if wanted.one("ends") == "unplaced"])
        can = []
        for wanted in every:
            reason = self.missing(wanted.one("needs").split())
            if reason:
                skips.report(wanted.name, reason)
            else:
                can.append(wanted)
        with concurrent.futures.ThreadPoolExecutor(AT_ONCE) as pool:
            problems = [problem for problem in pool.map(self.problem_of, can) if problem]
        self.assertFalse(problems, "\n\n".join(problems))
        self.assert_runs(self.server)

    def configuration(self, engine):
        volumes = "".join(f'  host_volume "{name}" {{\n    path = "{path}"\n  }}\n'
                          for name, path in self.volumes.items())
        docker = ""
        if engine:
            docker = f"""
plugin "docker" {{
  config {{
    endpoint = "{engine.endpoint}"
    volumes {{
      enabled = true
    }}
  }}
}}
"""
        return f"""
server {{
  enabled          = true
  bootstrap_expect = 1
}}
client {{
  enabled           = true
  network_interface = "lo"
  meta {{
    rack = "r7"
  }}
{volumes}}}
{docker}"""

    def node(self):
        return self.server.read(f"/v1/node/{self.server.nodes()['jobs']['ID']}")

    def problem_of(self, wanted):
        """Returns the unmet expectation, if any."""
        try:
            self.check_job(wanted)
            self.compare_events(wanted.name, self.settled)
            self.server.nomad("job", "stop", "-detach", wanted.name)
            self.compare_events(wanted.name, self.stopped)
        except Exception as error:  # continue with the remaining files
            return f"{wanted.name}: {error}\n{self.events_text(wanted)}"
        finally:
            self.server.nomad("job", "stop", "-detach", "-purge", wanted.name)
        return None

    def events_text(self, wanted):
        try:
            allocs = self.server.allocs(wanted.name)
            return "\n".join(f"  {task}: {line}" for alloc in allocs for task in alloc["TaskStates"] or {}
                             for line in self.events(alloc, task))
        except Exception as error:  # the job may never have been registered
            return f"  (no events: {error})"

    def compare_events(self, job, simulated):
        expected = simulated_jobs.events_of(simulated, job)

        def real():
            return simulated_jobs.events_of(self.server.allocs(job), job)

        try:
            support.wait_until(lambda: real() == expected, "the events are those of the simulator")
        except AssertionError as error:
            raise AssertionError(f"the events differ\n  simulated: {expected}\n  real:      {real()}") from error

    def run_words(self, wanted):
        variables = [word for name, value in self.variables.items()
                     if re.search(rf'^variable "{name}"', wanted.text, re.M) for word in ("-var", f"{name}={value}")]
        return [*variables, wanted.path]

    def check_job(self, wanted):
        code, output, errors = self.server.nomad("job", "run", "-detach", *self.run_words(wanted))
        assert code == 0, f"job run: {output}{errors}"
        state, _, count = wanted.one("ends", "running").partition(" ")
        if state == "unplaced":
            said = support.wait_until(lambda: self.why_unplaced(wanted.name), "the evaluation tells why")
            for _, pattern in wanted.all("says"):
                assert re.search(pattern, said), f"not said: {pattern}; but: {said}"
            return
        for _, pattern in wanted.all("says"):
            assert re.search(pattern, output + errors), f"not said: {pattern}; but: {output}{errors}"
        allocs = self.server.in_state(wanted.name, state, int(count or 1))
        for key, pattern in wanted.lines:
            look = getattr(self, "see_" + key.split(" ")[0], None)
            if look:
                what = key.partition(" ")[2]
                support.wait_until(lambda look=look, what=what, pattern=pattern: look(allocs, what, pattern),
                                   f"{key}: {pattern}")
        for key, pattern in wanted.all("not"):
            task = key.removeprefix("event ")
            assert not self.see_event(allocs, task, pattern), f"there is an event {pattern} of {task}"

    def why_unplaced(self, job):
        code, output, _ = self.server.nomad("job", "status", job)
        return output if code == 0 and "Placement Failure" in output else None

    def events(self, alloc, task):
        state = self.server.read(f"/v1/allocation/{alloc['ID']}")["TaskStates"][task]
        return [f"{event['Type']}: {event['DisplayMessage']}" for event in state["Events"]]

    def see_log(self, allocs, task, pattern):
        alloc = next(alloc for alloc in allocs if task in (alloc["TaskStates"] or {}))
        code, output, errors = self.server.nomad("alloc", "logs", alloc["ID"], task)
        assert code == 0, errors
        return re.search(pattern, output, re.M)

    def see_event(self, allocs, task, pattern):
        return [line for alloc in allocs if task in (alloc["TaskStates"] or {}) for line in self.events(alloc, task)
                if re.search(pattern, line)]

    def see_file(self, allocs, path, pattern):
        code, output, errors = self.server.nomad("alloc", "fs", allocs[0]["ID"], path)
        assert code == 0, errors
        return re.search(pattern.replace("\\n", "\n"), output)

    def see_env(self, allocs, task, pattern):
        for process in support.processes_in("/"):
            try:
                with open(f"/proc/{process.pid}/environ", encoding="utf-8", errors="replace") as file:
                    told = file.read().split("\0")
            except OSError:
                continue
            if f"NOMAD_ALLOC_ID={allocs[0]['ID']}" in told and f"NOMAD_TASK_NAME={task}" in told:
                return [line for line in told if re.fullmatch(pattern, line)]
        return None

    def see_host(self, _allocs, path, pattern):
        volume, _, rest = path.partition("/")
        with open(os.path.join(self.volumes[volume], rest), encoding="utf-8") as file:
            return re.search(pattern, file.read())

    def see_get(self, allocs, label, pattern):
        alloc = self.server.read(f"/v1/allocation/{allocs[0]['ID']}")
        ports = {port["Label"]: (port["HostIP"], port["Value"])
                 for port in alloc["AllocatedResources"]["Shared"]["Ports"] or []}
        for task in alloc["AllocatedResources"]["Tasks"].values():
            for network in task["Networks"] or []:
                for port in (network["DynamicPorts"] or []) + (network["ReservedPorts"] or []):
                    ports[port["Label"]] = (network["IP"], port["Value"])
        host, port = ports[label]
        with urllib.request.urlopen(f"http://{host}:{port}/", timeout=5) as answer:
            return re.search(pattern, answer.read().decode())


if __name__ == "__main__":
    docker_engine.isolate()
    unittest.main(verbosity=2)
