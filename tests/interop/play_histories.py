"""Runs generated histories and compares their records. histories/README.md describes the method."""

from __future__ import annotations

import argparse
import sys

from histories import record
from histories.compare import Outcome, judge, report
from histories.generate import history
from histories.play import play_all
from namespaces import isolate  # importing `histories` adds tests/e2e to sys.path


def _seeds(text: str) -> list[int]:
    ranges = [[int(end) for end in part.split("-")] for part in text.split(",")]
    return [seed for ends in ranges for seed in range(ends[0], ends[-1] + 1)]


def _arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    commands = parser.add_subparsers(dest="command", required=True)
    show = commands.add_parser("show", help="print the steps of a history")
    show.add_argument("seed", type=int)
    play = commands.add_parser("play", help="play histories on a program, and write a record")
    play.add_argument("program", help="an absolute path")
    play.add_argument("record")
    play.add_argument("seeds", type=_seeds, help="for example 0-287 or 7,12")
    play.add_argument("--clusters", type=int, default=2, help="how many run at a time")
    compare = commands.add_parser("compare", help="compare a record of this program with records of HashiCorp's Nomad")
    compare.add_argument("ours")
    compare.add_argument("theirs", nargs="+")
    return parser.parse_args()


def main() -> None:
    arguments = _arguments()
    if arguments.command == "show":
        print(*history(arguments.seed), sep="\n")
    elif arguments.command == "play":
        if not isolate():
            sys.exit("playing needs root, for namespaces")
        record.save(play_all(arguments.program, arguments.seeds, arguments.clusters), arguments.record)
    else:
        verdicts = judge(record.load(arguments.ours), [record.load(path) for path in arguments.theirs])
        print(report(verdicts))
        sys.exit(any(one.outcome is Outcome.DIFFERENT for one in verdicts))


if __name__ == "__main__":
    main()
