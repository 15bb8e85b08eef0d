"""A row of the table: what was measured, and by which command. The budgets are in docs/internals/performance.md."""
import dataclasses


@dataclasses.dataclass
class Row:
    what: str
    command: str
    value: float | None = None  # nothing: it could not be measured, and `note` says why
    unit: str = ""
    note: str = ""
    less_is_better: bool = False

    def as_json(self):
        return dataclasses.asdict(self)


def number(value):
    if value >= 100:
        return f"{value:,.0f}"
    return f"{value:.3g}"


def with_unit(value, unit):
    if unit == "×":
        return f"{number(value)}×"
    return f"{number(value)} {unit}".rstrip()


def measured(row):
    if row.value is None:
        return f"**not measured**: {row.note}"
    text = with_unit(row.value, row.unit)
    return f"{text} ({row.note})" if row.note else text


def markdown(rows):
    lines = ["| what | measured | command |", "| --- | --- | --- |"]
    for row in rows:
        cells = [row.what, measured(row), f"`{row.command}`"]
        lines.append("| " + " | ".join(cell.replace("|", "\\|") for cell in cells) + " |")
    return "\n".join(lines)
