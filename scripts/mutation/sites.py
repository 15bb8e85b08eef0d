"""Finds the mutants of a C++ file and inserts selected ones into its text, each behind a run-time switch.

These mutations apply in the body of every function and lambda that is not constexpr:
- A condition is negated, forced true or forced false. This covers `if`, `?:` and any other expression whose outermost
  operator is a comparison or logical operator. A loop condition is only forced false, to avoid endless loops.
- An operand of `&&` is forced true, and an operand of `||` is forced false.
- A bound is moved: `<` and `<=` are swapped, and so are `>` and `>=`.
- A statement is dropped, unless it is a declaration or returns a value.
"""
import collections
import dataclasses
import hashlib
import re

from . import tokens
from .tokens import Node, split

BOUNDS = {"<": "less", "<=": "less_or_equal", ">": "greater", ">=": "greater_or_equal"}
MOVED = {"<": "<=", "<=": "<", ">": ">=", ">=": ">"}
ASSIGNMENTS = ("=", "+=", "-=", "*=", "/=", "%=", "&=", "|=", "^=", "<<=", ">>=")
SCOPES = {"namespace", "struct", "class", "union"}
COMPILE_TIME = {"constexpr", "consteval", "static_assert", "using", "enum", "concept"}
NOT_EVALUATED = {"decltype", "sizeof", "noexcept", "requires"}
ONLY_REPORTS = re.compile(r'(return )?[\w.:>-]*\b(check\(|log\(|count\("|(push|emplace)_back\(world::Logged\b)')
LONGEST_QUOTE = 100


@dataclasses.dataclass(frozen=True)
class Mutant:
    file: str
    line: int
    function: str
    change: str  # describes the mutation and quotes the code; a duplicate within a function gets the suffix "#2"
    only_reports: bool  # the mutant only affects a check(...), a log line or a metric
    switch: str  # name of the function in simulator/mutants/mechanical.hpp that applies the mutation
    begin: int
    end: int
    operator: int = 0  # offset of the operator, for a moved bound

    @property
    def name(self) -> str:
        """Returns a name that does not depend on line numbers."""
        return f"{self.file}: {self.function}: {self.change}"

    @property
    def id(self) -> str:
        return hashlib.sha256(self.name.encode()).hexdigest()[:12]


def has_operator(nodes: list[Node], *operators: str) -> bool:
    return len(split(nodes, *operators)) > 1


def is_declaration(nodes: list[Node]) -> bool:
    """Detects a declaration: two names separated by a space, or a structured binding."""
    spaced = next((node for node in nodes[1:] if node.spaced), None)
    return spaced is not None and (spaced.is_word() or spaced.text == "[]")


def is_body(nodes: list[Node], at: int) -> bool:
    """Whether these braces hold statements or members, and not an initialiser."""
    return (nodes[at].text == "{}" and nodes[at].spaced and at > 0
            and nodes[at - 1].text not in ("=", ",", "?", ":", "return"))


def function_name(head: list[Node]) -> str:
    end = next((at for at, node in enumerate(head) if node.text == "()"), len(head))
    begin = max((at for at in range(end) if head[at].spaced), default=0)
    return "".join(node.text for node in head[begin:end])


