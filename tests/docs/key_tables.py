"""Removes repetition from the tables of keys and of routes that the programs print. No key or route is left out."""

from __future__ import annotations

import dataclasses
import itertools
import re

Row = tuple[str, ...]

_TABLE = re.compile(r"^\*\*(.*)\*\*\n\n(\| key \|.*\n)\|.*\n((?:\|.*\n)+)\n?", re.MULTILINE)
_TYPES = {"`true`, `false`": "boolean", "true or false": "boolean", "block: name = value": "map"}
_RELOADED = " Reloaded on SIGHUP."
_MIN_SHARED_ROWS = 3
_MAX_NESTED_ROWS = 5  # of a block that is shown in its parent's table


@dataclasses.dataclass
class Table:
    title: str
    header: Row
    rows: list[Row]


def cells(line: str) -> Row:
    return tuple(cell.strip() for cell in re.split(r"(?<!\\)\|", line)[1:-1])


def markdown(header: Row, rows: list[Row]) -> str:
    """Returns a table without its empty columns."""
    used = [column for column in range(len(header)) if any(row[column] for row in rows)]
    lines = [header, ("---",) * len(header), *rows] if rows else []
    return "".join(f"| {' | '.join(line[column] for column in used)} |\n" for line in lines)


def with_small_blocks_nested(tables: list[Table]) -> list[Table]:
    """Moves the rows of a small block without a label to its parent's table, with keys such as `wait.min`."""
    kept: dict[str, Table] = {}
    for table in tables:
        path = table.title.strip("`")
        parent, _, name = path.rpartition(" > ")
        has_blocks = any(other.title.startswith(f"`{path} > ") for other in tables)
        if parent in kept and '"' not in name and not has_blocks and len(table.rows) <= _MAX_NESTED_ROWS:
            kept[parent].rows += [(f"`{name}.{key[1:]}", *rest) for key, *rest in table.rows]
        else:
            kept[path] = table
    return list(kept.values())


def text_of(table: Table, earlier: list[Table]) -> str:
    """Returns a table that only names the rows which it shares with an earlier one, and removes those rows from it."""
    note = ""
    if all(row[-1].endswith(_RELOADED) for row in table.rows):
        table.rows = [(*row[:-1], row[-1].removesuffix(_RELOADED)) for row in table.rows]
        note = " is reloaded on SIGHUP."
    like = max(earlier, key=lambda other: len(set(other.rows) & set(table.rows)), default=table)
    shared = [row for row in table.rows if like is not table and row in like.rows]
    # After a bold key, a row's position tells what it belongs to.
    if len(shared) >= _MIN_SHARED_ROWS and not any(row[0].startswith("**") for row in table.rows):
        table.rows = [row for row in table.rows if row not in shared]
        note += f" has these keys of **{like.title}**: {', '.join(row[0] for row in shared)}."
        note += " It also has:" if table.rows else ""
    return f"**{table.title}**{note}\n\n{markdown(table.header, table.rows)}".rstrip() + "\n\n"


def shortened(text: str) -> str:
    """Shortens the tables of keys with which `text` begins."""
    tables = with_small_blocks_nested([
        Table(title, cells(header), [(key, _TYPES.get(kind, kind), *rest) for key, kind, *rest in map(cells, rows.splitlines())])
        for title, header, rows in _TABLE.findall(text)])
    return "".join(text_of(table, tables[:at]) for at, table in enumerate(tables)) + _TABLE.sub("", text)


def exceptions(method: str, answered_by: str, blocking: str) -> str:
    """Returns how a route departs from the rule that the page of the HTTP API states for its method."""
    is_usual = answered_by == ("leader, or any server with `stale`" if method == "GET" else "leader")
    notes = [] if is_usual else [answered_by]
    if bool(blocking) != (is_usual and method == "GET"):
        notes.append("blocking" if blocking else "not blocking")
    return "; ".join(notes)


def routes(text: str) -> str:
    """Shortens the table of routes with which `text` begins. Methods that are alike share a row."""
    table, _, rest = text.partition("\n\n")
    rows = [(path, method, acl, exceptions(method, *how)) for path, method, acl, *how in map(cells, table.splitlines()[2:])]
    merged = [(path, ", ".join(row[1] for row in alike), acl, notes)
              for (path, acl, notes), alike in itertools.groupby(rows, lambda row: (row[0], row[2], row[3]))]
    return f"{markdown(('path', 'method', 'required ACL', 'exceptions'), merged)}\n{rest}"
