"""Our gossip and real `serf` agents in one pool, as processes on loopback: in clear, encrypted and compressed.

The real agent is Debian's package (0.9.4); ours is gossip_member, which is core/gossip with Serf's plain settings."""

import base64
import http.client
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.dirname(os.path.abspath(__file__))), "e2e"))
from support import free_port, wait_until  # noqa: E402

SERF = shutil.which("serf")
MEMBER = os.environ.get("GOSSIP_MEMBER_BIN", "")
KEY_1 = base64.b64encode(bytes(range(32))).decode()
KEY_2 = base64.b64encode(bytes(range(100, 132))).decode()


class Process:
    """One member of the pool, whoever made it."""

    def __init__(self, name, tags):
        self.name, self.tags = name, dict(tags)
        self.address = f"127.0.0.1:{free_port()}"
        self.control = f"127.0.0.1:{free_port()}"
        self.process = None
        self.folder = tempfile.mkdtemp(prefix=f"pool-{name}-")
        self.log = os.path.join(self.folder, "log")

    def launch(self, arguments):
        with open(self.log, "a") as log:
            self.process = subprocess.Popen(arguments, stdout=log, stderr=log)

    def kill(self):
        self.process.kill()
        self.process.wait()

    def running(self):
        return self.process is not None and self.process.poll() is None

    def end(self):
        if self.running():
            self.kill()
        shutil.rmtree(self.folder, ignore_errors=True)

    def statuses(self):
        return {name: member["status"] for name, member in self.members().items()}


class Ours(Process):
    def start(self, keys=(), compress=True):
        self.launch([MEMBER, self.name, self.address, self.control, f"compress={'yes' if compress else 'no'}",
                     *[f"key={key}" for key in keys], *[f"{k}={v}" for k, v in self.tags.items()]])
        wait_until(self.members, f"{self.name} answers")

    def ask(self, path):
        connection = http.client.HTTPConnection(self.control, timeout=60)
        try:
            connection.request("GET", path)
            return json.loads(connection.getresponse().read())
        finally:
            connection.close()

    def members(self):
        return self.ask("/members")

    def join(self, other):
        return self.ask(f"/join?{other.address}")["joined"] == 1

    def event(self, name, payload):
        self.ask(f"/event?{name},{payload}")

    def heard_event(self, name, payload):
        return any(entry.get("event") == name and entry["payload"] == payload for entry in self.ask("/heard"))

    def query(self, name, payload):
        done = self.ask(f"/query?{name},{payload}")
        return set(done["acks"]), done["answers"]

    def leave(self):
        self.ask("/leave")
        self.process.wait(timeout=30)

    def force_leave(self, name, prune=False):
        self.ask(f"/{'prune' if prune else 'force-leave'}?{name}")

    def keys(self, operation, key=""):
        done = self.ask(f"/keys/{operation}?{key}")
        assert done["error"] == "", done
        return done["keys"]


