"""Tests `sort`, `sort_first` and `count_by` against a sort in Python."""

import collections
import random
import re
import urllib.parse

import skips
import support

NAMES = ["a", "A1", "a01b", "a2", "a10", "a-3", "b", "B9z", "b10", "node-1", "node-2", "node-10", "node-100", "9", "10", "z.z",
         "99999999999999999999", "100000000000000000000"]


def natural(text):
    return [(ord("0"), int(part)) if part.isdigit() else (ord(part.lower()), 0) for part in re.findall(r"\d+|\D", text)]


class ListOrder(support.TestCase):
    def setUp(self):
        super().setUp()
        self.api = self.dev_agent()

    def ask(self, path, **parameters):
        return self.api.get(f"{path}?{urllib.parse.urlencode(parameters, doseq=True)}")

    def all_pages(self, path, total, **parameters):
        rows, token = [], ""
        while token is not None:
            answer = self.ask(path, next_token=token, **parameters)
            self.assertEqual((answer.status, answer.headers["X-Nomad-Total"]), (200, str(total)), answer.text())
            rows += answer.json()
            token = answer.headers["X-Nomad-NextToken"]
        return rows

    def register(self):
        draw = random.Random(1)
        parsed = self.api.request("PUT", "/v1/jobs/parse", {"JobHCL": support.job("x", count=0)}).json()
        jobs = [{"ID": name, "Priority": draw.choice([1, 9, 10, 50]), "Meta": {"team": draw.choice(["x", "y"])}}
                for name in draw.sample(NAMES, len(NAMES))]
        for job in jobs:
            self.assertEqual(self.api.request("PUT", "/v1/jobs", {"Job": parsed | job | {"Name": None}}).status, 200)
        return jobs

    def test_pages_of_any_size_follow_the_order(self):
        jobs = self.register()
        by_name = sorted(jobs, key=lambda job: natural(job["ID"]))
        cases = [({"sort": "ID"}, by_name), ({"sort": "-ID"}, by_name[::-1]), ({"sort": "-SubmitTime"}, jobs[::-1]),
                 ({"sort": "-Priority,ID"}, sorted(by_name, key=lambda job: -job["Priority"])),
                 ({"sort": "Meta.team,Meta.absent,ID", "meta": "true"}, sorted(by_name, key=lambda job: job["Meta"]["team"])),
                 ({"sort": "ID", "sort_first": ["Priority == 9", "Priority == 1"]},
                  sorted(by_name, key=lambda job: (job["Priority"] != 9, job["Priority"] != 1))),
                 ({"sort": "ID", "filter": "Priority != 50"}, [job for job in by_name if job["Priority"] != 50])]
        for parameters, expected in cases:
            for size in (0, 1, 5, len(expected)):
                with self.subTest(parameters, size=size):
                    rows = self.all_pages("/v1/jobs", len(expected), per_page=size, **parameters)
                    self.assertEqual([row["ID"] for row in rows], [job["ID"] for job in expected])
        # These rows are built as JSON instead of being read from the state.
        rows = self.all_pages("/v1/jobs/health", len(jobs), per_page=4, sort="ID")
        self.assertEqual([row["ID"] for row in rows], [job["ID"] for job in by_name])
        self.assertEqual(self.ask("/v1/jobs", sort="ID", per_page=2**64 - 1, next_token=2**64 - 1).json(), [])
        counts = collections.Counter(job["Priority"] for job in jobs)
        self.assertEqual(self.ask("/v1/jobs", count_by="Priority").json(),
                         [{"Value": value, "Count": counts[value]} for value in sorted(counts)])

    def test_allocations_sort_by_the_restarts_of_all_their_tasks(self):
        self.run_job(self.api, "calm")
        self.run_job(self.api, "once", script="[ -e local/ran ] && exec sleep 3600; touch local/ran; exit 1")
        calm = self.api.running("calm")[0]
        node = calm["NodeID"]
        self.assertEqual(len(self.all_pages(f"/v1/evaluation/{calm['EvalID']}/allocations", 1, sort="Name")), 1)
        self.assertEqual(self.ask("/v1/allocations", count_by="Job.Priority").status, 400)  # the list does not show it
        support.wait_until(lambda: self.api.running("once")[0]["TaskStates"]["main"]["Restarts"] == 1, "the task restarts")
        for path in ("/v1/allocations", f"/v1/node/{node}/allocations"):
            for sort, expected in (("-TaskStates.*.Restarts", ["once", "calm"]), ("TaskStates.*.Restarts", ["calm", "once"])):
                self.assertEqual([row["JobID"] for row in self.all_pages(path, 2, sort=sort, per_page=1)], expected)

    def test_a_filter_can_name_a_field_that_json_omits_when_empty(self):
        self.run_job(self.api, "calm")
        self.api.running("calm")
        for expression, count in (('NextAllocation == ""', 1), ("NextAllocation is not empty", 0)):
            answer = self.ask("/v1/allocations", filter=expression)
            self.assertEqual(answer.status, 200, answer.text())
            self.assertEqual(len(answer.json()), count)

    def test_mistakes_are_refused_with_their_cause(self):
        self.run_job(self.api, "one", count=0)
        for parameters, cause in (({"sort": "Nme"}, 'there is no field "Nme"'), ({"sort": "ID,,Name"}, "not the name of a field"),
                                  ({"sort": ",".join(["ID"] * 9)}, "at most 8 terms"), ({"count_by": "Nme"}, '"Nme"'),
                                  ({"sort_first": "ID =="}, "failed to read sort_first"),
                                  ({"sort": "ID", "filter": "Nme == 1"}, '"Nme"'),
                                  ({"sort": "ID", "next_token": "default.one"}, "must be a number")):
            answer = self.ask("/v1/jobs", **parameters)
            self.assertEqual(answer.status, 400, parameters)
            self.assertIn(cause, answer.text())


if __name__ == "__main__":
    skips.main()
