#!/usr/bin/env python3
"""Checks namespace aliases, such as `json::` for `boost::json::`.

A file that uses an alias must declare it or include a header that does, and a source file must use the aliases it
declares. The build and the linter combine source files, which would hide a missing declaration.
"""
import pathlib
import re
import subprocess
import sys

DECLARED = re.compile(r"^namespace (\w+) = (?:boost|std)::", re.MULTILINE)
NO_CODE = re.compile(r'//.*|"(?:\\.|[^"\\\n])*"')
INCLUDED = re.compile(r'^#include "([^"]+)"', re.MULTILINE)


def main() -> int:
    names = subprocess.check_output(["git", "ls-files", "*.cpp", "*.hpp"], text=True).split()
    texts = {name: pathlib.Path(name).read_text() for name in names}
    declared = {name: set(DECLARED.findall(text)) for name, text in texts.items()}
    used = re.compile(rf"(?<![\w:])({'|'.join(sorted(set().union(*declared.values())))})::")
    wrong = 0
    for name, text in texts.items():
        missing = set(used.findall(NO_CODE.sub("", text)))
        for short in sorted(declared[name] - missing if name.endswith(".cpp") else ()):
            print(f"{name}: declares {short}:: but never uses it")
            wrong = 1
        seen, waiting = {name}, [name]
        while missing and waiting:
            one = waiting.pop()
            missing -= declared[one]
            new = {file for file in INCLUDED.findall(texts[one]) if file in texts} - seen
            seen |= new
            waiting += new
        for short in sorted(missing):
            print(f"{name}: uses {short}:: but neither declares that name nor includes a header that does")
            wrong = 1
    return wrong


sys.exit(main())