class Theirs(Process):
    def start(self, keys=(), compress=True):
        handler = os.path.join(self.folder, "handler.sh")
        with open(handler, "w") as file:
            file.write("#!/bin/sh\nread payload\n"
                       f"echo \"$SERF_EVENT $SERF_USER_EVENT$SERF_QUERY_NAME $payload\" >> {self.folder}/events\n"
                       f"[ \"$SERF_EVENT\" = query ] && echo -n \"{self.name} heard $payload\"\n"
                       "exit 0\n")
        os.chmod(handler, 0o755)
        arguments = [SERF, "agent", f"-node={self.name}", f"-bind={self.address}", f"-rpc-addr={self.control}",
                     f"-event-handler=user,query={handler}", "-log-level=debug"]
        arguments += [f"-tag={k}={v}" for k, v in self.tags.items()]
        if not compress:
            arguments.append("-disable-compression")
        if keys:
            ring = os.path.join(self.folder, "keyring")
            if not os.path.exists(ring):
                with open(ring, "w") as file:
                    json.dump(list(keys), file)
            arguments.append(f"-keyring-file={ring}")
        self.launch(arguments)
        wait_until(self.members, f"{self.name} answers")

    def command(self, *arguments):
        done = subprocess.run([SERF, arguments[0], f"-rpc-addr={self.control}", *arguments[1:]], timeout=60,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        if done.returncode != 0:
            raise AssertionError(f"serf {arguments}: {done.stdout}")
        return done.stdout

    def members(self):
        listed = json.loads(self.command("members", "-format=json"))["members"]
        return {m["name"]: {"status": m["status"], "address": m["addr"], "tags": m["tags"]} for m in listed}

    def join(self, other):
        return "Successfully joined" in self.command("join", other.address)

    def event(self, name, payload):
        self.command("event", "-coalesce=false", name, payload)

    def heard_event(self, name, payload):
        try:
            with open(os.path.join(self.folder, "events")) as file:
                return f"user {name} {payload}" in file.read().splitlines()
        except FileNotFoundError:
            return False

    def query(self, name, payload):
        done = json.loads(self.command("query", "-format=json", name, payload))
        return set(done["Acks"] or []), done["Responses"] or {}

    def leave(self):
        self.command("leave")
        self.process.wait(timeout=30)

    def force_leave(self, name, prune=False):
        self.command("force-leave", *(["-prune"] if prune else []), name)

    def keys(self, operation, key=""):
        if operation == "list":
            return set(re.findall(r"^\s*(\S+=)\s", self.command("keys", "-list"), re.M))
        return self.command("keys", f"-{operation}={key}")


class OnePool(unittest.TestCase):
    keys = ()
    compress = True

    def setUp(self):
        self.pool = []

    def tearDown(self):
        # What the members said is worth something only when they did not do as they should.
        failed = any(error for _, error in getattr(self._outcome, "errors", []) if error) or \
            not getattr(self._outcome, "success", True)
        for member in self.pool:
            if failed:
                with open(member.log) as log:
                    print(f"--- {member.name}\n{log.read()[-4000:]}")
            member.end()

    def make(self, kind, name, **tags):
        member = kind(name, tags)
        self.pool.append(member)
        member.start(self.keys, self.compress)
        return member

    def agree(self, wanted, what, among=None, timeout=60):
        members = [m for m in (among or self.pool) if m.running()]
        wait_until(lambda: all(m.statuses() == wanted for m in members) or
                   self.fail({m.name: m.statuses() for m in members}), what, timeout)

    def test_each_joins_the_other_and_sees_its_tags(self):
        for first, second in ((Theirs, Ours), (Ours, Theirs)):
            a = self.make(first, f"a{first.__name__}", role="web", zone="1")
            b = self.make(second, f"b{second.__name__}", role="db")
            self.assertTrue(b.join(a))
            self.agree({a.name: "alive", b.name: "alive"}, "both alive", [a, b])
            for seen_by in (a, b):
                self.assertEqual(seen_by.members()[a.name]["tags"], {"role": "web", "zone": "1"})
                self.assertEqual(seen_by.members()[b.name]["tags"], {"role": "db"})

    def test_events_and_queries_cross_both_ways(self):
        ours, theirs = self.make(Ours, "ours"), self.make(Theirs, "theirs")
        self.assertTrue(ours.join(theirs))
        self.agree({"ours": "alive", "theirs": "alive"}, "both alive")
        for member in (ours, theirs):
            member.event("deploy", f"by-{member.name}")
            for listener in (ours, theirs):
                wait_until(lambda: listener.heard_event("deploy", f"by-{member.name}"), "the event is heard")
            acks, answers = member.query("load", f"from-{member.name}")
            self.assertEqual(acks, {"ours", "theirs"})
            self.assertEqual(answers, {name: f"{name} heard from-{member.name}" for name in ("ours", "theirs")})

    def test_leaving_and_being_made_to_leave(self):
        a, b = self.make(Ours, "a"), self.make(Theirs, "b")
        c, d = self.make(Ours, "c"), self.make(Theirs, "d")
        for other in (b, c, d):
            self.assertTrue(other.join(a))
        self.agree(dict.fromkeys("abcd", "alive"), "all alive")
        c.leave()
        d.leave()
        self.agree({"a": "alive", "b": "alive", "c": "left", "d": "left"}, "both have left")
        # Whoever left may come back.
        for returning in (c, d):
            returning.start(self.keys, self.compress)
            self.assertTrue(returning.join(b))
        self.agree(dict.fromkeys("abcd", "alive"), "both are back")
        c.kill()
        d.kill()
        self.agree({"a": "alive", "b": "alive", "c": "failed", "d": "failed"}, "both are noticed")
        a.force_leave("d")
        b.force_leave("c")
        self.agree({"a": "alive", "b": "alive", "c": "left", "d": "left"}, "both count as left")
        a.force_leave("d", prune=True)
        b.force_leave("c", prune=True)
        self.agree({"a": "alive", "b": "alive"}, "both are forgotten")

    def test_killed_noticed_and_back(self):
        members = [self.make(kind, name) for name, kind in
                   (("a", Ours), ("b", Theirs), ("c", Ours), ("d", Theirs))]
        for other in members[1:]:
            self.assertTrue(other.join(members[0]))
        self.agree(dict.fromkeys("abcd", "alive"), "all alive")
        for victim in members[2:]:
            rest = {m.name: "alive" for m in members}
            victim.kill()
            self.agree({**rest, victim.name: "failed"}, f"{victim.name} is noticed")
            # Back with a count that starts anew: it has to exceed what the others remember.
            victim.start(self.keys, self.compress)
            self.assertTrue(victim.join(members[1]))
            self.agree(rest, f"{victim.name} is back")

    def test_a_kill_is_noticed_no_later_than_by_serf_alone(self):
        """Two pools of five, killed at the same moments: of serf alone, and ours with serf's. Each detection is drawn,
        from the moment of the next probe on; so the median of three counts, and a round of probes more is no more."""
        def pool(prefix, kinds):
            members = [self.make(kind, f"{prefix}{i}") for i, kind in enumerate(kinds)]
            for other in members[1:]:
                self.assertTrue(other.join(members[0]))
            self.agree({m.name: "alive" for m in members}, "all alive", members)
            return members
        pools = [pool("s", [Theirs] * 5), pool("m", [Ours, Ours, Ours, Theirs, Theirs])]
        took = [[], []]
        for victim in (4, 2, 4):
            killed = time.monotonic()
            for members in pools:
                members[victim].kill()
            seen = [None, None]

            def look():
                for i, members in enumerate(pools):
                    name = members[victim].name
                    if seen[i] is None and all(m.statuses()[name] == "failed" for m in members if m.running()):
                        seen[i] = time.monotonic() - killed
                return all(seen)
            wait_until(look, "both pools see it", 60)
            for i, members in enumerate(pools):
                took[i].append(seen[i])
                members[victim].start(self.keys, self.compress)
                self.assertTrue(members[victim].join(members[0]))
                self.agree({m.name: "alive" for m in members}, "all alive again", members)
        alone, mixed = (sorted(times)[1] for times in took)
        print(f"seen by all: serf alone {took[0]}, mixed {took[1]}", file=sys.stderr)
        self.assertLessEqual(mixed, alone + 2, took)

    def test_a_name_taken_twice_goes_to_the_first(self):
        first = [self.make(Theirs, "a"), self.make(Ours, "b"), self.make(Theirs, "c")]
        for other in first[1:]:
            self.assertTrue(other.join(first[0]))
        self.agree(dict.fromkeys("abc", "alive"), "all alive")
        late = self.make(Ours, "a")
        late.join(first[2])
        wait_until(lambda: not late.running(), "the later one of the name goes")
        self.assertEqual(late.process.returncode, 3)
        self.agree(dict.fromkeys("abc", "alive"), "the first one stays", first)

    def test_ten_mixed(self):
        members = [self.make(Ours if i % 2 else Theirs, f"m{i}") for i in range(10)]
        for i, other in enumerate(members[1:]):
            self.assertTrue(other.join(members[i // 2]))
        alive = {m.name: "alive" for m in members}
        self.agree(alive, "all ten alive")
        members[3].leave()
        members[4].kill()
        members[5].kill()
        self.agree({**alive, "m3": "left", "m4": "failed", "m5": "failed"}, "one left, two failed")
        members[6].event("news", "x")
        for listener in members:
            if listener.running():
                wait_until(lambda: listener.heard_event("news", "x"), f"{listener.name} hears the event")
        for returning in members[3:6]:
            returning.start(self.keys, self.compress)
            self.assertTrue(returning.join(members[7]))
        self.agree(alive, "all ten again")


class OnePoolUncompressed(OnePool):
    """What travels compressed otherwise; the rest is told by the others."""
    compress = False
    test_killed_noticed_and_back = None
    test_a_kill_is_noticed_no_later_than_by_serf_alone = None
    test_a_name_taken_twice_goes_to_the_first = None
    test_ten_mixed = None


class OnePoolEncrypted(OnePool):
    keys = (KEY_1,)
    test_a_kill_is_noticed_no_later_than_by_serf_alone = None

    def test_keys_are_rotated_without_a_gap(self):
        members = [self.make(Ours if i % 2 else Theirs, f"m{i}") for i in range(4)]
        for other in members[1:]:
            self.assertTrue(other.join(members[0]))
        alive = {m.name: "alive" for m in members}
        self.agree(alive, "all alive")
        ours, theirs = members[1], members[2]
        # Each side does half of it.
        ours.keys("install", KEY_2)
        self.assertEqual(set(theirs.keys("list")), {KEY_1, KEY_2})
        theirs.keys("use", KEY_2)
        self.assertEqual(set(ours.keys("list")), {KEY_1, KEY_2})
        ours.keys("remove", KEY_1)
        self.assertEqual(set(theirs.keys("list")), {KEY_2})
        ours.event("sealed", "anew")
        for listener in members:
            wait_until(lambda: listener.heard_event("sealed", "anew"), f"{listener.name} hears the event")
        self.agree(alive, "all still alive")
        for member in members:
            with open(member.log) as log:
                self.assertNotIn("failed, no acks received", log.read())

    def test_who_has_no_key_stays_outside(self):
        inside = self.make(Ours, "inside")
        stranger = Theirs("stranger", {})
        self.pool.append(stranger)
        stranger.start((), self.compress)
        with self.assertRaises(AssertionError):
            stranger.join(inside)
        self.assertEqual(set(inside.members()), {"inside"})


if __name__ == "__main__":
    if not SERF:
        sys.exit("serf is not installed: run scripts/setup")
    unittest.main()
