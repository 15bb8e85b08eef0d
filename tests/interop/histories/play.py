"""Runs histories on one program. The histories of a batch share a cluster and run in lockstep, each in its own
namespace."""

from __future__ import annotations

import time
from collections.abc import Iterable
from concurrent.futures import ThreadPoolExecutor
from urllib.parse import quote

from .cluster import Api, running_cluster
from .generate import ROUNDS, batch_of, cluster_steps, history
from .observe import Observer, Point, wait_for_rest
from .operate import Answer, operate_cluster, operate_job, set_eligibility

Play = dict[int, list[Point]]  # the state after each step, by seed; a list ends early if its history does not settle

PAUSE = 0.4  # seconds between the steps of two histories, so that their tasks do not all start at once


def _purge(api: Api, namespace: str) -> None:
    for job in api.read(f"/v1/jobs?namespace={namespace}"):
        api.write(f"/v1/job/{quote(job['ID'], safe='')}?namespace={namespace}&purge=true", method="DELETE")


def _take_steps(api: Api, at: int, seeds: dict[str, int], play: Play) -> dict[str, Answer]:
    common = cluster_steps(batch_of(min(play))).get(at)
    if common:
        return dict.fromkeys(seeds, operate_cluster(api, common))
    answers = {}
    for namespace, seed in seeds.items():
        answers[namespace] = operate_job(api, namespace, history(seed)[at], play[seed][-1] if at else Point())
        time.sleep(PAUSE)
    return answers


def _play_batch(program: str, batch: list[int]) -> Play:
    play: Play = {seed: [] for seed in batch}
    seeds = {f"history-{seed}": seed for seed in batch}
    with running_cluster(program) as api:
        observer = Observer(api)
        set_eligibility(api, "b", "ineligible")
        for namespace in seeds:
            api.must_write("/v1/namespace", {"Name": namespace})
        for at in range(ROUNDS):
            answers = _take_steps(api, at, seeds, play)
            restless = wait_for_rest(api, list(seeds))
            for namespace, point in observer.points(list(seeds)).items():
                point.status, point.refusal = answers[namespace]
                point.restless = namespace in restless
                play[seeds[namespace]].append(point)
            for namespace in restless:
                _purge(api, namespace)
                del seeds[namespace]
            print(f"batch {batch_of(batch[0])}: round {at + 1} of {ROUNDS}, {len(restless)} restless", flush=True)
        for namespace in seeds:  # stop all tasks, so that the clients remove their cgroups
            _purge(api, namespace)
        wait_for_rest(api, list(seeds))
    return play


def play_all(program: str, seeds: Iterable[int], clusters: int) -> Play:
    """Runs the histories on at most `clusters` clusters at a time."""
    batches: dict[int, list[int]] = {}
    for seed in seeds:
        batches.setdefault(batch_of(seed), []).append(seed)
    with ThreadPoolExecutor(clusters) as pool:
        plays = pool.map(lambda batch: _play_batch(program, batch), batches.values())
        return {seed: points for play in plays for seed, points in play.items()}
