"""Saves a run to a file, so that one program's results can be compared with many later runs."""

from __future__ import annotations

import json
from dataclasses import replace

from .generate import history
from .jobs import Json
from .observe import Alloc, Deployment, JobState, Point
from .play import Play


def save(play: Play, path: str) -> None:
    with open(path, "w", encoding="utf-8") as file:
        json.dump({seed: {"steps": repr(history(seed)), "points": [vars(point) for point in points]}
                   for seed, points in play.items()}, file)


def _point(stored: Json) -> Point:
    return replace(Point(**stored), jobs=[JobState(*one) for one in stored["jobs"]],
                   allocs=[Alloc(*one) for one in stored["allocs"]],
                   deployments=[Deployment(*one) for one in stored["deployments"]])


def load(path: str) -> Play:
    with open(path, encoding="utf-8") as file:
        stored = json.load(file)
    for seed, one in stored.items():
        if one["steps"] != repr(history(int(seed))):
            raise ValueError(f"{path}: seed {seed} now gives another history; play it again")
    return {int(seed): [_point(point) for point in one["points"]] for seed, one in stored.items()}