class Finder:
    def __init__(self, file: str, text: str) -> None:
        self.file = file
        self.text = text
        self.function = ""
        self.found: list[Mutant] = []

    def quote(self, nodes: list[Node]) -> str:
        code = tokens.one_line(self.text[nodes[0].begin:nodes[-1].end])
        return f"`{code}`" if len(code) <= LONGEST_QUOTE else f"`{code[:LONGEST_QUOTE]}...`"

    def add(self, switch: str, change: str, nodes: list[Node], operator: int = 0) -> None:
        metrics = "_metrics." in self.file or (self.function.endswith("metrics") and "/scheduler/" not in self.file)
        self.found.append(Mutant(self.file, tokens.line_of(self.text, nodes[0].begin), self.function, change, metrics, switch,
                                 nodes[0].begin, nodes[-1].end, operator))

    def mark_as_reports(self, first: int, end: int) -> None:
        self.found[first:end] = [dataclasses.replace(one, only_reports=True) for one in self.found[first:end]]

    def declarations(self, nodes: list[Node]) -> None:
        """Scans the contents of a file, namespace or class."""
        first = 0
        for at, node in enumerate(nodes):
            if node.text == ";":
                first = at + 1
            elif is_body(nodes, at):
                head = nodes[first:at]
                words = {one.text for one in head}
                first = at + 1
                if words & COMPILE_TIME:
                    continue
                if words & SCOPES:
                    self.declarations(node.inside)
                elif "()" in words:
                    self.function = function_name(head)
                    self.block(node.inside)

    def block(self, nodes: list[Node]) -> bool:
        """Scans a block. Returns True if it contains only checks, logging and metrics."""
        at, reports = 0, bool(nodes)
        while at < len(nodes):
            at, this_reports = self.statement(nodes, at)
            reports = reports and this_reports
        return reports

    def statement(self, nodes: list[Node], at: int) -> tuple[int, bool]:
        """Returns the start of the next statement, and whether this one is only a check, log line or metric."""
        word = nodes[at].text
        if word == "{}":
            return at + 1, self.block(nodes[at].inside)
        if word == "if":
            return self.branch(nodes, at)
        if word in ("for", "while"):
            self.loop_head(word, nodes[at + 1].inside)
            return self.statement(nodes, at + 2)
        if word in ("switch", "catch"):
            return self.statement(nodes, at + 2)
        if word in ("do", "try") or self.text.startswith("[[", nodes[at].begin):
            return self.statement(nodes, at + 1)
        last = ":" if word in ("case", "default") else ";"
        end = next((end for end in range(at, len(nodes)) if nodes[end].text == last), len(nodes) - 1) + 1
        return end, last == ";" and end - at > 1 and self.simple_statement(nodes[at:end])

    def simple_statement(self, nodes: list[Node]) -> bool:
        word = nodes[0].text
        if word in SCOPES or any(node.text in COMPILE_TIME for node in nodes):
            return False
        first = len(self.found)
        returns_value = word == "return" and len(nodes) > 2
        if not returns_value and not is_declaration(nodes):
            self.add("dropped", f"drop {self.quote(nodes[:-1])}", nodes)
        self.expressions(nodes[1:-1] if word == "return" else nodes[:-1])
        if not ONLY_REPORTS.match(self.quote(nodes)[1:]):
            return False
        self.mark_as_reports(first, len(self.found))
        return word != "return"

    def branch(self, nodes: list[Node], at: int) -> tuple[int, bool]:
        first = len(self.found)
        at_compile_time = nodes[at + 1].text == "constexpr"
        body = at + (3 if at_compile_time else 2)
        if not at_compile_time:
            self.branch_head(nodes[at + 1].inside)
        end = len(self.found)
        at, reports = self.statement(nodes, body)
        if at < len(nodes) and nodes[at].text == "else":
            at, other_reports = self.statement(nodes, at + 1)
            reports = reports and other_reports
        elif not at_compile_time:
            # Dropping the only statement is equivalent to forcing the condition false.
            whole = (nodes[body].begin, nodes[at - 1].end)
            self.found[end:] = [one for one in self.found[end:] if (one.begin, one.end) != whole]
        if reports:
            self.mark_as_reports(first, end)
        return at, reports

    def branch_head(self, nodes: list[Node]) -> None:
        *before, condition = split(nodes, ";")
        for part in before:
            self.expressions(part)
        if is_declaration(condition):
            self.whole_condition(condition, "declared ")
            self.expressions(condition)
        else:
            self.condition(condition)

    def loop_head(self, word: str, nodes: list[Node]) -> None:
        parts = split(nodes, ";")
        condition = parts[0] if word == "while" else parts[1] if len(parts) == 3 else []
        for part in parts:
            if part is condition and part and not is_declaration(part):
                self.add("forced_false", f"force false {self.quote(part)}", part)
                self.operands(part)
            else:
                self.expressions(part)

    def whole_condition(self, nodes: list[Node], form: str = "") -> None:
        for switch, verb in (("negated", "negate"), ("forced_true", "force true"), ("forced_false", "force false")):
            self.add(form + switch, f"{verb} {self.quote(nodes)}", nodes)

    def condition(self, nodes: list[Node]) -> None:
        self.whole_condition(nodes)
        self.operands(nodes)

    def expressions(self, nodes: list[Node]) -> None:
        """Scans code that may contain conditions: a statement, arguments or an initialiser."""
        if any(node.text == "..." for node in nodes):
            return  # the operands of a fold expression cannot be mutated separately
        for part in split(nodes, ",", ";", ":", *ASSIGNMENTS):
            *conditions, value = split(part, "?")
            for condition in conditions:
                self.condition(condition)
            if has_operator(value, "&&", "||", "==", "!=", *BOUNDS) or (value and value[0].text == "!"):
                self.condition(value)
            else:
                self.brackets(value)

    def operands(self, nodes: list[Node]) -> None:
        """Scans the operands of a condition."""
        if has_operator(nodes, "?", ",", *ASSIGNMENTS):
            return self.expressions(nodes)
        for operator, value in (("||", "false"), ("&&", "true")):
            if has_operator(nodes, operator):
                for part in split(nodes, operator):
                    self.add(f"forced_{value}", f"force {value} {self.quote(part)}", part)
                    self.operands(part)
                return None
        if [node.text for node in nodes] in (["()"], ["!", "()"]) and all(node.text != "..." for node in nodes[-1].inside):
            return self.operands(nodes[-1].inside)
        bounds = [node for node in nodes if node.text in BOUNDS and node.spaced]
        # The result of <=> can only be compared with the literal 0.
        three_way = any(one.text == "<=>" for node in nodes for one in node.inside)
        if len(bounds) == 1 and not has_operator(nodes, "==", "!=") and not three_way:
            bound = bounds[0]
            self.add(BOUNDS[bound.text], f"use {MOVED[bound.text]} in {self.quote(nodes)}", nodes, bound.begin)
        return self.brackets(nodes)

    def brackets(self, nodes: list[Node]) -> None:
        for at, node in enumerate(nodes):
            if node.text == "<>" or any(one.text in NOT_EVALUATED for one in nodes[max(at - 1, 0):at]):
                continue
            if is_body(nodes, at):
                if all(one.text != "requires" for one in nodes[:at]):
                    self.block(node.inside)
            elif node.inside:
                self.expressions(node.inside)


