"""Each row of nomad_changelog.toml names tests that exist, or says why the fix cannot apply."""

from __future__ import annotations

import re
import tomllib
import unittest
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
KEYS = {"gh", "cve", "title", "version", "must_hold", "test", "not_applicable"}


def as_list(value: Any) -> list[Any]:
    return value if isinstance(value, list) else [value]


def exists(test: str) -> bool:
    path, _, name = test.partition("::")
    if not name or not (ROOT / path).is_file():
        return False
    suite, _, case = map(re.escape, name.partition("."))
    pattern = rf"^\s*def {re.escape(name)}\(" if path.endswith(".py") else rf"^TEST(_F|_P)?\({suite},\s*{case}\)"
    return re.search(pattern, (ROOT / path).read_text(encoding="utf-8"), re.MULTILINE) is not None


def problems(rows: list[dict[str, Any]]) -> list[str]:
    found, seen = [], set()
    for number, row in enumerate(rows, 1):
        names = [f"GH-{one}" for one in as_list(row.get("gh", []))] + as_list(row.get("cve", [])) + as_list(row.get("title", []))
        wrong = [f"has the unknown key {key}" for key in sorted(row.keys() - KEYS)]
        wrong += [f"has no {key}" for key in ("version", "must_hold") if not row.get(key)]
        if not names:
            wrong.append("has no gh, cve or title")
        if bool(row.get("test")) == bool(row.get("not_applicable")):
            wrong.append("needs exactly one of test and not_applicable")
        wrong += [f"repeats {name}" for name in names if name in seen]
        wrong += [f"names a test that does not exist: {test}" for test in as_list(row.get("test", [])) if not exists(test)]
        seen.update(names)
        found += [f"row {number} ({', '.join(names)}) {one}" for one in wrong]
    return found


class ChangelogTest(unittest.TestCase):
    def test_the_table_is_valid(self) -> None:
        rows = tomllib.loads(Path(__file__).with_name("nomad_changelog.toml").read_text(encoding="utf-8"))["fix"]
        found = problems(rows)
        self.assertFalse(found, "\n" + "\n".join(found))

    def test_wrong_rows_are_found(self) -> None:
        row = {"gh": 1, "version": "1.0.0", "must_hold": "Something holds."}
        own = "tests/security/nomad_changelog_test.py::"
        tested = {**row, "test": own + "test_the_table_is_valid"}
        self.assertEqual(problems([tested]), [])
        for rows, why in [([row], "exactly one"), ([{**tested, "not_applicable": "A reason."}], "exactly one"),
                          ([tested, tested], "repeats GH-1"), ([{**row, "test": own + "test_the_table"}], "does not exist"),
                          ([{**row, "test": ["tests/absent.cpp::Suite.Case"]}], "does not exist")]:
            with self.subTest(rows):
                self.assertIn(why, "".join(problems(rows)))


if __name__ == "__main__":
    unittest.main()
