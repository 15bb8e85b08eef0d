"""Compares the traces of two builds of nomad-sim."""

from __future__ import annotations

import concurrent.futures
import os
import pathlib
import random
import subprocess
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
SAMPLE_SIZE = 30


def _result(command: list[str], scenario: pathlib.Path) -> str:
    return subprocess.run([*command, "run", "--quiet", "--seed", "5", str(scenario)], cwd=ROOT, text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT).stdout


def assert_same(test: unittest.TestCase, one: list[str], other: list[str]) -> None:
    """Runs every scenario, or those that NOMAD_SAMPLE draws, with both commands and asserts that the traces match."""
    scenarios = sorted(ROOT.glob("scenarios/*.yaml"))
    test.assertTrue(scenarios)
    if seed := os.environ.get("NOMAD_SAMPLE"):
        scenarios = random.Random(seed).sample(scenarios, SAMPLE_SIZE)
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        results = pool.map(lambda scenario: (_result(one, scenario), _result(other, scenario)), scenarios)
        for scenario, (expected, found) in zip(scenarios, results):
            print(found, end="", flush=True)
            with test.subTest(scenario.stem):
                test.assertRegex(expected, r"HELD  seed 5  trace [0-9a-f]{16}\n")
                test.assertEqual(found, expected)