def find(file: str, text: str) -> list[Mutant]:
    finder = Finder(file, text)
    finder.declarations(tokens.read(text))
    seen: collections.Counter[str] = collections.Counter()
    out = []
    for mutant in finder.found:
        seen[mutant.name] += 1
        out.append(mutant if seen[mutant.name] == 1 else
                   dataclasses.replace(mutant, change=f"{mutant.change} #{seen[mutant.name]}"))
    return out


def rewrite(text: str, mutants: list[Mutant]) -> str:
    """Returns the text with the mutants inserted, preserving line numbers. They must be in the order of find()."""
    # An outer mutant is found before the mutants inside it. Sorting edits at the same offset by `order` therefore
    # closes inner mutants first and opens outer mutants first.
    edits: list[tuple[int, int, str, int]] = []  # offset, order, new text, length of the old text
    declared: dict[int, list[Mutant]] = collections.defaultdict(list)
    for order, mutant in enumerate(mutants, 1):
        call = f"::mutation::site<0x{mutant.id}>.{mutant.switch.split()[-1]}("
        if mutant.switch == "dropped":
            edits.append((mutant.begin, order, f"if ({call})) {{}} else ", 0))
        elif mutant.operator:
            length = 2 if mutant.switch.endswith("equal") else 1
            edits += [(mutant.begin, order, call, 0), (mutant.operator, 0, ",", length), (mutant.end, -order, ")", 0)]
        elif mutant.switch.startswith("declared"):
            # `if (auto x = f())` becomes `if (auto x = f(); negated(bool(x)))`.
            if not declared[mutant.end]:
                name = re.findall(r"(\w+)\s+=", text[mutant.begin:mutant.end])[0]
                edits += [(mutant.end, 0, "; ", 0), (mutant.end, len(mutants) + 1, f"bool({name})", 0)]
            declared[mutant.end].append(mutant)
            edits += [(mutant.end, order, call, 0), (mutant.end, len(mutants) + 2, ")", 0)]
        else:
            edits += [(mutant.begin, order, call + "static_cast<bool>(", 0), (mutant.end, -order, "))", 0)]
    pieces = []
    at = 0
    for offset, _, new, length in sorted(edits):
        pieces += [text[at:offset], new]
        at = offset + length
    return "".join(pieces) + text[at:]
