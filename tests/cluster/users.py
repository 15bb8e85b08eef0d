"""Users who work through random agents all the time. Each has `steps`, which threads repeat, and a final `judge`."""

import contextlib
import functools
import http.client
import itertools
import json
import os
import pathlib
import subprocess
import threading

TIMEOUT = 3  # seconds until a user gives a request up; it may still take effect
NO_ANSWER = (OSError, http.client.HTTPException)


@contextlib.contextmanager
def working(steps):
    """Repeats each (function, pause) in its own thread. Yields a function that raises the first error of a thread."""
    done, errors = threading.Event(), []

    def repeat(step, pause):
        try:
            while not done.wait(pause):
                with contextlib.suppress(*NO_ANSWER):
                    step()
        except Exception as error:
            errors.append(error)

    def check():
        if errors:
            raise errors[0]

    threads = [threading.Thread(target=repeat, args=step) for step in steps]
    for thread in threads:
        thread.start()
    try:
        yield check
    finally:
        done.set()
        for thread in threads:
            thread.join()
    check()


def ask(machine, method, path, body=None):
    """A fault may leave a request unanswered, but it never makes a valid token invalid."""
    answer = machine.request(method, path, body, TIMEOUT)
    assert answer.status != 403, f"{machine.name} refuses the management token for {method} {path}: {answer.text()}"
    return answer


class Registers:
    """Reads and check-and-set writes of variables are linearizable."""

    def __init__(self, cluster, chance):
        self.cluster, self.chance = cluster, chance
        self.history, self.values, self.seen = [], itertools.count(), {}
        self.steps = [(functools.partial(self.step, user), 0.2) for user in range(4)]

    def step(self, user):
        key, machine = self.chance.choice("ab"), self.chance.choice(self.cluster.machines)
        if self.chance.random() < 0.4:
            self.history.append((user, "begin", key, "-", 0, 0))
            answer, expected, outcomes = ask(machine, "GET", f"/v1/var/{key}"), 0, {200: "read"}
        else:
            value, expected, outcomes = str(next(self.values)), self.seen.get((user, key), 0), {200: "wrote", 409: "refused"}
            self.history.append((user, "begin", key, value, 0, 0))
            answer = ask(machine, "PUT", f"/v1/var/{key}?cas={expected}", {"Items": {"value": value}})
        if answer.status == 404:
            self.history.append((user, "read", key, "-", 0, 0))
        elif answer.status in outcomes:
            variable = answer.json()
            version = self.seen[user, key] = variable["ModifyIndex"]
            value = (variable.get("Items") or {}).get("value")
            self.history.append((user, outcomes[answer.status], key, value, version, expected))

    def judge(self):
        assert {"read", "wrote", "refused"} <= {entry[1] for entry in self.history}, "the history lacks a kind of answer"
        text = "".join(" ".join(map(str, entry)) + "\n" for entry in self.history)
        pathlib.Path(self.cluster.test.folder, "history").write_text(text)
        done = subprocess.run([os.environ["CHECK_HISTORY_BIN"]], input=text, stdout=subprocess.PIPE, text=True)
        assert done.returncode == 0, f"the file `history` is not linearizable: {done.stdout}"
        return done.stdout.strip()


class Ledger:
    """No acknowledged write is lost, and an event stream has each write between its first event and its last."""

    def __init__(self, cluster, chance):
        self.cluster, self.chance = cluster, chance
        self.numbers, self.written, self.streams = itertools.count(), {}, []
        self.steps = [(self.write, 0.5), (self.write, 0.5), (self.follow, 0.2), (self.follow, 0.2)]

    def write(self):
        path = f"ledger/{next(self.numbers)}"
        answer = ask(self.chance.choice(self.cluster.machines), "PUT", f"/v1/var/{path}", {"Items": {"paid": "yes"}})
        if answer.status == 200:
            self.written[path] = answer.json()["CreateIndex"]

    def follow(self):
        machine, indexes = self.chance.choice(self.cluster.machines), []
        last = max((stream[-1] for _, stream in self.streams if stream), default=0)
        self.streams.append((machine.name, indexes))
        with machine.stream("GET", f"/v1/event/stream?topic=Variable&index={last}", timeout=8) as lines:
            for line in itertools.islice(lines, 500):
                if line.startswith(b"{") and line.endswith(b"\n") and "Index" in (batch := json.loads(line)):
                    indexes.append(batch["Index"])

    def judge_writes(self):
        written = self.written.copy()
        stored = {one["Path"]: one["CreateIndex"] for one in self.cluster.read("/v1/vars?prefix=ledger")}
        lost = sorted(written.items() - stored.items())
        assert not lost, f"{len(lost)} acknowledged writes are lost, such as {lost[:3]}"

    def judge(self):
        self.judge_writes()
        streams = [(name, indexes) for name, indexes in self.streams if indexes]
        assert self.written and streams, "nothing was written or streamed"
        for name, indexes in streams:
            assert indexes == sorted(set(indexes)), f"an event stream of {name} repeats events or is out of order: {indexes}"
            missing = {index for index in self.written.values() if indexes[0] < index < indexes[-1]} - set(indexes)
            assert not missing, f"an event stream of {name} lacks the writes at {sorted(missing)}"
        return f"{len(self.written)} acknowledged writes are there; {len(streams)} event streams have no gap"
