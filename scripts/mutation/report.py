"""Formats the results of mutation testing as text and as JSON."""
import collections
import pathlib

from .hunt import CAUGHT, CLASSES, EQUIVALENT, IDENTICAL, Hunt


def score(hunts: list[Hunt]) -> tuple[int, int]:
    """Returns the number of caught mutants and the number of all mutants, excluding equivalent ones."""
    verdicts = [hunt.verdict() for hunt in hunts]
    return verdicts.count(CAUGHT), len(verdicts) - verdicts.count(EQUIVALENT)


def score_text(hunts: list[Hunt]) -> str:
    caught, counted = score(hunts)
    return f"{caught} of {counted} ({100 * caught / counted:.1f} %)" if counted else "0 of 0"


def runs_text(hunt: Hunt) -> str:
    if hunt.verdict() == IDENTICAL and not hunt.played:
        return f"reached by {len(hunt.reaching)} runs, but changes no decision in any"
    return f"reached by {len(hunt.reaching)} runs; {hunt.played} played, {hunt.changed} changed, {len(hunt.waiting)} left"


def print_mutant(hunt: Hunt) -> None:
    mutant = hunt.mutant
    print(f"{mutant.id} {mutant.file}:{mutant.line}: {mutant.function}: {mutant.change}")
    notes = ["only a check, log line or metric"] if mutant.only_reports else []
    if hunt.catch:
        notes.append(f"{hunt.catch[1].failure} in `{hunt.catch[0].arguments}`")
    elif hunt.reaching:
        notes.append(runs_text(hunt))
    if notes:
        print(f"{'':12} {'; '.join(notes)}")


def print_report(hunts: list[Hunt], with_caught: bool) -> None:
    classes = {name: [hunt for hunt in hunts if hunt.verdict() == name] for name in CLASSES}
    for name, members in classes.items():
        if members and (with_caught or name != CAUGHT):
            print(f"\n{name.capitalize()}:")
            for hunt in members:
                print_mutant(hunt)
    print()
    for name, members in classes.items():
        print(f"{len(members):5}  {name}")
    causes = collections.Counter(hunt.catch[1].failure for hunt in hunts if hunt.catch)
    print("\ncaught by: " + (", ".join(f"{cause} {count}" for cause, count in causes.most_common()) or "nothing"))
    folders = collections.defaultdict(list)
    for hunt in hunts:
        folders["/".join(pathlib.PurePath(hunt.mutant.file).parts[:2])].append(hunt)
    for folder, members in folders.items():
        print(f"caught in {folder}: {score_text(members)}")
    print(f"caught without checks, log lines and metrics: {score_text([one for one in hunts if not one.mutant.only_reports])}")
    print(f"caught: {score_text(hunts)}")


def as_json(hunt: Hunt) -> dict[str, object]:
    mutant = hunt.mutant
    catch = hunt.catch and {"by": hunt.catch[1].failure, "detail": hunt.catch[1].detail, "run": hunt.catch[0].arguments}
    return {"id": mutant.id, "name": mutant.name, "file": mutant.file, "line": mutant.line, "function": mutant.function,
            "change": mutant.change, "only_reports": mutant.only_reports, "class": hunt.verdict(), "catch": catch,
            "runs_reaching": len(hunt.reaching), "runs_played": hunt.played, "runs_changed": hunt.changed,
            "runs_left": len(hunt.waiting), "reason": hunt.reason}
